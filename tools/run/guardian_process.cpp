#include "tools/run/guardian_process.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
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
#include <fstream>
#include <new>
#include <string>
#include <system_error>
#include <utility>

#include "client/clock.hpp"
#include "tools/run/children.hpp"
#include "tools/run/process_groups.hpp"

namespace bellwether::run {

using protocol::Time;

namespace {

constexpr int most_notifications_at_once = 64;  // A flood of them must not delay the kill.
constexpr int wait_for_memory_ms = 10;

// Without any other report, `run` would lead on while the command has ended, hangs, or never starts.
bool is_mere_news(Report::Kind kind) {
    using Kind = Report::Kind;
    return kind == Kind::alive || kind == Kind::continued || kind == Kind::in_doubt || kind == Kind::out_of_reach ||
           kind == Kind::unwired || kind == Kind::hidden || kind == Kind::no_tripwire;
}

// The one of the system, or that of a user.
bool is_systemd(std::uint32_t pid) {
    std::string name;
    std::ifstream{"/proc/" + std::to_string(pid) + "/comm"} >> name;
    return name == "systemd";
}

}  // namespace

GuardianProcess::GuardianProcess(node::Descriptor channel, const SharedTime& deadline, Program program,
                                 std::unique_ptr<Cgroup> cgroup, std::unique_ptr<NotifySocket> notify_socket)
    : channel_{std::move(channel)},
      deadline_{deadline},
      program_{std::move(program)},
      cgroup_{std::move(cgroup)},
      notify_socket_{std::move(notify_socket)},
      life_{{program_.stop_signal, program_.grace}} {}

void GuardianProcess::run() {
    std::set_new_handler(nullptr);  // That of `run` would exit before the command is dead.
    try {
        take_own_name();
        shut_out_signals();
        hurry(0);
        adopt_orphans();
        make_room_for_wires();
        timer_ = node::Descriptor{::timerfd_create(CLOCK_BOOTTIME, TFD_NONBLOCK | TFD_CLOEXEC)};
        if (!timer_) throw std::system_error(errno, std::generic_category(), "timerfd");
        if (notify_socket_) program_.environment.emplace_back("NOTIFY_SOCKET", notify_socket_->open());
        while (!abandoned_) {
            wait();
            keep_the_deadline();
            take_signals();
            obey_orders();
            send_due_signals();
            listen_to_the_command();
            look_at_children();
            wire_new_groups();
        }
    } catch (const std::exception& error) {
        report(Report::Kind::failed, 0, error.what());
    }
    kill_everything_however_long_it_takes();
    cgroup_.reset();
    notify_socket_.reset();
    // If `run` is dead, the next leader waits for the end of this process, so it must be quick. Otherwise no process
    // waits for it.
    if (!command_) scheduling_.restore();
    ::_exit(0);
}

// A signal to all processes that match "bellwether" then reaches `run` alone, which passes it on. One to those that
// match the command also reaches the guardian, which then knows that the command has it.
void GuardianProcess::take_own_name() const {
    std::string title = "bw-guardian";
    ::prctl(PR_SET_NAME, title.c_str());
    if (program_.title.empty()) return;
    for (const std::string& word : program_.words) title += ' ' + word;
    std::ranges::fill(program_.title, '\0');
    title.copy(program_.title.data(), program_.title.size() - 1);
}

// Blocks all signals, both those of the terminal and those that are sent to a whole process group.
void GuardianProcess::shut_out_signals() {
    sigset_t all;
    sigfillset(&all);
    ::sigprocmask(SIG_SETMASK, &all, nullptr);
    sigset_t wanted;
    sigemptyset(&wanted);
    for (const int signal : {SIGCHLD, SIGTERM, SIGINT, SIGQUIT}) sigaddset(&wanted, signal);
    signals_ = node::Descriptor{::signalfd(-1, &wanted, SFD_NONBLOCK | SFD_CLOEXEC)};
    if (!signals_) throw std::system_error(errno, std::generic_category(), "signalfd");
}

// The command keeps the limit that `run` was given.
void GuardianProcess::make_room_for_wires() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    if (!program_.descriptors) program_.descriptors = limit;
    limit.rlim_cur = limit.rlim_max;
    (void)::setrlimit(RLIMIT_NOFILE, &limit);
}

void GuardianProcess::wait() const {
    const Time time = std::min({deadline(), life_.stop_by, finish_by(), life_.relay.next_deadline(),
                                life_.silence.stuck_at(), life_.group_wires.next_search()});
    const std::int64_t ns = time == protocol::never ? 0 : std::max<std::int64_t>(time.time_since_epoch().count(), 1);
    itimerspec spec{};
    spec.it_value = {.tv_sec = ns / 1'000'000'000, .tv_nsec = ns % 1'000'000'000};
    ::timerfd_settime(timer_.get(), TFD_TIMER_ABSTIME, &spec, nullptr);
    std::array<pollfd, 5> items{{{channel_.get(), POLLIN, 0},
                                 {signals_.get(), POLLIN, 0},
                                 {timer_.get(), POLLIN, 0},
                                 {life_.tripwire.fd(), POLLIN, 0},
                                 {notify_socket_ ? notify_socket_->fd() : -1, POLLIN, 0}}};
    (void)::poll(items.data(), items.size(), -1);
}

void GuardianProcess::take_signals() {
    for (signalfd_siginfo info{}; ::read(signals_.get(), &info, sizeof info) > 0;) {
        const auto signal = static_cast<int>(info.ssi_signo);
        if (signal != SIGCHLD) life_.relay.hear(client::now(), signal, is_systemd(info.ssi_pid));
    }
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
    const auto signal = static_cast<int>(order.value);
    switch (order.kind) {
        case Kind::prepare: break;
        case Kind::go: go(order.start); break;
        case Kind::stop:
            note_stop(SIGTERM);
            life_.stop_by = std::min(life_.stop_by, Time{protocol::Duration{order.value}});
            life_.relay.stop(client::now(), life_.stop_by);
            send_due_signals();
            [[fallthrough]];  // A stopped process would not handle the signal.
        case Kind::resume: ::kill(-command_->pid(), SIGCONT); break;
        case Kind::kill: end_the_command(Report::Kind::expired); break;
        case Kind::pass_on:
            note_stop(signal);
            life_.relay.pass_on(client::now(), signal);
            break;
        case Kind::tell: ::kill(command_->pid(), signal); break;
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

// The wire is armed before the last look at the clock. So however long this process waits for a processor, the command
// does not act after its lease.
void GuardianProcess::go(Start start) {
    if (notify_socket_) notify_socket_->begin_anew();
    life_.has_token = true;
    life_.tripwire = Tripwire{program_.tripwire, start.token, command_->pid()};
    if (life_.tripwire.error() != 0) report(Report::Kind::no_tripwire, life_.tripwire.error());
    if (life_.tripwire.fd() >= 0) life_.group_wires = GroupWires{command_->pid(), program_.commands, client::now()};
    life_.silence = Silence{program_.silence, client::now()};
    keep_the_deadline();
    if (command_) command_->go(start);
}

// A command that stops need give no signs of life. But it may outlive SIGINT or SIGQUIT, as Java does.
void GuardianProcess::note_stop(int signal) {
    life_.grace_until = client::now() + program_.grace;
    life_.silence.excuse_until(signal == SIGTERM ? protocol::never : life_.grace_until);
}

// The grace begins anew with a signal that was held back.
void GuardianProcess::send_due_signals() {
    const bool was_in_doubt = life_.relay.is_in_doubt();
    for (const auto [signal, is_for_group] : life_.relay.take_due(client::now())) {
        life_.grace_until = client::now() + program_.grace;
        if (!command_) continue;
        ::kill(is_for_group ? -command_->pid() : command_->pid(), signal);
        if (is_for_group && signal == SIGTERM) life_.terminated_groups.insert(command_->pid());
    }
    if (!was_in_doubt && life_.relay.is_in_doubt()) report(Report::Kind::in_doubt, 0);
}

void GuardianProcess::listen_to_the_command() {
    if (!notify_socket_) return;
    const Time now = client::now();
    const bool had_started = life_.silence.has_started();
    for (int count = 0; count < most_notifications_at_once; ++count) {
        const auto message = notify_socket_->next();
        if (!message) break;
        life_.silence.hear(now, *message);
    }
    if (!had_started && life_.silence.has_started()) report(Report::Kind::alive, 0);
    if (notify_socket_->mend()) life_.silence.excuse_missed_report(now);
    if (now < life_.silence.stuck_at()) return;
    const Silence silence = std::exchange(life_.silence, {});
    using Kind = Report::Kind;
    const Kind kind = silence.has_fed() ? Kind::stuck : silence.has_started() ? Kind::never_fed : Kind::never_started;
    report(kind, silence.length(now).count());
}

void GuardianProcess::look_at_children() {
    for (;;) {
        siginfo_t found{};
        const int wanted = WEXITED | WSTOPPED | WCONTINUED | WNOHANG | WNOWAIT;
        if (::waitid(P_ALL, 0, &found, wanted) != 0 || found.si_pid == 0) return;
        const bool is_command = command_ && found.si_pid == command_->pid();
        // The command has not been reaped yet, so its pid still names its process group.
        if (is_command && found.si_code != CLD_STOPPED && found.si_code != CLD_CONTINUED) {
            return let_the_others_finish(found.si_code == CLD_EXITED ? 0 : found.si_status);
        }
        // The command may have changed its state again. If it has ended, it must not be reaped here.
        siginfo_t taken{};
        (void)::waitid(P_PID, static_cast<id_t>(found.si_pid), &taken,
                       WSTOPPED | WCONTINUED | WNOHANG | (is_command ? 0 : WEXITED));
        if (is_command && taken.si_pid != 0)
            report(taken.si_code == CLD_STOPPED ? Report::Kind::stopped : Report::Kind::continued, taken.si_status);
    }
}

void GuardianProcess::wire_new_groups() {
    if (client::now() < life_.group_wires.next_search()) return;
    const bool has_wired_all = life_.group_wires.search(life_.tripwire, std::min(deadline(), life_.stop_by));
    if (life_.group_wires.has_met_hidden_process() && !std::exchange(life_.has_hidden_process, true))
        report(Report::Kind::hidden, 0);
    if (!has_wired_all && !life_.tripwire.has_tripped() && !std::exchange(life_.has_unwired_groups, true))
        report(Report::Kind::unwired, 0);
}

// A shell dies of SIGTERM at once, while the worker below it finishes its task. The logger of a script reads the last
// lines only after the script has ended; it gets no SIGTERM then, which would lose them. `run` leads until the report,
// so the deadline and all orders hold as before. The sender of a SIGKILL, which may be the daemon at the end of the
// lease, wants no delay.
void GuardianProcess::let_the_others_finish(int fatal_signal) {
    const Time now = client::now();
    // Ctrl-C reaches the command without `run`.
    if (fatal_signal == SIGINT && life_.ended_at == protocol::never) note_stop(SIGINT);
    life_.relay.end_doubt();
    life_.silence = {};
    life_.ended_at = std::min(life_.ended_at, now);
    if (fatal_signal == SIGKILL || !has_living_children()) {
        end_the_command(life_.tripwire.has_tripped() ? Report::Kind::expired : Report::Kind::ended);
    } else if (now >= finish_by()) {
        end_the_command(life_.grace_until > life_.ended_at ? Report::Kind::overdue : Report::Kind::ended);
    } else if (!life_.terminated_groups.empty()) {
        terminate_orphaned_groups();
    }
}

// A program such as PostgreSQL or supervisord gives its workers groups of their own, and stops them in its own order.
// So a further group gets the signal only when the command and its own parent have ended, like the shell above
// `timeout`: then no other process would send it.
void GuardianProcess::terminate_orphaned_groups() {
    for (const pid_t group : find_groups_of_children()) {
        if (!life_.terminated_groups.insert(group).second) continue;
        ::kill(-group, SIGTERM);
        ::kill(-group, SIGCONT);
    }
}

Time GuardianProcess::deadline() const { return life_.has_token ? deadline_.get() : protocol::never; }

Time GuardianProcess::finish_by() const {
    if (life_.ended_at == protocol::never) return protocol::never;
    return std::max(life_.ended_at + program_.time_to_finish, life_.grace_until);
}

void GuardianProcess::keep_the_deadline() {
    if (!command_) return;
    const Time now = client::now();
    if (now >= deadline() || life_.tripwire.has_tripped()) return end_the_command(Report::Kind::expired);
    if (now >= life_.stop_by) end_the_command(Report::Kind::overdue);
}

// Processes that the command leaves behind must not act without leadership, so they are ended with it.
void GuardianProcess::end_the_command(Report::Kind how) {
    kill_everything();
    report(how, status_);
    command_.reset();
    life_ = {{program_.stop_signal, program_.grace}};
}

void GuardianProcess::kill_everything() {
    const std::optional<pid_t> command = command_ ? std::optional{command_->pid()} : std::nullopt;
    if (command) hurry(*command);
    if (command) ::kill(-*command, SIGKILL);
    if (cgroup_) cgroup_->kill();
    life_.group_wires = {};  // Kills those groups, and frees descriptors for the search below.
    had_left_others_ = false;
    const auto reaped = [&](pid_t pid, int status) {
        if (pid == command) {
            status_ = status;
        } else {
            had_left_others_ |= WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
        }
    };
    if (command) reap_killed_group(*command, reaped);
    kill_children(reaped, [this](pid_t pid) { report(Report::Kind::out_of_reach, pid); });
}

// The end of this process tells the daemon that the next leader may start.
void GuardianProcess::kill_everything_however_long_it_takes() {
    for (;;) {
        try {
            return kill_everything();
        } catch (const std::bad_alloc&) {
            (void)::poll(nullptr, 0, wait_for_memory_ms);
        }
    }
}

// If `run` cannot be told what it must know, the guardian kills the command and exits, which `run` does notice.
void GuardianProcess::report(Report::Kind kind, std::int64_t value, std::string_view error) {
    Report report{.kind = kind, .value = value, .time = client::now(), .had_left_others = had_left_others_};
    error.copy(report.error.data(), report.error.size() - 1);
    if (::send(channel_.get(), &report, sizeof report, MSG_NOSIGNAL | MSG_DONTWAIT) < 0 && !is_mere_news(kind))
        abandoned_ = true;
}

}  // namespace bellwether::run
