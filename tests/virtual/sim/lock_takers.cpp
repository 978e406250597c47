#include "tests/virtual/sim/lock_takers.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "tests/virtual/sim/plan_locks.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

constexpr std::uint64_t stream_of_takers = 701;
constexpr Duration takers_begin_before_end = 20s;  // An hour of busy locks would take too long.
constexpr std::size_t threads_of_crowd = 90;  // A worker admits 80 calls.
// Long enough for the crowd to fill all places, at eight new names a second, before the first needs its inner lock.
constexpr Duration outer_hold_of_crowd = 4s;

// Such a voter still grants a lock that no other host wants, and stays a voter meanwhile (14.14).
bool is_to_be_removed(const Daemon& daemon) {
    return !daemon.is_worker() && daemon.is_listed() && std::ranges::count(daemon.setup.voters(), daemon.id()) == 0;
}

}  // namespace

LockTakers::LockTakers(const Plan& plan, Processes::World world, Turns& turns, Deadlocks& deadlocks,
                       std::function<void()> on_call)
    : world_{std::move(world)},
      turns_{turns},
      deadlocks_{deadlocks},
      on_call_{std::move(on_call)},
      dice_{Random::stream(plan.options.seed, stream_of_takers)} {
    if (!plan.has_lock_takers) return;
    if (plan.options.has_circles) {
        add_careless_threads(plan.hosts());
        return;
    }
    const Duration begin = std::max(Duration{}, plan.end.time_since_epoch() - takers_begin_before_end);
    const ElectionName ledger = drawn_lock("-ledger");
    for (std::size_t host = 1; host <= plan.hosts(); ++host) {
        for (std::uint64_t left = dice_.below(4); left > 0; --left) {
            Thread thread{.host = {static_cast<std::uint16_t>(host)},
                          .longest_hold = dice_.once_in(2) ? 60ms : 300ms,
                          .longest_rest = dice_.once_in(2) ? 1ms : 500ms,
                          .is_of_package = !dice_.once_in(3)};
            if (dice_.once_in(2)) thread.locks.push_back(drawn_lock("-order-" + std::to_string(dice_.below(4))));
            if (!thread.locks.empty() && dice_.once_in(4)) thread.locks.push_back(drawn_lock("-account"));
            thread.locks.push_back(ledger);
            add(std::move(thread), begin + dice_.between(Duration{}, 2s));
        }
    }
}

// Those that hold their locks for long make others wait outside any circle.
void LockTakers::add_careless_threads(std::size_t hosts) {
    for (std::uint64_t left = dice_.between(3, 5); left > 0; --left) {
        add({.host = {static_cast<std::uint16_t>(dice_.between(1, hosts))},
             .longest_hold = dice_.once_in(2) ? 12s : 1s,
             .longest_rest = 500ms,
             .is_of_package = !dice_.once_in(3),
             .is_careless = true},
            dice_.between(Duration{}, 2s));
    }
}

void LockTakers::add_crowd(NodeId worker) {
    for (std::size_t number = 0; number < threads_of_crowd; ++number) {
        add({.host = worker,
             .locks = {drawn_lock("-item-" + std::to_string(number)), drawn_lock("-stock")},
             .longest_hold = 5ms,
             .is_of_package = true,
             .is_of_crowd = true},
            dice_.between(Duration{}, 100ms));
    }
}

void LockTakers::add(Thread thread, Duration begins_after) {
    Thread& added = threads_.emplace_back(std::move(thread));
    in_this_round(added, begins_after, &LockTakers::go_on);
    after(begins_after, [this, &added] { keep_alive(added); });
}

std::vector<NodeId> LockTakers::hosts() const {
    std::vector<NodeId> hosts;
    for (const Thread& thread : threads_) {
        if (std::ranges::count(hosts, thread.host) == 0) hosts.push_back(thread.host);
    }
    return hosts;
}

bool LockTakers::is_crowd_at_work() const {
    return std::ranges::any_of(threads_, [](const Thread& thread) { return thread.is_of_crowd && !thread.has_ended; });
}

// --- Errands ---

void LockTakers::after(Duration span, std::function<void()> errand) {
    world_.calendar.plan(world_.now + span,
                         {.what = Entry::What::taker, .number = static_cast<std::uint32_t>(errands_.size())});
    errands_.push_back(std::move(errand));
}

void LockTakers::in_this_round(Thread& thread, Duration span, void (LockTakers::*step)(Thread&)) {
    after(span, [this, &thread, step, round = thread.round] {
        if (thread.round == round) (this->*step)(thread);
    });
}

void LockTakers::happens(std::uint32_t number) { std::exchange(errands_[number], {})(); }

Daemon* LockTakers::daemon_of(const Thread& thread, const Call& call) const {
    Daemon& daemon = world_.daemons[thread.host.value - 1U];
    return daemon.machine && daemon.instance() == call.daemon ? &daemon : nullptr;
}

void LockTakers::say(const Thread& thread, const Call& call, decltype(SessionEvent::news) news) {
    after(100us, [this, &thread, call, event = SessionEvent{call.session, std::move(news)}] {
        if (Daemon* daemon = daemon_of(thread, call)) world_.deliver(*daemon, event);
    });
}

// A thread also notices here that its daemon has ended.
void LockTakers::keep_alive(Thread& thread) {
    if (thread.has_ended) return;
    const auto is_lost = [&](const Call& call) { return call.session != SessionId{} && !daemon_of(thread, call); };
    if (std::ranges::any_of(thread.calls, is_lost)) release_all(thread);
    for (const Call& call : thread.calls) {
        if (call.session != SessionId{}) say(thread, call, SessionAlive{});
    }
    after(300ms, [this, &thread] { keep_alive(thread); });
}

// --- A round ---

void LockTakers::go_on(Thread& thread) {
    if (thread.is_careless && thread.calls.empty()) {
        // Few calls want a lock of their own thread, or those would leave no time for longer circles.
        std::uint64_t account = dice_.below(3);
        const std::uint64_t step = dice_.once_in(8) ? 0 : dice_.between(1, 2);
        thread.locks.resize(dice_.once_in(4) ? 3 : 2);
        for (ElectionName& lock : thread.locks) lock = drawn_lock("-account-" + std::to_string((account += step) % 3));
    }
    if (thread.calls.size() == thread.locks.size()) {
        thread.has_ended = thread.is_of_crowd;
        if (thread.has_ended) last_end_in_crowd_ = world_.now;
        return release_all(thread);
    }
    if (thread.calls.empty() && is_to_be_removed(world_.daemons[thread.host.value - 1U]))
        return in_this_round(thread, 100ms, &LockTakers::go_on);
    thread.calls.push_back({.lock = thread.locks[thread.calls.size()]});
    ask(thread);
}

void LockTakers::ask(Thread& thread) {
    Daemon& daemon = world_.daemons[thread.host.value - 1U];
    if (!daemon.machine || daemon.stands_still()) return in_this_round(thread, 100ms, &LockTakers::ask);
    Call& call = thread.calls.back();
    call.session = {next_session_++};
    call.daemon = daemon.instance();
    by_session_[call.session] = &thread;
    on_call_();
    const bool is_inner = thread.calls.size() > 1;
    world_.tell(thread.host, "a thread asks for " + call.lock.str() + (is_inner ? ", inside another lock" : ""));
    world_.deliver(
        daemon, SessionEvent{call.session,
                             SessionJoin{.election = call.lock,
                                         .priority = Priority{1},
                                         .is_of_package = thread.is_of_package,
                                         .is_lock = true,
                                         .is_inner = is_inner,
                                         .lock_call = thread.is_careless ? begin_careless_wait(thread) : LockCall{}}});
}

// Some calls have a time limit, some were only started by their holder, and some are ended from outside.
LockCall LockTakers::begin_careless_wait(Thread& thread) {
    const Call& call = thread.calls.back();
    const bool is_blocked = !dice_.once_in(8);
    LockCall said{.is_endless = !dice_.once_in(8)};
    std::vector<ElectionName> held;
    for (const Call& outer : std::span{thread.calls}.first(thread.calls.size() - 1)) {
        said.around.push_back({outer.lock, outer.token, is_blocked});
        held.push_back(outer.lock);
    }
    const bool is_certain = is_blocked && said.is_endless;
    if (is_certain) deadlocks_.waits(world_.now, call.session, held, call.lock);
    if (!is_certain || dice_.once_in(3)) {
        after(dice_.between(4s, 12s), [this, &thread, session = call.session] {
            const bool waits =
                !thread.calls.empty() && thread.calls.back().session == session && !thread.calls.back().holds;
            if (waits) release_all(thread);
        });
    }
    return said;
}

// The innermost lock goes first. The thread then begins its next round.
void LockTakers::release_all(Thread& thread) {
    for (; !thread.calls.empty(); thread.calls.pop_back()) {
        const Call& call = thread.calls.back();
        deadlocks_.ends(call.session);
        if (by_session_.erase(call.session) == 0) continue;
        if (call.has_joined && !call.holds) turns_.gave_up(thread.host, call.lock);
        if (Daemon* daemon = daemon_of(thread, call))
            world_.invariants.session_stopped(call.daemon, call.lock, call.session, daemon->clock);
        on_call_();
        say(thread, call, SessionResign{.is_unused = !call.holds});
    }
    ++thread.round;
    if (!thread.has_ended) in_this_round(thread, 200us + dice_.between(0ms, thread.longest_rest), &LockTakers::go_on);
}

void LockTakers::told(Daemon& daemon, const TellSession& tell) {
    const auto found = by_session_.find(tell.session);
    if (found == by_session_.end()) return;
    Thread& thread = *found->second;
    Call& call = *std::ranges::find(thread.calls, tell.session, &Call::session);
    if (std::holds_alternative<session::Joined>(tell.message)) {
        call.has_joined = true;
        turns_.asked(world_.now, thread.host, call.lock);
    } else if (const auto* granted = std::get_if<session::Granted>(&tell.message)) {
        world_.invariants.session_told(world_.now, call.daemon, call.lock, call.session, *granted, true, daemon.clock);
        if (std::exchange(call.holds, true)) return release_all(thread);  // It has lost the lock in between.
        call.token = granted->token;
        deadlocks_.ends(call.session);
        turns_.granted(world_.now, thread.host, call.lock);
        const bool waits_for_crowd = thread.is_of_crowd && thread.calls.size() == 1;
        in_this_round(thread, waits_for_crowd ? outer_hold_of_crowd : dice_.between(1ms, thread.longest_hold),
                      &LockTakers::go_on);
    } else if (const auto* more = std::get_if<session::Extended>(&tell.message)) {
        world_.invariants.session_told(world_.now, call.daemon, call.lock, call.session,
                                       {more->token, more->valid_until, more->clock}, false, daemon.clock);
    } else if (const auto* revoke = std::get_if<session::Revoke>(&tell.message)) {
        if (is_planned_step(revoke->reason))
            world_.violate("19.17", "a thread loses " + call.lock.str() + " by a planned step");
        release_all(thread);
    } else if (const auto* refused = std::get_if<session::Refused>(&tell.message)) {
        if (refused->reason == "deadlock") deadlocks_.refused(call.session);
        if (call.has_joined) return release_all(thread);
        deadlocks_.ends(call.session);
        by_session_.erase(std::exchange(call.session, {}));
        in_this_round(thread, dice_.between(100ms, 300ms), &LockTakers::ask);
    }
}

}  // namespace bellwether::sim
