#include "tools/run/terminal.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>

#include "client/clock.hpp"
#include "tools/run/signals.hpp"

namespace bellwether::run {

namespace {

// A background process that changes the terminal is stopped by SIGTTOU, unless that is blocked.
class BackgroundOutputAllowed {
public:
    BackgroundOutputAllowed() {
        sigset_t set;
        sigemptyset(&set);
        sigaddset(&set, SIGTTOU);
        ::sigprocmask(SIG_BLOCK, &set, &before_);
    }
    ~BackgroundOutputAllowed() { ::sigprocmask(SIG_SETMASK, &before_, nullptr); }
    BackgroundOutputAllowed(const BackgroundOutputAllowed&) = delete;
    BackgroundOutputAllowed& operator=(const BackgroundOutputAllowed&) = delete;

private:
    sigset_t before_{};
};

}  // namespace

Terminal::Terminal() : terminal_{::open("/dev/tty", O_RDONLY | O_CLOEXEC | O_NOCTTY)} {
    struct stat output{};
    // The reader of a pipe may be a pager, which belongs to the same job and needs the terminal itself.
    const bool in_a_pipeline = ::fstat(STDOUT_FILENO, &output) == 0 && S_ISFIFO(output.st_mode);
    is_interactive_ = !in_a_pipeline && ::isatty(STDIN_FILENO) != 0;
    if (is_interactive_) terminal_ = node::Descriptor{::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)};
}

void Terminal::offer(pid_t group) {
    if (is_interactive_) lend(group);
}

bool Terminal::is_ours() const { return terminal_ && ::tcgetpgrp(terminal_.get()) == ::getpgrp(); }

void Terminal::lend(pid_t group) {
    if (!is_ours() || ::tcgetattr(terminal_.get(), &settings_) != 0) return;
    lent_ = ::tcsetpgrp(terminal_.get(), group) == 0;
}

void Terminal::take_back() {
    if (!lent_) return;
    const BackgroundOutputAllowed allowed;
    ::tcsetpgrp(terminal_.get(), ::getpgrp());
    ::tcsetattr(terminal_.get(), TCSADRAIN, &settings_);
    lent_ = false;
}

void Terminal::suspend_job() {
    take_back();
    suspend(0, SIGTSTP);
    continued_at_ = client::now();
}

}  // namespace bellwether::run
