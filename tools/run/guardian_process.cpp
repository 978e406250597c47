#include "tools/run/guardian_process.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <exception>
#include <initializer_list>
#include <system_error>
#include <utility>

#include "client/clock.hpp"
#include "tools/run/children.hpp"

namespace bellwether::run {

using protocol::Time;

namespace {

// How long a service manager may take to signal all processes of a service, one after the other.
constexpr std::chrono::milliseconds time_to_signal_all{20};

// Removes one of these signals if it is pending, and returns whether there was one. All signals are blocked in this
// process.
bool take_signal(const std::initializer_list<int>& signals) {
    sigset_t set;
    sigemptyset(&set);
    for (const int signal : signals) sigaddset(&set, signal);
    const timespec no_time{};
    return ::sigtimedwait(&set, nullptr, &no_time) > 0;
}

}  // namespace

GuardianProcess::GuardianProcess(node::Descriptor channel, const Program& program, std::unique_ptr<Cgroup> cgroup)
    : channel_{std::move(channel)}, program_{program}, cgroup_{std::move(cgroup)} {}

void GuardianProcess::run() {
    try {
        ::prctl(PR_SET_NAME, "bellwether-grd");
        shut_out_signals();
        hurry(0);
        adopt_orphans();
        timer_ = node::Descriptor{::timerfd_create(CLOCK_BOOTTIME, TFD_NONBLOCK | TFD_CLOEXEC)};
        if (!timer_) throw std::system_error(errno, std::generic_category(), "timerfd");
        while (!abandoned_) {
            wait();
            keep_the_deadline();
            if (client::now() >= pass_on_at_) pass_on_signal();
            obey_orders();
            look_at_children();
            set_timer();
        }
    } catch (const std::exception&) {
        // The guardian cannot work without these resources. It only ends everything, and `run` notices that it is gone.
    }
    kill_everything();
    cgroup_.reset();
    // If `run` is dead, the next leader waits for the end of this process, so it must be quick. Otherwise no process
    // waits for it.
    if (!command_) scheduling_.restore();
    ::_exit(0);
}

// Blocks all signals, both those of the terminal and those that are sent to a whole process group.
void GuardianProcess::shut_out_signals() {
    sigset_t all;
    sigfillset(&all);
    ::sigprocmask(SIG_SETMASK, &all, nullptr);
    sigset_t child;
    sigemptyset(&child);
    sigaddset(&child, SIGCHLD);
    children_ = node::Descriptor{::signalfd(-1, &child, SFD_NONBLOCK | SFD_CLOEXEC)};
    if (!children_) throw std::system_error(errno, std::generic_category(), "signalfd");
}

void GuardianProcess::wait() const {
    std::array<pollfd, 3> items{{{channel_.get(), POLLIN, 0}, {children_.get(), POLLIN, 0}, {timer_.get(), POLLIN, 0}}};
    (void)::poll(items.data(), items.size(), -1);
}

void GuardianProcess::obey_orders() {
    for (;;) {
        Order order;
        const auto size = ::recv(channel_.get(), &order, sizeof order, MSG_DONTWAIT);
        if (size == sizeof order) {
            obey(order);
            continue;
        }
        // `run` has ended, so the deadline cannot be extended any more, and the daemon would not hear that we have
        // stopped. End everything now. After an error of the socket, the next call returns 0 as well.
        if (size == 0) abandoned_ = true;
        break;
    }
}

void GuardianProcess::obey(const Order& order) {
    using Kind = Order::Kind;
    if (order.kind == Kind::prepare) return prepare();
    if (!command_) return;
    switch (order.kind) {
        case Kind::prepare: break;
        case Kind::go: command_->go(order.start); [[fallthrough]];
        case Kind::deadline:
            deadline_ = Time{protocol::Duration{order.value}};
            // Discard signals that were sent to this process alone: they say nothing about the next signal that is
            // forwarded.
            while (pass_on_at_ == protocol::never && take_signal({SIGTERM, SIGINT, SIGQUIT})) {
            }
            break;
        case Kind::stop:
            stop_by_ = Time{protocol::Duration{order.value}};
            if (terminated_by_ == TerminatedBy::nothing) terminate_for_handover();
            // A stopped process would not receive SIGTERM.
            ::kill(-command_->pid(), SIGCONT);
            break;
        case Kind::kill: end_the_command(Report::Kind::expired); break;
        case Kind::signal_all:
            // The same signal twice in a moment is one: `timeout` sends it to its child and to its process group.
            if (pass_on_at_ != protocol::never && order.value != signal_to_pass_on_) pass_on_signal();
            signal_to_pass_on_ = static_cast<int>(order.value);
            pass_on_at_ = client::now() + time_to_signal_all;
            if (order.value == SIGCONT) pass_on_signal();
            break;
        case Kind::signal_one: ::kill(command_->pid(), static_cast<int>(order.value)); break;
    }
}

void GuardianProcess::prepare() {
    // The command still waits if the previous attempt never led.
    if (!command_) {
        command_.emplace(program_, [this] {
            scheduling_.restore();
            if (cgroup_) (void)cgroup_->enter();
        });
    }
    report(Report::Kind::ready, command_->pid());
}

void GuardianProcess::look_at_children() {
    signalfd_siginfo ignored{};
    while (::read(children_.get(), &ignored, sizeof ignored) > 0) {
    }
    for (;;) {
        siginfo_t found{};
        const int wanted = WEXITED | WSTOPPED | WNOHANG | WNOWAIT;
        if (::waitid(P_ALL, 0, &found, wanted) != 0 || found.si_pid == 0) return;
        const bool is_command = command_ && found.si_pid == command_->pid();
        // The command has not been reaped yet, so its pid still names its process group.
        if (is_command && found.si_code != CLD_STOPPED) {
            return let_the_others_finish(found.si_code == CLD_KILLED && found.si_status == SIGKILL);
        }
        if (is_command) report(Report::Kind::stopped, found.si_status);
        (void)::waitpid(found.si_pid, nullptr, WUNTRACED | WNOHANG);
    }
}

// The logger of a script reads the last lines only after the script has ended. It gets no SIGTERM, which would lose
// them. `run` leads until the report, so the deadline and all orders hold as before. The sender of a SIGKILL, which may
// be the daemon at the end of the lease, wants no delay.
void GuardianProcess::let_the_others_finish(bool was_killed) {
    const Time now = client::now();
    finish_by_ = std::min(finish_by_, now + program_.time_to_finish);
    if (was_killed || now >= finish_by_ || !has_living_children()) end_the_command(Report::Kind::ended);
}

void GuardianProcess::keep_the_deadline() {
    if (command_ && client::now() >= std::min(deadline_, stop_by_)) end_the_command(Report::Kind::expired);
}

// Sends the signal to the command, unless this process has received it, too. A service manager signals all processes of
// a service, so then the command already has the signal, and many programs take a second SIGTERM as the order to stop
// without cleaning up.
void GuardianProcess::pass_on_signal() {
    pass_on_at_ = protocol::never;
    bool has_it = take_signal({signal_to_pass_on_});
    if (signal_to_pass_on_ == SIGTERM) {
        has_it |= std::exchange(terminated_by_, TerminatedBy::signal) == TerminatedBy::handover;
    }
    if (command_ && !has_it) ::kill(-command_->pid(), signal_to_pass_on_);
}

// A host that shuts down stops both `run` and its daemon, in any order. That is one stop for the command.
void GuardianProcess::terminate_for_handover() {
    terminated_by_ = TerminatedBy::handover;
    if (!take_signal({SIGTERM})) ::kill(-command_->pid(), SIGTERM);
}

// Processes that the command leaves behind must not act without leadership, so they are ended with it.
void GuardianProcess::end_the_command(Report::Kind how) {
    kill_everything();
    report(how, status_);
    command_.reset();
    terminated_by_ = TerminatedBy::nothing;
    deadline_ = stop_by_ = finish_by_ = pass_on_at_ = protocol::never;
}

void GuardianProcess::kill_everything() {
    const std::optional<pid_t> command = command_ ? std::optional{command_->pid()} : std::nullopt;
    if (command) hurry(*command);
    if (cgroup_) cgroup_->kill();
    if (command) ::kill(-*command, SIGKILL);
    had_left_others_ = false;
    kill_children([&](pid_t pid, int status) {
        if (pid == command) {
            status_ = status;
        } else {
            had_left_others_ |= WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
        }
    });
}

void GuardianProcess::report(Report::Kind kind, std::int64_t value) const {
    const Report report{.kind = kind, .value = value, .time = client::now(), .had_left_others = had_left_others_};
    (void)::send(channel_.get(), &report, sizeof report, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void GuardianProcess::set_timer() {
    const Time time = std::min({deadline_, stop_by_, finish_by_, pass_on_at_});
    const std::int64_t ns = time == protocol::never ? 0 : std::max<std::int64_t>(time.time_since_epoch().count(), 1);
    itimerspec spec{};
    spec.it_value = {.tv_sec = ns / 1'000'000'000, .tv_nsec = ns % 1'000'000'000};
    ::timerfd_settime(timer_.get(), TFD_TIMER_ABSTIME, &spec, nullptr);
}

}  // namespace bellwether::run
