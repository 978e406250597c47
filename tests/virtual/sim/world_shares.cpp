// What is expected of workers that share the set of shards (L13, L14, L16). When the set is at rest on a sound network,
// the spare worker joins. If it is broken, it has a few trials and is repaired. Then one worker leaves.
#include <algorithm>

#include "protocol/base/shards.hpp"
#include "tests/virtual/sim/world.hpp"

namespace bellwether::sim {

using namespace protocol;

// It has a line, and its daemon runs or may run again.
bool World::may_take_shards(const Daemon& worker) const {
    const auto keeps_it_away = [&](const Fault& fault) {
        return fault.a == worker.id() && stays(fault) && fault.takes_host_away();
    };
    return processes_.count_on(worker.id()) && std::ranges::none_of(plan_.faults, keeps_it_away);
}

// It reaches a majority, and each voter that any worker can reach.
bool World::is_well(const Daemon& worker) const {
    const auto is_touched = [&](const Fault& fault) {
        return stays(fault) && (fault.a == worker.id() || fault.b == worker.id()) && !fault.is_about_shards();
    };
    return reaches_majority(worker) && std::ranges::none_of(plan_.faults, is_touched);
}

// A host that is away for good disturbs no other.
bool World::is_network_sound() const {
    return std::ranges::all_of(plan_.faults, [&](const Fault& fault) {
        return !stays(fault) || fault.kind == FaultKind::shards || fault.takes_host_away();
    });
}

// After the last fault that ends. A process whose shard has failed asks for it again with its next sign of life.
TrueTime World::last_change_of_lines() const {
    TrueTime last = std::max(plan_.expectation.since, resumed_at_);
    for (const Fault& fault : plan_.faults) {
        if (!is_inflicted(fault) || fault.end() >= plan_.end) continue;
        const bool stands_back = fault.kind == FaultKind::fail_shard;
        last = std::max(last, fault.end() + (stands_back ? daemons_.front().setup.session_timeout / 4 : Duration{}));
    }
    return last;
}

// Until then it asks for a trial, so a shard is still to move.
bool World::has_lasted_on(const Daemon& worker) const {
    if (!worker.machine) return false;
    const std::vector<WorkStatus> work = worker.machine->status(worker.moment(now_)).work;
    const auto set = std::ranges::find(work, Processes::set(), &WorkStatus::name);
    return set != work.end() && set->standing == Standing::works;
}

Shares::Goal World::goal_of_workers(std::string after) {
    const Duration lease = outcome_.lease;
    const Duration preempt_delay = daemons_.front().setup.dynamic.preempt_delay;
    Shares::Goal goal{.after = std::move(after),
                      .within = patience_of_shards + owners_within_ + preempt_delay + age_demanded_,
                      .still_for = preempt_delay + 2 * lease};
    // A worker that has failed waits for its trial, and idle ones have theirs in turn.
    const auto trials = 30 + 4 * static_cast<std::int64_t>(plan_.workers.size());
    goal.within += trials * daemons_.front().setup.trial;
    const auto count = sets_.owners(now_).count;
    for (const Daemon& worker : workers()) {
        if (!may_take_shards(worker) || processes_.count_on(worker.id()) != count) continue;
        (is_well(worker) ? goal.sharing : goal.excused).push_back(worker.id());
    }
    return goal;
}

void World::look_at_shares() {
    if (plan_.shards_rest_from) return look_at_given_rest();
    if (!is_quiet_ || sharing_ == Sharing::over || now_ < last_change_of_lines()) return;
    if (sharing_ == Sharing::not_asked) return ask_for_rest();
    if (sharing_ == Sharing::fails) return look_at_broken_worker();
    if (!shares_.look(now_)) return;
    if (!std::ranges::all_of(shares_.goal().sharing, [&](NodeId id) { return has_lasted_on(daemon(id)); })) {
        if (shares_.is_overdue(now_)) violate("L13", "a worker has had no trial:" + sets_.all_work());
        return;
    }
    outcome_.has_judged_workers_shares = true;
    // Where disks are slow, a worker may have to cool down, and its shard goes to another one first.
    const bool is_sound = is_network_sound() && gap_of_shards_ > Duration{};
    if (sharing_ == Sharing::comes_to_rest && is_sound) return let_spare_join();
    if (sharing_ == Sharing::joins) {
        // Until then a free shard would go to an older worker first (22.5).
        const Daemon& spare = daemons_.back();
        const bool is_old_enough = spare.clock.at(now_) > spare.started + age_demanded_ * 102 / 100 + outcome_.lease;
        if (is_old_enough) let_worker_leave();
        return;
    }
    outcome_.has_judged_moves = sharing_ == Sharing::leaves;
    sharing_ = Sharing::over;
}

// If hosts have different counts, the one that is worked tells which workers share. Until then L10 is asked.
void World::ask_for_rest() {
    const auto [count, owners] = sets_.owners(now_);
    const bool do_nodes_keep_shards = !daemons_.front().setup.dynamic.preempt &&
                                      !std::ranges::all_of(owners, [&](NodeId host) { return plan_.is_worker(host); });
    const bool is_promised = expects_owners_ && !plan_.has_random_advice;
    if (is_promised && (!count || now_ < last_change_of_lines() + patience_of_shards)) return;
    const Shares::Goal goal = goal_of_workers("the last fault");
    const bool is_asked = is_promised && !do_nodes_keep_shards && count != 0 && !goal.sharing.empty();
    sharing_ = is_asked ? Sharing::comes_to_rest : Sharing::over;
    if (!is_asked) tell(nobody, "even shares of workers are not promised here");
    shares_.expect(now_, goal);
}

void World::let_spare_join() {
    const std::uint16_t count = sets_.owners(now_).count.value_or(0);
    Daemon& spare = daemons_.back();
    tell(nobody, "the set is at rest, and " + std::to_string(spare.id().value) + " joins");
    spare.file = daemons_.front().setup.voters();
    switch_on_later(spare, {});
    processes_.start_line(spare.id(), count);
    Shares::Goal goal = goal_of_workers("the join of " + std::to_string(spare.id().value));
    goal.moves = std::max<std::uint64_t>(count / goal.sharing.size(), 1);
    goal.gap = gap_of_shards_;
    sharing_ = Sharing::joins;
    if (plan_.worker(spare.id()).is_broken) {
        // Waits of 1, 2, 4 and 8 trials fit into this time. Each shard goes there and back, and may then be evened out.
        constexpr std::uint64_t most_trials = 4;
        const Setup& setup = daemons_.front().setup;
        processes_.break_host(spare.id());
        repair_at_ = now_ + age_demanded_ + setup.dynamic.preempt_delay + 24 * setup.trial;
        goal.moves = 3 * (*goal.moves + most_trials);
        goal.number = "L16";
        sharing_ = Sharing::fails;
    }
    shares_.expect(now_, goal);
}

void World::look_at_broken_worker() {
    (void)shares_.look(now_);
    if (now_ < repair_at_) return;
    const NodeId spare = daemons_.back().id();
    tell(nobody, std::to_string(spare.value) + " is repaired");
    processes_.repair_host(spare);
    outcome_.has_judged_trials = true;
    shares_.expect(now_, goal_of_workers("the repair of " + std::to_string(spare.value)));
    sharing_ = Sharing::joins;
}

// A line stops, or the daemon of the spare worker does: no other election has a process there.
void World::let_worker_leave() {
    const bool shuts_down = dice_.once_in(2);
    Daemon& leaver = shuts_down ? daemons_.back() : daemon(dice_.one_of(shares_.goal().sharing));
    tell(nobody, "the set is at rest, and " + std::to_string(leaver.id().value) + " leaves");
    Shares::Goal goal = goal_of_workers("the leave of " + std::to_string(leaver.id().value));
    std::erase(goal.sharing, leaver.id());
    goal.moves = std::ranges::count(sets_.owners(now_).hosts, leaver.id());
    goal.gap = gap_of_shards_;
    shares_.expect(now_, goal);
    sharing_ = Sharing::leaves;
    if (shuts_down) return take_in(leaver, Command{++last_command_, CommandKind::shutdown});
    processes_.stop_lines(leaver.id(), 0, false);
}

// The plan names the moment from which the shares are even, and no shard moves.
void World::look_at_given_rest() {
    if (now_ < *plan_.shards_rest_from) return;
    if (sharing_ == Sharing::not_asked) {
        Shares::Goal goal = goal_of_workers("the moment of rest");
        if (goal.sharing.empty()) return violate("L13", "no worker that is well shares a set:" + sets_.all_work());
        goal.within = {};
        goal.moves = 0;
        shares_.expect(now_, goal);
        sharing_ = Sharing::over;
    }
    (void)shares_.look(now_);
    outcome_.has_judged_workers_shares = true;
}

}  // namespace bellwether::sim
