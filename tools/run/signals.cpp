#include "tools/run/signals.hpp"

#include <fcntl.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <string>
#include <system_error>

namespace bellwether::run {

namespace {

constexpr std::array signals_of_a_crash{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP};
constexpr std::array signals_to_end{SIGTERM, SIGINT, SIGQUIT};

sigset_t signals_for_the_command() {
    sigset_t set;
    sigfillset(&set);
    sigdelset(&set, SIGCHLD);
    for (const int signal : signals_of_a_crash) sigdelset(&set, signal);
    return set;
}

sigset_t messages_for_the_command() {
    sigset_t set = signals_for_the_command();
    for (const int signal : signals_to_end) sigdelset(&set, signal);
    return set;
}

// As nohup leaves SIGHUP, and a script SIGINT and SIGQUIT for what it starts in the background. The command inherits
// that, but may set a handler.
bool is_ignored(int signal) {
    struct sigaction action{};
    return ::sigaction(signal, nullptr, &action) == 0 && action.sa_handler == SIG_IGN;
}

bool is_of_job_control(int signal) { return signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU; }

// A write of this process has failed, or it has reached a limit. That does not concern the command.
bool is_about_this_process(const signalfd_siginfo& info) {
    if (info.ssi_signo == SIGXCPU) return info.ssi_code == SI_KERNEL;
    return (info.ssi_signo == SIGPIPE || info.ssi_signo == SIGXFSZ) && static_cast<pid_t>(info.ssi_pid) == ::getpid();
}

}  // namespace

InheritedSignals::InheritedSignals() { ::sigprocmask(SIG_SETMASK, nullptr, &mask_); }

void InheritedSignals::restore_but_hold_messages() const {
    const sigset_t messages = messages_for_the_command();
    sigset_t held;
    ::sigorset(&held, &mask_, &messages);
    ::sigprocmask(SIG_SETMASK, &held, nullptr);
}

void InheritedSignals::restore() const {
    const sigset_t messages = messages_for_the_command();
    const timespec no_wait{};
    while (::sigtimedwait(&messages, nullptr, &no_wait) > 0) {
    }
    ::sigprocmask(SIG_SETMASK, &mask_, nullptr);
}

Signals::Signals() : has_terminal_{node::Descriptor{::open("/dev/tty", O_RDONLY | O_CLOEXEC | O_NOCTTY)}} {
    sigset_t set = signals_for_the_command();
    if (is_ignored(SIGTERM)) sigdelset(&set, SIGTERM);
    ::sigprocmask(SIG_BLOCK, &set, nullptr);
    descriptor_ = node::Descriptor{::signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC)};
    if (!descriptor_) throw std::system_error(errno, std::generic_category(), "signalfd");
}

std::optional<int> Signals::next() const {
    for (signalfd_siginfo info{}; ::read(fd(), &info, sizeof info) == sizeof info;) {
        const auto signal = static_cast<int>(info.ssi_signo);
        if (is_of_job_control(signal) && info.ssi_code == SI_KERNEL) {
            suspend(::getpid(), signal);
        } else if (!is_about_this_process(info)) {
            return signal;
        }
    }
    return std::nullopt;
}

bool Signals::asks_to_end(int signal) const {
    return signal == SIGTERM || ((signal == SIGINT || signal == SIGQUIT) && !is_ignored(signal));
}

bool Signals::is_stop_pending() const {
    sigset_t pending;
    ::sigpending(&pending);
    return std::ranges::any_of(signals_to_end,
                               [&](int signal) { return sigismember(&pending, signal) == 1 && asks_to_end(signal); });
}

bool Signals::ends_a_wait(int signal) const {
    return asks_to_end(signal) || (signal == SIGHUP && has_terminal_ && !is_ignored(signal));
}

void Signals::obey_job_control(int signal) const {
    if (has_terminal_ && is_of_job_control(signal)) suspend(::getpid(), signal);
}

void suspend(pid_t target, int signal) {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, signal);
    sigset_t before;
    ::sigprocmask(SIG_UNBLOCK, &set, &before);
    ::kill(target, signal);
    ::sigprocmask(SIG_SETMASK, &before, nullptr);
}

std::optional<int> signal_named(std::string_view name) {
    std::string wanted{name};
    std::ranges::transform(wanted, wanted.begin(), [](unsigned char c) { return std::toupper(c); });
    for (int signal = 1; signal <= SIGRTMAX; ++signal) {
        const char* known = signal == SIGRTMIN ? "RTMIN" : ::sigabbrev_np(signal);
        if (signal == SIGKILL || signal == SIGSTOP || (known == nullptr && signal < SIGRTMIN)) continue;
        const std::string own = known != nullptr ? known : "RTMIN+" + std::to_string(signal - SIGRTMIN);
        if (wanted == own || wanted == "SIG" + own || wanted == std::to_string(signal)) return signal;
    }
    return std::nullopt;
}

}  // namespace bellwether::run
