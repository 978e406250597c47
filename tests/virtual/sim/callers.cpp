#include "tests/virtual/sim/callers.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace bellwether::sim {

using namespace protocol;

const ElectionName& Callers::election() {
    static const ElectionName name = *ElectionName::parse("cron");
    return name;
}

// Short slots bring many claims. A long one is called again after many faults.
Callers::Callers(const Plan& plan, Processes::World world, Slots& slots)
    : world_{std::move(world)}, slots_{slots}, dice_{Random::stream(plan.options.seed, 2)} {
    may_be_paused_ = std::ranges::any_of(plan.faults, [](const Fault& fault) { return fault.work == election(); });
    for (const CallPlan& one : plan.calls) {
        after(one.at, [this, &call = calls_.emplace_back(Call{.node = one.node, .per = one.per, .wait = one.wait})] {
            begin(call);
        });
    }
    if (!plan.options.has_calls) return;
    per_ = dice_.one_of(std::vector<std::chrono::seconds>{1s, 2s, 5s, 10s, 1h});
    // Then the mesh is to come to rest, and terms are to stand still.
    const Duration last = std::min<Duration>(plan.expectation.since.time_since_epoch(), 5min);
    for (Duration at = dice_.between(Duration{}, 2s); at < last; at += dice_.between(last / 100, last / 6)) {
        plan_burst(plan, at, per_);
        if (plan.options.seed % 4 == 3 && dice_.once_in(2)) plan_make_ups(plan, at);
    }
}

void Callers::plan_burst(const Plan& plan, Duration at, std::chrono::seconds per) {
    const Duration apart = dice_.once_in(2) ? 1ms : 500ms;
    const bool again = dice_.once_in(12);
    const std::size_t hosts = plan.workers_take_part() ? plan.hosts() : plan.nodes.size();
    const bool has_only_workers = plan.workers_take_part() && plan.options.seed % 3 == 0;
    for (std::size_t host = has_only_workers ? plan.nodes.size() + 1 : 1; host <= hosts; ++host) {
        if (dice_.once_in(3)) continue;
        Call& call = calls_.emplace_back(Call{.node = {static_cast<std::uint16_t>(host)},
                                              .per = per,
                                              .is_plain = dice_.once_in(2),
                                              .again = again,
                                              .is_due = !again});
        after(at + dice_.between(Duration{}, apart), [this, &call] { begin(call); });
    }
}

// An operator gives one line on one or two hosts.
void Callers::plan_make_ups(const Plan& plan, Duration at) {
    if (calls_.empty()) return;
    const Call* earlier = &calls_[dice_.below(calls_.size())];
    const bool again = !dice_.once_in(3);
    const std::size_t hosts = plan.workers_take_part() ? plan.hosts() : plan.nodes.size();
    for (std::uint64_t left = dice_.between(1, 2); left > 0; --left) {
        Call& call = calls_.emplace_back(Call{.node = {static_cast<std::uint16_t>(1 + dice_.below(hosts))},
                                              .per = per_,
                                              .wait = 3s,
                                              .is_plain = dice_.once_in(2),
                                              .again = again,
                                              .makes_up_for = earlier,
                                              .is_due = false});
        after(at + dice_.between(500ms, 1500ms), [this, &call] { begin(call); });
    }
}

void Callers::call_after_resume(NodeId host) {
    begin(calls_.emplace_back(Call{.node = host, .per = per_, .follows_resume = true}));
}

void Callers::after(Duration span, std::function<void()> errand) {
    world_.calendar.plan(world_.now + span,
                         {.what = Entry::What::call, .number = static_cast<std::uint32_t>(errands_.size())});
    errands_.push_back(std::move(errand));
}

void Callers::happens(std::uint32_t number) { std::exchange(errands_[number], {})(); }

Daemon* Callers::daemon_of(const Call& call) const {
    Daemon& daemon = world_.daemons[call.node.value - 1U];
    return daemon.machine && daemon.instance() == call.daemon ? &daemon : nullptr;
}

void Callers::begin(Call& call) {
    call.called_at = world_.now;
    Daemon& daemon = world_.daemons[call.node.value - 1U];
    if (!daemon.machine) return;
    const auto index = std::ranges::find_if(calls_, [&](const Call& each) { return &each == &call; }) - calls_.begin();
    const bool makes_up = call.makes_up_for != nullptr;
    const jobs::TimeOfDay time = makes_up ? call.makes_up_for->slot.begin : daemon.moment(world_.now).time_of_day;
    const auto wait =
        std::chrono::floor<std::chrono::milliseconds>(call.is_plain ? call.wait : dice_.between(20ms, 3s));
    call.session = {first_session + static_cast<std::uint64_t>(index)};
    call.daemon = daemon.instance();
    call.slot = jobs::Slot::at(time, call.per, {});
    call.was_known_success = makes_up && slots_.is_known_success(daemon.voters, election(), call.slot);
    world_.tell(call.node, "call " + std::to_string(index) + (makes_up ? " to make up" : "") +
                               (call.again && !makes_up ? " to repeat" : " for " + call.slot.text()));
    const session::Once once{
        .per = call.per, .time = time, .wait = wait, .command = 1, .again = call.again, .makes_up = makes_up};
    world_.deliver(daemon, SessionEvent{call.session, SessionJoin{.election = election(), .once = once}});
    keep_alive(call);
    after(wait, [this, &call] {
        if (!call.was_granted) end(call, SessionResign{.is_unused = true});
    });
}

void Callers::keep_alive(Call& call) {
    after(300ms, [this, &call] {
        if (call.has_ended || daemon_of(call) == nullptr) return;
        say(call, SessionAlive{});
        keep_alive(call);
    });
}

// The words of one process keep their order.
void Callers::say(const Call& call, decltype(SessionEvent::news) news) {
    after(100us, [this, &call, event = SessionEvent{call.session, std::move(news)}] {
        if (Daemon* daemon = daemon_of(call)) world_.deliver(*daemon, event);
    });
}

void Callers::stop(const Call& call) const {
    if (Daemon* daemon = daemon_of(call))
        world_.invariants.session_stopped(call.daemon, election(), call.session, daemon->clock);
}

void Callers::end(Call& call, decltype(SessionEvent::news) last_word) {
    if (std::exchange(call.has_ended, true)) return;
    stop(call);
    say(call, std::move(last_word));
}

// A process that dies or resigns may have started its job first.
void Callers::use_token(Call& call, const session::Granted& granted) {
    const std::uint64_t fate = call.is_plain ? 0 : dice_.below(6);
    if (fate == 1) {
        stop(call);
        return say(call, SessionRevoked{.token = granted.token, .is_unused = true});
    }
    call.was_granted = true;
    call.slot.begin = granted.slot.value_or(call.slot.begin);
    world_.tell(call.node, "the job of " + call.slot.text() + " starts");
    if (call.makes_up_for != nullptr)
        slots_.made_up(call.node, election(), call.slot, call.again, call.was_known_success);
    slots_.started(call.node, election(), call.slot, call.again || call.makes_up_for != nullptr);
    // The majority that has answered this claim need not know yet what happened after the call.
    reached_majority(*daemon_of(call), call.called_at);
    if (fate == 2) return end(call, SessionGone{});
    if (fate == 3) return end(call, SessionResign{});
    say(call, SessionAlive{.has_started = true});
    after(call.is_plain ? 10ms : dice_.between(1ms, 1500ms), [this, &call, fate] {
        if (fate != 4 && !call.has_ended) slots_.succeeded(election(), call.slot);
        end(call, SessionResign{.exit_status = fate == 4 ? 1 : 0});
    });
}

void Callers::reached_majority(const Daemon& daemon, TrueTime then) {
    for (const Call& call : calls_) {
        if (call.daemon == daemon.instance() && call.missed_at < then) {
            slots_.must_be_known(call.node, daemon.voters, election(), call.slot);
        }
    }
}

void Callers::told(Daemon& daemon, const TellSession& tell) {
    Call& call = calls_[tell.session.value - first_session];
    if (call.has_ended) return;
    if (const auto* granted = std::get_if<session::Granted>(&tell.message)) {
        world_.invariants.session_told(world_.now, call.daemon, election(), call.session, *granted, true, daemon.clock);
        use_token(call, *granted);
    } else if (const auto* more = std::get_if<session::Extended>(&tell.message); more != nullptr && call.was_granted) {
        world_.invariants.session_told(world_.now, call.daemon, election(), call.session,
                                       {more->token, more->valid_until, more->clock}, false, daemon.clock);
    } else if (const auto* revoke = std::get_if<session::Revoke>(&tell.message)) {
        stop(call);
        say(call, SessionRevoked{revoke->token});
        end(call, SessionResign{});
    } else if (const auto* refused = std::get_if<session::Refused>(&tell.message)) {
        world_.tell(call.node, "the call is refused: " + refused->reason);
        if (call.follows_resume && refused->text.contains(" is paused")) {
            world_.violate("L15", "a call after the last resume is refused: " + refused->text);
        }
        call.is_due &= refused->reason != "observer";
        end(call, SessionGone{});
    }
}

void Callers::told(const SessionOver& over) {
    Call& call = calls_[over.session.value - first_session];
    if (!call.was_granted && call.is_due && (call.follows_resume || !may_be_paused_)) call.missed_at = world_.now;
}

}  // namespace bellwether::sim
