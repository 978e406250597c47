// Lends the terminal to the command while it runs, so that Ctrl-C and Ctrl-Z reach the command, and takes it back when
// the command ends or is stopped.
#pragma once

#include <sys/types.h>
#include <termios.h>

#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::run {

class Terminal {
public:
    Terminal();
    ~Terminal() { take_back(); }
    Terminal(const Terminal&) = delete;
    Terminal& operator=(const Terminal&) = delete;

    // Lends the terminal to this process group. Does nothing if this process is not the foreground job.
    void lend(pid_t group);
    // The same before the group has asked for it: only if the terminal is the input, and the output is no pipe.
    void offer(pid_t group);
    // Takes the terminal back, and restores its settings.
    void take_back();
    [[nodiscard]] bool is_lent() const { return lent_; }

    // Takes the terminal back and stops this job, as Ctrl-Z does. Returns when the job continues.
    void suspend_job();
    [[nodiscard]] protocol::Time continued_at() const { return continued_at_; }

private:
    [[nodiscard]] bool is_ours() const;

    node::Descriptor terminal_;
    bool is_interactive_{};
    termios settings_{};
    bool lent_{};
    protocol::Time continued_at_ = protocol::long_ago;
};

}  // namespace bellwether::run
