// Lets `run` wait for the signals that are meant for the command.
#pragma once

#include <sys/types.h>

#include <csignal>
#include <optional>
#include <string_view>

#include "node/os/descriptor.hpp"

namespace bellwether::run {

// The signals that a program finds blocked. Create this before they are changed. Here, a *message* is a signal for the
// command other than SIGTERM, SIGINT and SIGQUIT.
class InheritedSignals {
public:
    InheritedSignals();
    void restore_but_hold_messages() const;
    void restore() const;  // Drops the messages that wait, because they have found no command.

private:
    sigset_t mask_{};
};

// While this object exists, the signals for the command are queued here instead of acting on the process, in all
// threads that are started later. These are all that can be caught, except SIGCHLD and those of a crash.
class Signals {
public:
    Signals();
    ~Signals() { inherited_.restore(); }
    Signals(const Signals&) = delete;
    Signals& operator=(const Signals&) = delete;

    [[nodiscard]] const InheritedSignals& inherited() const { return inherited_; }
    [[nodiscard]] bool has_terminal() const { return has_terminal_; }

    [[nodiscard]] int fd() const { return descriptor_.get(); }
    // If the terminal has stopped this job, as at Ctrl-Z, the call suspends the process.
    [[nodiscard]] std::optional<int> next() const;

    // Whether the signal asks all processes of the command to end. The others are for the command alone.
    [[nodiscard]] bool asks_to_end(int signal) const;
    [[nodiscard]] bool is_stop_pending() const;  // Such a signal has arrived, and next() has not returned it yet.
    // Whether a signal that arrives while no command runs ends the wait. SIGHUP does if there may be a terminal that
    // has been closed. Otherwise it is, like SIGUSR1, a message to a command that does not run here.
    [[nodiscard]] bool ends_a_wait(int signal) const;
    // For a signal that finds no command: under a terminal, SIGTSTP and its like suspend this process as any job.
    void obey_job_control(int signal) const;

private:
    InheritedSignals inherited_;
    bool has_terminal_;
    node::Descriptor descriptor_;
};

// Sends a signal such as SIGTSTP as kill() does, and lets it stop this process though it is blocked. Returns when the
// process continues; at once if no shell could continue it.
void suspend(pid_t target, int signal);

// The signal for a name like "QUIT" or "SIGQUIT", or for its number. Nothing if no program can handle it.
[[nodiscard]] std::optional<int> signal_named(std::string_view name);

}  // namespace bellwether::run
