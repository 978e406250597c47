// Lets `run` wait for the signals that are meant for the command.
#pragma once

#include <csignal>
#include <optional>
#include <string_view>

#include "node/os/descriptor.hpp"

namespace bellwether::run {

// The signal settings that a program inherits. Create this before they are changed.
class InheritedSignals {
public:
    InheritedSignals();
    void restore() const;

private:
    sigset_t mask_{};
    struct sigaction pipe_ {};
};

// While this object exists, these signals are queued here instead of ending the process, in all threads that are
// started later.
class Signals {
public:
    Signals();
    ~Signals() { ::sigprocmask(SIG_SETMASK, &before_, nullptr); }
    Signals(const Signals&) = delete;
    Signals& operator=(const Signals&) = delete;

    [[nodiscard]] int fd() const { return descriptor_.get(); }
    [[nodiscard]] std::optional<int> next() const;
    // Whether a signal that arrives while no command runs ends the wait. SIGHUP does if there may be a terminal that
    // has been closed. Otherwise it is, like SIGUSR1, a message to a command that does not run here.
    [[nodiscard]] bool ends_a_wait(int signal) const;

private:
    sigset_t before_{};
    bool has_terminal_;
    node::Descriptor descriptor_;
};

// The signal for a name like "QUIT" or "SIGQUIT", or for its number. Nothing if no program can handle it.
[[nodiscard]] std::optional<int> signal_named(std::string_view name);

// Signals that end a process go to all processes of the command, the others only to the command itself.
[[nodiscard]] bool is_for_all(int signal);

}  // namespace bellwether::run
