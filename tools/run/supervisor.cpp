#include "tools/run/supervisor.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <exception>
#include <set>
#include <utility>

#include "client/clock.hpp"
#include "tools/run/zeromq_start.hpp"

namespace bellwether::run {

namespace {

using namespace std::chrono_literals;

constexpr std::ptrdiff_t most_being_prepared = 4;
constexpr protocol::Duration look_at_load_every = 10ms;

// Of shards: what has ended them all, else a failure, else that a command has ended well.
int weight_of(const Outcome& outcome) {
    if (outcome.kind == Outcome::Kind::no_room) return 5;
    if (outcome.kind == Outcome::Kind::told_off) return 2;
    if (outcome.kind == Outcome::Kind::ended) return outcome.wait_status != 0 ? 4 : outcome.was_told_to_end ? 3 : 0;
    return 1;
}

void start_threads_of(zmq::context_t& context) {
    const ZeroMqStart start;
    const zmq::socket_t first{context, zmq::socket_type::pair};
}

}  // namespace

Supervisor::Supervisor(std::vector<Work> all, std::optional<node::HealthCheck> check, Unit& unit,
                       const Signals& signals)
    : check_settings_{std::move(check)}, is_quiet_{all.front().plan.is_quiet}, unit_{unit}, around_{signals} {
    if (check_settings_) start_check();
    for (Work& work : all) runners_.emplace_back(around_, std::move(work));
    start_threads_of(around_.context);
}

// The destructors would resign while the commands still run. Without them, the guardians kill the commands, and the
// next leader waits for the end of the guardians.
Outcome Supervisor::run() {
    try {
        return serve_runners();
    } catch (const std::exception& error) {
        around_.terminal.take_back();
        (void)std::fprintf(stderr, "bellwether: %s\n", error.what());
        ::_exit(exit_own_failure);
    }
}

Outcome Supervisor::serve_runners() {
    for (bool has_led = false; !is_over();) {
        const auto commands = static_cast<std::size_t>(std::ranges::count_if(runners_, &Runner::works));
        if (const auto complaint = unit_.report(commands)) say(*complaint);
        std::vector<Runner*> due = wait();
        for (Runner* runner : due) runner->take_reports();
        around_.bundle.tend();
        const bool had_signals = take_signals();
        if (take_checks() || had_signals) {
            due.clear();
            for (Runner& runner : runners_) due.push_back(&runner);
        }
        for (Runner* runner : due) go_on(*runner);
        end_together();
        start_one();
        // --wait is about the first shard. The others are the standbys of other hosts.
        if (has_led || std::ranges::none_of(due, &Runner::has_led)) continue;
        has_led = true;
        for (Runner& runner : runners_) runner.wait_without_limit();
    }
    return *std::ranges::max_element(runners_, {}, [](const Runner& runner) {
                return weight_of(*runner.outcome());
            })->outcome();
}

bool Supervisor::is_over() const {
    return std::ranges::all_of(runners_, [](const Runner& runner) { return runner.outcome().has_value(); });
}

void Supervisor::go_on(Runner& runner) {
    runner.go_on();
    doorbells_.arm(runner);
}

std::vector<Runner*> Supervisor::wait() {
    protocol::Time deadline = std::min({start_at_, check_again_at_, around_.reaper.next_deadline(),
                                        around_.bundle.next_deadline(), unit_.next_deadline()});
    for (const Runner& runner : runners_) deadline = std::min(deadline, runner.next_deadline());
    std::array<pollfd, 5> items{{{doorbells_.fd(), POLLIN, 0},
                                 {around_.bundle.fd(), POLLIN, 0},
                                 {around_.signals.fd(), POLLIN, 0},
                                 {around_.check ? around_.check->fd() : -1, POLLIN, 0},
                                 {around_.voice.fd(), POLLOUT, 0}}};
    const protocol::Time now = client::now();
    const auto span = std::chrono::ceil<std::chrono::milliseconds>(std::clamp(deadline, now, now + 1min) - now);
    (void)::poll(items.data(), items.size(), static_cast<int>(span.count()));
    around_.reaper.tend();
    around_.voice.flush();

    std::vector<Runner*> due;
    const std::set<Runner*> rung = doorbells_.take();
    const protocol::Time woken = client::now();
    for (Runner& runner : runners_) {
        if (rung.contains(&runner) || runner.next_deadline() <= woken) due.push_back(&runner);
    }
    return due;
}

// A fork takes milliseconds, so the deadlines of all commands are passed on between two of them.
void Supervisor::start_one() {
    Runner& first = *std::ranges::min_element(runners_, {}, &Runner::awaits_turn_since);
    const protocol::Time now = client::now();
    if (first.awaits_turn_since() == protocol::never) {
        start_at_ = protocol::never;
    } else if (std::ranges::count_if(runners_, &Runner::is_being_prepared) < most_being_prepared &&
               pace_.allows_start(now, runnable_threads())) {
        first.prepare();
        go_on(first);
        start_at_ = now;
    } else {
        start_at_ = now + look_at_load_every;
    }
}

// A signal that arrives after the end is left to the caller.
bool Supervisor::take_signals() {
    bool had_any = false;
    while (const auto signal = is_over() ? std::nullopt : around_.signals.next()) {
        const bool asks_to_end = around_.signals.asks_to_end(*signal);
        is_ending_ |= asks_to_end;
        // A signal such as SIGHUP is for the commands, if there are any. The other shards keep waiting.
        const bool is_for_commands = !asks_to_end && std::ranges::any_of(runners_, &Runner::works);
        if (!is_for_commands) around_.signals.obey_job_control(*signal);
        for (Runner& runner : runners_) {
            if (!is_for_commands || runner.works()) runner.take_signal(*signal);
        }
        had_any = true;
    }
    return had_any;
}

// If a command dies of such a signal, or the daemon has no room for it, its runner ends. A `run` that stood for only
// some shards would look well.
void Supervisor::end_together() {
    const auto ends_all = [](const Runner& runner) {
        const auto& outcome = runner.outcome();
        return outcome && (outcome->was_told_to_end || outcome->kind == Outcome::Kind::no_room);
    };
    if (is_ending_ || std::ranges::none_of(runners_, ends_all)) return;
    is_ending_ = true;
    for (Runner& runner : runners_) {
        runner.take_signal(SIGTERM);
        go_on(runner);
    }
}

void Supervisor::start_check() {
    around_.check = CheckProcess{*check_settings_};
    around_.reaper.spare(around_.check->pid());
    check_again_at_ = protocol::never;
}

bool Supervisor::take_checks() {
    if (!around_.check) return false;
    if (client::now() >= check_again_at_) start_check();
    CheckProcess& check = *around_.check;
    bool has_news = false;
    auto before = check.condition().health;
    while (const auto condition = check.next()) {
        if (std::exchange(before, condition->health) != condition->health && !is_quiet_)
            say("the check " + words(*condition));
        for (Runner& runner : runners_) runner.take_check(*condition);
        has_news = true;
    }
    if (check.is_dead()) check_again_at_ = std::min(check_again_at_, client::now() + check_settings_->interval);
    return has_news;
}

}  // namespace bellwether::run
