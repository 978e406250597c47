// The second phase: the faults are over, and what is promised must come true.
#include <algorithm>

#include "tests/virtual/explore/inspector.hpp"
#include "tests/virtual/sim/world.hpp"

namespace bellwether::sim {

using namespace protocol;

void World::begin_quiet() {
    tell(nobody, "the faults stop, except those that stay");
    is_quiet_ = true;
    network_.be_good();
    for (Daemon& daemon : daemons_) {
        if (!plan_.clocks_in_bounds) {
            daemon.clock.run_fast(now_, 0);
            clock_changed(daemon);
        }
        boot(daemon);
        take_in(daemon, Deadline{});
    }
    renew_files_of_workers();
    processes_.calm();
    find_intact();
    if (operator_.is_done() || plan_.expects_at_once) expect();
    calendar_.plan(now_, {.what = Entry::What::look});
}

// A plan whose faults stay says which nodes they leave alone.
void World::find_intact() {
    const bool does_any_stay = std::ranges::any_of(plan_.faults, [&](const Fault& fault) {
        return fault.end() > now_ && is_inflicted(fault) && !fault.is_about_shards() && !plan_.is_about_workers(fault);
    });
    if (does_any_stay) {
        intact_ = plan_.expectation.knowing;
        return;
    }
    for (const Daemon& daemon : nodes()) intact_.push_back(daemon.id());
}

// By docs/internals/rules.md, "Liveness goals": what may come on top of a lease and its campaign is added up, worst
// case each.
void World::expect() {
    Expectation expectation = plan_.expectation;
    expectation.since = now_;
    expectation.until = plan_.end;  // The processes of the plan need not last through its overtime.
    Duration lease{};
    Duration timeout{};
    Duration write{};
    Duration preempt_delay{};
    bool preempts = true;
    Priority best{};
    for (Daemon& daemon : nodes()) {
        const Setup& setup = daemon.setup;
        lease = std::max({lease, setup.params.lease, daemon.disk.content.largest_promise});
        timeout = std::max(timeout, setup.params.campaign_timeout);
        write = std::max(write, 2 * daemon.disk.latency);
        for (const auto& [name, settings] : setup.elections) {
            preempts = preempts && settings.preempt;
            preempt_delay = std::max(preempt_delay, settings.preempt_delay);
        }
    }
    outcome_.lease = lease;  // Files may say another D than at the start.
    const auto& core = expectation.knowing;
    for (const NodeId id : core) {
        if (daemon(id).setup.own().voter) best = std::max(best, daemon(id).setup.own().priority);
    }
    for (const NodeId id : core) {
        if (preempts && daemon(id).setup.own().voter && daemon(id).setup.own().priority == best) {
            expectation.favourites.push_back(id);
        }
    }
    const auto voters = static_cast<std::int64_t>(plan_.voters().size());
    // Quarantine, a promise, a cool-down, the stagger, and two campaigns with their writes.
    const Duration campaign = 2 * lease + voters * timeout + 4 * write + 10 * plan_.wires.delay;
    if (!plan_.expects_at_once) {
        expectation.leader_within += lease + 4 * lease + campaign + 20ms;
        expectation.steady_after = expectation.steady_after.value_or(Duration{}) + expectation.leader_within + lease;
    }
    expectation.favourite_within += expectation.leader_within + preempt_delay + campaign + 8 * timeout + 500ms;
    // Where a write and a round trip take longer than the timeout, campaigns fail until it has doubled often enough,
    // and cool-downs come between: tests/virtual/sim/README.md, "How long without a leader".
    const bool is_slow = write + 2 * (plan_.wires.delay + plan_.wires.jitter) > timeout;
    if (!plan_.expects_at_once && is_slow) {
        expectation.favourite_within = 24h;  // An heir whose disk is so slow is not able.
        expectation.terms_at_most *= 2;
    }
    // Before a shard has its leader, another count may have to stop.
    const ElectionSettings& of_shards = daemons_.front().setup.dynamic;
    owners_within_ = of_shards.handover_timeout + 6 * lease + campaign;
    if (of_shards.preempt && !is_slow) even_within_ = owners_within_ + of_shards.preempt_delay;
    if (!is_slow) gap_of_shards_ = campaign;
    records_within_ = 2 * lease + 4 * write + 1s;
    for (const auto& [name, settings] : daemons_.front().setup.elections) {
        progress_.knows(now_, nobody, name, nobody);
    }
    // Who has heard a higher token believes in no lower one: see docs/internals/protocol.md, "What is not covered".
    if (!plan_.clocks_in_bounds) expectation.knowing.clear();
    expectation.known_within = 60ms + 4 * plan_.wires.delay + 2 * plan_.wires.jitter;
    progress_.expect(expectation);
    expect_service(campaign, is_slow);
}

void World::look() {
    if (is_in_last_phase()) return look_at_locks();
    if (is_quiet_) look_at_operator();
    progress_.look(now_);
    service_.look(now_);
    look_at_lease_of_worker();
    look_at_rests();
    if (is_quiet_ && !operator_.is_done()) return;
    if (is_quiet_) look_at_shards();
    if (plan_.has_spare_worker() || plan_.shards_rest_from) look_at_shares();
}

bool World::have_records_had_their_time() const {
    const TrueTime since = std::max({plan_.expectation.since, slowed_records_end_, resumed_at_});
    return is_quiet_ && operator_.is_done() && now_ >= since + records_within_;
}

// S14, also if the job never runs again.
void World::look_at_missed_slots() {
    if (!have_records_had_their_time()) return;
    for (const Daemon& at : daemons_) {
        const bool is_linked = at.is_worker() ? reaches_majority(at) : at.is_listed() && is_intact(at.id());
        if (at.machine && is_linked) callers_.reached_majority(at, now_ - records_within_);
    }
}

// L9: the list of the voters is that of the files, if all of them name the same ones.
std::string World::why_list_is_unfinished() const {
    const bool is_still_broken = std::ranges::any_of(plan_.faults, [&](const Fault& fault) {
        return is_on_[fault.index] && !fault.is_about_shards() && !plan_.is_about_workers(fault);
    });
    if (!is_quiet_ && is_still_broken) return {};  // Liveness is promised once the faults have stopped.
    const std::vector<NodeId> wanted = daemons_.front().setup.voters();
    const bool do_agree = std::ranges::all_of(
        daemons_, [&](const Daemon& at) { return plan_.is_worker(at.id()) || at.setup.voters() == wanted; });
    if (!do_agree || !can_take_over_shards(wanted)) return {};
    for (const NodeId voter : wanted) {
        const Daemon& at = daemons_[voter.value - 1U];
        if (!at.machine || at.stands_still()) continue;
        if (Inspector::voters(Inspector::elections_of(*at.machine)) != wanted) {
            return std::to_string(voter.value) + " goes by another list of voters than all files name";
        }
        if (is_quiet_ && at.disk.content.membership.phase == just_made) {
            return "the list of " + std::to_string(voter.value) + " is still just made";
        }
    }
    return {};
}

// While something is under way that is judged at the end.
bool World::needs_overtime() const {
    if (plan_.overtime == Duration{} || !is_quiet_ || now_ >= plan_.end + plan_.overtime) return false;
    if (operator_.is_busy() || !why_list_is_unfinished().empty()) return true;
    if (!operator_.is_done()) return false;
    return (plan_.has_spare_worker() && sharing_ != Sharing::over) ||
           (plan_.has_calls() && !have_records_had_their_time());
}

}  // namespace bellwether::sim
