#include "tools/run/attempt.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <csignal>
#include <cstdio>
#include <system_error>
#include <utility>
#include <variant>

#include <sys/wait.h>

#include "client/clock.hpp"
#include "tools/run/say.hpp"

namespace bellwether::run {

using namespace std::chrono_literals;
using protocol::Duration;
using protocol::Time;

namespace {

// Killed processes need a moment to end. The daemon also kills the command this long before the end of the lease, so
// `run` should have reported its end earlier.
constexpr Duration least_margin = 10ms;
constexpr Duration head_start = 5ms;

std::string nodes_stand(const protocol::ElectionName& election) {
    if (election == protocol::ElectionName{}) {
        return "add --election NAME, with any name for this job, such as --election backup; the default election "
               "chooses a host, not a command";
    }
    return "this election chooses a host, not a command: to let commands lead it, set candidate = \"session\" below "
           "[elections." +
           election.str() + "] in the configuration of every node, and restart the daemons one after the other";
}

constexpr auto left_behind =
    "the command has ended, and what it had left in the background was killed; a service must stay in the foreground";

// The other refusals are for a call that is wrong.
bool leaves_job_undone(std::string_view reason) {
    constexpr std::array<std::string_view, 7> reasons{"overlap", "clock",  "interrupted", "other_command",
                                                      "running", "no_run", "old_voters"};
    return std::ranges::find(reasons, reason) != reasons.end();
}

bool is_of_the_terminal(std::int64_t signal) { return signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU; }

}  // namespace

void say_about(const Plan& plan, const std::string& text) {
    say(plan.shards == 0 ? text : plan.name().str() + ": " + text);
}

int as_a_shell_says(int wait_status) {
    return WIFSIGNALED(wait_status) ? 128 + WTERMSIG(wait_status) : WEXITSTATUS(wait_status);
}

Attempt::Attempt(const Surroundings& surroundings, const Plan& plan)
    : around_{surroundings},
      plan_{plan},
      awaits_check_{surroundings.check != nullptr && !surroundings.check->has_passed()},
      session_{surroundings.context,
               plan.run_dir,
               {.election = plan.election,
                .metadata = plan.metadata,
                .priority = awaits_check_ ? protocol::Priority{0} : plan.priority,
                .news = false,
                .condition = surroundings.check == nullptr ? protocol::Condition{} : surroundings.check->condition(),
                .once = plan.once,
                .is_service = plan.is_service,
                .shards = plan.shards,
                .shard = plan.shard}} {
    if (around_.guardian) guardian().order(Order::Kind::prepare);
}

std::array<int, 2> Attempt::descriptors() const { return {session_.fd(), around_.guardian ? guardian().fd() : -1}; }

void Attempt::go_on() {
    take_events();
    if (awaits_check_ && !outcome_ && around_.check->has_passed()) {
        finish({.kind = Outcome::Kind::checked});
    }
    watch_the_time();
}

// A shard that only waits needs no process.
void Attempt::summon_guardian() {
    if (around_.guardian) return;
    try {
        around_.guardian = std::make_unique<Guardian>(around_.program);
    } catch (const std::system_error& error) {
        return finish(
            {.kind = Outcome::Kind::broken, .text = std::string{"the command cannot start: "} + error.what()});
    }
    session_.hold(static_cast<std::uint32_t>(guardian().pid()), false);
    guardian().order(Order::Kind::prepare);
}

void Attempt::take_reports() {
    if (!around_.guardian || outcome_) return;
    while (const auto report = guardian().next_report()) {
        switch (report->kind) {
            case Report::Kind::ready:
                command_ = static_cast<pid_t>(report->value);
                session_.hold(static_cast<std::uint32_t>(*command_));
                break;
            case Report::Kind::stopped:
                if (around_.terminal.is_lent() || is_of_the_terminal(report->value)) suspend();
                break;
            case Report::Kind::ended:
                // A command that was asked to stop has lost leadership, whatever its exit status.
                if (phase_ == Phase::stopping || has_run_out_of_time(*report)) return finish_lost(report->time);
                if (report->had_left_others) say_about(plan_, left_behind);
                return finish({.kind = Outcome::Kind::ended, .wait_status = static_cast<int>(report->value)});
            case Report::Kind::expired: return finish_lost(report->time);
        }
    }
    if (!guardian().is_dead() || outcome_) return;
    guardian().replace(command_);
    finish({.kind = Outcome::Kind::broken, .text = "the guardian process was killed" + what_is_left(client::now())});
}

void Attempt::finish_lost(Time gone) {
    if (why_lost_.empty()) session_.resign_late();
    const std::string why = why_lost_.empty() ? "the lease was not extended in time" : why_lost_;
    finish({.kind = Outcome::Kind::lost, .text = "leadership is lost: " + why + what_is_left(gone)});
}

std::string Attempt::what_is_left(Time gone) const {
    if (phase_ == Phase::standing) return "";
    const auto left = std::chrono::duration<double, std::milli>{valid_until_ - gone}.count();
    const std::string relation = left < 0 ? " ms after the lease was over" : " ms before the lease is over";
    std::array<char, 32> span{};
    (void)std::snprintf(span.data(), span.size(), "%.1f", std::abs(left));
    return "; nothing of the command is left, " + std::string{span.data()} + relation;
}

protocol::session::Failure Attempt::failure_of(int exit_status) const {
    using protocol::session::Failure;
    if (exit_status == 128 + SIGKILL && memory_kills_->has_hit(*command_)) {
        say_about(plan_, "the kernel has killed the command, as memory had run out");
        return Failure::out_of_memory;
    }
    return exit_status == 0 && client::now() - began_ < plan_.too_short ? Failure::early : Failure::none;
}

void Attempt::finish(Outcome outcome) {
    // Do this first, because the next leader waits for it. A service that was told to end may give any status.
    if (outcome.kind == Outcome::Kind::ended && phase_ == Phase::leading) {
        const int reported = told_to_end_ && !plan_.once ? W_EXITCODE(0, SIGTERM) : outcome.wait_status;
        const int exit_status = as_a_shell_says(reported);
        session_.ended(static_cast<std::uint8_t>(exit_status), failure_of(exit_status));
    }
    if (phase_ == Phase::stopping) session_.revoked();
    if (phase_ == Phase::standing && plan_.once) session_.resign_unused();
    session_.resign();
    if (phase_ != Phase::standing) outcome.ran = client::now() - began_;
    const int status = outcome.wait_status;
    if (outcome.kind == Outcome::Kind::ended && WIFSIGNALED(status)) {
        const bool is_key = WTERMSIG(status) == SIGINT || WTERMSIG(status) == SIGQUIT;
        outcome.was_typed = is_key && around_.terminal.is_lent();
        told_to_end_ |= passed_on_.contains(WTERMSIG(status)) || outcome.was_typed;
    }
    around_.terminal.take_back();
    outcome.was_told_to_end = told_to_end_;
    outcome_ = std::move(outcome);
}

void Attempt::take_signal(int signal) {
    if (phase_ == Phase::standing) {
        if (around_.signals.ends_a_wait(signal)) finish({.kind = Outcome::Kind::told_off, .wait_status = signal});
        return;
    }
    told_to_end_ |= is_for_all(signal);
    passed_on_.insert(signal);
    guardian().order(is_for_all(signal) ? Order::Kind::signal_all : Order::Kind::signal_one, signal);
}

void Attempt::take_events() {
    while (!outcome_) {
        const auto event = session_.next(0ms);
        if (!event) return;
        std::visit([this](const auto& each) { on(each); }, *event);
    }
}

void Attempt::on(const client::Joined& /*joined*/) {
    has_joined_ = true;
    command_held_ = false;
    waits_for_.clear();
    // If this process is killed, the guardian still has to end what the command leaves behind.
    if (around_.guardian) session_.hold(static_cast<std::uint32_t>(guardian().pid()), false);
    if (command_) session_.hold(static_cast<std::uint32_t>(*command_));
}

void Attempt::on(const client::HeldProcess& held) {
    if (!command_ || static_cast<pid_t>(held.pid) != *command_) return;
    command_held_ = true;
    if (!held.killable && !plan_.is_quiet) {
        say_once(
            "the daemon cannot kill the command, because it runs as another user or in another pid namespace: only run "
            "and its guardian process will end it");
    }
    start_if_possible();
}

void Attempt::on(const client::Granted& granted) {
    // A command that already runs has another token, and ends with it.
    if (phase_ != Phase::standing) return;
    learn_lease(granted.valid_until - granted.clock);
    valid_until_ = granted.valid_until;
    slot_ = granted.slot;
    summon_guardian();
    start_if_possible();
    // If its lease ran out here, the slot would be lost. The daemon grants it again.
    if (phase_ == Phase::standing && plan_.once) session_.leave_unused();
}

void Attempt::on(const client::Extended& extended) {
    if (phase_ != Phase::standing && extended.token != token_) return;
    learn_lease(extended.valid_until - extended.clock);
    valid_until_ = extended.valid_until;
    set_deadline();
    start_if_possible();
}

void Attempt::on(const client::Revoke& revoke) {
    if (phase_ == Phase::standing) return session_.revoked();
    if (phase_ == Phase::stopping) return;
    phase_ = Phase::stopping;
    why_lost_ = "it was revoked (" + std::string{protocol::to_string(revoke.reason)} + ')';
    say_about(plan_, "asked to stop (" + std::string{protocol::to_string(revoke.reason)} + "), stopping the command");
    const Time by = std::min(client::now() + plan_.grace, revoke.deadline);
    guardian().order(Order::Kind::stop, by.time_since_epoch().count());
}

void Attempt::on(const client::Lost& /*lost*/) {
    if (phase_ == Phase::standing) return;
    guardian().order(Order::Kind::kill);
}

void Attempt::on(const client::Refused& refused) {
    if (plan_.once && phase_ != Phase::standing) return guardian().order(Order::Kind::kill);
    if (refused.reason == "done") {
        narrate(refused.text);
        return finish({.kind = Outcome::Kind::skipped});
    }
    if (plan_.once && leaves_job_undone(refused.reason)) {
        return finish({.kind = Outcome::Kind::not_led, .text = "the command was not started: " + refused.text});
    }
    if (phase_ != Phase::standing) guardian().replace(command_);
    std::string text = refused.reason == "node_stands" ? nodes_stand(plan_.election)
                       : refused.text.empty()          ? refused.reason
                                                       : refused.text;
    finish({.kind = Outcome::Kind::refused, .text = std::move(text)});
}

void Attempt::on(const client::Waiting& waiting) {
    waits_for_ = waiting.text;
    if (plan_.shard == 0) narrate(waiting.text + "; waiting");
}

void Attempt::narrate(const std::string& text) const {
    if (!plan_.is_quiet) say(text);
}

std::string Attempt::why_not_led() const {
    std::string text =
        plan_.once ? "the command was not started within --wait" : "this host did not lead within --wait";
    if (awaits_check_ && waits_for_.find("the check") == std::string::npos)
        text += ": the check " + words(around_.check->condition());
    if (!has_joined_ && waits_for_.empty()) return text + ": the daemon does not answer";
    if (plan_.once && !waits_for_.empty()) text += (text.ends_with("--wait") ? ": " : "; ") + waits_for_;
    return text;
}

void Attempt::start_if_possible() {
    const bool can = phase_ == Phase::standing && command_ && command_held_;
    if (!can || session_.token().value == 0 || client::now() >= kill_at()) return;
    phase_ = Phase::leading;
    token_ = session_.token();
    began_ = client::now();
    if (plan_.shards == 0) around_.terminal.lend(*command_);
    narrate("leading " + plan_.name().str() + " with token " + std::to_string(token_.value));
    guardian().go({token_.value, slot_.value_or(std::chrono::sys_seconds{}).time_since_epoch().count()}, kill_at());
    if (plan_.once) session_.started();
    memory_kills_.emplace();
}

// Suspends this process like any job of a shell, after taking the terminal back. While it is suspended the lease is not
// extended, so the guardian ends the command if that lasts too long.
void Attempt::suspend() {
    around_.terminal.take_back();
    ::kill(0, SIGTSTP);
    if (!command_) return;
    if (plan_.shards == 0) around_.terminal.lend(*command_);
    guardian().order(Order::Kind::signal_all, SIGCONT);
}

void Attempt::set_deadline() {
    if (phase_ == Phase::standing) return;
    guardian().order(Order::Kind::deadline, kill_at().time_since_epoch().count());
}

void Attempt::watch_the_time() {
    if (outcome_) return;
    const Time now = client::now();
    if (phase_ == Phase::standing && now >= plan_.lead_before) {
        return finish({.kind = Outcome::Kind::not_led, .text = why_not_led()});
    }
    if (phase_ == Phase::standing || now < replace_at()) return;
    // The guardian may have killed the command while this process was stopped.
    take_reports();
    if (outcome_) return;
    guardian().replace(command_);
    finish({.kind = Outcome::Kind::broken, .text = "the guardian process was late" + what_is_left(client::now())});
}

// The daemon takes its margin from the whole lease, of which a grant shows only what is left. So with a long lease it
// kills the command before kill_at().
bool Attempt::has_run_out_of_time(const Report& end) const {
    const auto status = static_cast<int>(end.value);
    const bool was_killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
    return end.time >= (was_killed ? kill_at() - margin() : kill_at());
}

Time Attempt::kill_at() const { return valid_until_ - margin() - head_start; }
Time Attempt::replace_at() const { return valid_until_ - margin() / 2; }
Duration Attempt::margin() const { return std::max(least_margin, lease_ / 10); }
Time Attempt::next_deadline() const { return phase_ == Phase::standing ? plan_.lead_before : replace_at(); }

}  // namespace bellwether::run
