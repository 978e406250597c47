// What is expected of the service that workers run (L11), and the rolling restart that it must not notice (L12).
// Nor must a silent standby hold it up (L18).
#include <algorithm>

#include "protocol/findings/readiness.hpp"
#include "tests/virtual/sim/plan_workers.hpp"
#include "tests/virtual/sim/world.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

constexpr Duration time_between_checks = 10ms;  // Of `status --ready`.

bool is_of_one_link(const Fault& fault) {
    return fault.kind == FaultKind::cut || fault.kind == FaultKind::cut_both || fault.kind == FaultKind::refuse;
}

}  // namespace

// --- L11 ---

// No fault that stays touches either host or the link between them.
bool World::reaches(const Daemon& worker, const Daemon& voter) const {
    const auto is_in_the_way = [&](const Fault& fault) {
        const auto is_one_of_them = [&](NodeId host) { return host == worker.id() || host == voter.id(); };
        const bool stays = fault.end() > now_ && is_inflicted(fault);
        const bool is_order = fault.kind == FaultKind::pause_work || fault.kind == FaultKind::resume_work;
        if (!stays || is_order || fault.is_about_shards()) return false;
        return is_one_of_them(fault.a) && (!is_of_one_link(fault) || is_one_of_them(fault.b));
    };
    return std::ranges::none_of(plan_.faults, is_in_the_way);
}

bool World::reaches_majority(const Daemon& worker) const {
    const std::vector<NodeId> voters = daemons_.front().setup.voters();
    const auto is_reached = [&](NodeId id) { return reaches(worker, daemons_[id.value - 1U]); };
    return static_cast<std::size_t>(std::ranges::count_if(voters, is_reached)) >= majority_of(voters.size()) &&
           std::ranges::any_of(worker.file, is_reached);
}

// A worker needs one voter of its file. If none is left, an operator starts it with a new file.
void World::renew_files_of_workers() {
    const std::vector<NodeId> voters = daemons_.front().setup.voters();
    const auto is_voter = [&](NodeId id) { return std::ranges::count(voters, id) > 0; };
    for (Daemon& worker : workers()) {
        if (std::ranges::any_of(worker.file, is_voter)) continue;
        worker.file = voters;
        if (std::ranges::any_of(voters, [&](NodeId id) { return worker.dials(id); })) continue;
        end_process(worker, true);
        boot(worker);
    }
}

// `campaign` is the longest time that one takes in this mesh.
void World::expect_service(Duration campaign, bool is_slow) {
    const auto is_of_service = [](const ProcessPlan& process) { return process.election == service_election(); };
    if (plan_.workers.empty() || plan_.options.story || std::ranges::none_of(plan_.processes, is_of_service)) return;
    const Setup& setup = daemons_.front().setup;
    const std::vector<NodeId> voters = setup.voters();
    Expectation expectation{.since = now_, .terms_at_most = 100, .until = plan_.end};
    const bool do_all_know = plan_.clocks_in_bounds && !plan_.expectation.knowing.empty();
    if (do_all_know) expectation.knowing = plan_.expectation.knowing;
    bool can_any_lead = false;
    bool may_lose_majority = false;  // A worker may lead by a voter that comes and goes.
    for (const Daemon& worker : workers()) {
        if (plan_.worker(worker.id()).is_spare) continue;
        const auto is_reached = [&](NodeId id) { return reaches(worker, daemon(id)); };
        const auto reached = std::ranges::count_if(voters, is_reached);
        const bool has_majority = reaches_majority(worker);
        can_any_lead = can_any_lead || has_majority;
        const bool hears_all =
            std::ranges::all_of(intact_, [&](NodeId id) { return is_reached(id) || !daemon(id).setup.own().voter; });
        may_lose_majority = may_lose_majority || (!has_majority && reached > 0 && intact_.size() < plan_.nodes.size());
        if (do_all_know && has_majority && hears_all) expectation.knowing.push_back(worker.id());
    }
    if (!can_any_lead) return;

    // A process may need 2.3 s to stand again, and the last one may be slow to stop.
    const Duration lease = outcome_.lease;
    expectation.leader_within =
        plan_.expectation.leader_within + 2300ms + setup.dynamic.handover_timeout + 6 * lease + campaign;
    expectation.favourite_within = 24h;
    expectation.known_within = 60ms + lease / 2 + 8 * plan_.wires.delay + 4 * plan_.wires.jitter;
    if (!plan_.service_has_priorities && !is_slow && !may_lose_majority) {
        expectation.favourites = {worker_id};
        expectation.steady_after = expectation.leader_within + lease;
        if (setup.dynamic.preempt) {
            expectation.favourite_within = expectation.leader_within + setup.dynamic.preempt_delay + campaign;
        }
    }
    service_.knows(now_, nobody, service_election(), nobody);
    service_.expect(expectation);
    outcome_.has_judged_service = true;
}

// --- L12 ---

void World::queue_restart(const Fault& fault) {
    restarts_.push_back(&fault);
    if (restarts_.size() == 1) calendar_.plan(now_, {.what = Entry::What::roll});
}

// One voter after the other, each when the last one is ready.
void World::roll_on() {
    const Fault& fault = *restarts_.front();
    Daemon& voter = daemon(fault.a);
    if (is_rolled_down_) {
        is_rolled_down_ = false;
        end_process(voter, true);
        --voter.downs;
        boot(voter);
        last_restarted_ = voter.id();
        restarts_.pop_front();
    } else if (last_restarted_ == nobody || is_ready(daemon(last_restarted_))) {
        tell(nobody, "restart of " + std::to_string(voter.id().value));
        ++outcome_.rolled;
        is_rolled_down_ = true;
        ++voter.downs;
        fault.power ? end_process(voter, false) : take_in(voter, Command{++last_command_, CommandKind::shutdown});
        return calendar_.plan(now_ + fault.amount, {.what = Entry::What::roll});
    }
    if (!restarts_.empty()) calendar_.plan(now_ + time_between_checks, {.what = Entry::What::roll});
}

bool World::is_ready(const Daemon& voter) const {
    if (!voter.machine || voter.stands_still()) return false;
    const Status status = voter.machine->status(voter.moment(now_));
    return why_not_ready(status).empty() && std::ranges::none_of(status.workers.named, &WorkerStatus::is_awaited);
}

// A worker leads the service at the moment that the plan names, and that leadership lasts.
void World::look_at_lease_of_worker() {
    if (!plan_.keeps_lease_from || now_ < *plan_.keeps_lease_from) return;
    const bool lasts = std::ranges::any_of(invariants_.leaderships(), [&](const Leadership& one) {
        return one.election == service_election() && one.leader.node == worker_id &&
               one.since <= *plan_.keeps_lease_from && one.until == end_of_time;
    });
    if (!lasts) violate("L12", "no worker has kept the service, though at most one voter was down at a time");
}

// --- L18 ---

void World::look_at_rests() {
    if (!plan_.work_goes_on_from || now_ < *plan_.work_goes_on_from) return;
    std::map<ElectionName, TrueTime> led_until;
    for (const Leadership& one : invariants_.leaderships()) led_until[one.election] = one.until;
    for (const auto& [election, until] : led_until) {
        if (until < now_ - 2s) violate("L18", election.str() + " has had no leader for 2 s");
    }
}

}  // namespace bellwether::sim
