// The last phase of a run with locks: they must make progress. It begins when all other goals have been judged, because
// a lasting drain, stop, restart or removal would upset those. The faults that have stayed end, and so does all other
// work. An operator then takes one such step and never takes it back. That step must end (L19), and each other host
// must get its turns (L20). A run with circles has no such step, and its circles must end (L21).
#include <algorithm>
#include <string>
#include <vector>

#include "tests/virtual/sim/world.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

constexpr std::uint64_t stream_of_step = 702;
constexpr Duration turns_before_step = 3s;
constexpr Duration turns_after_step = 3s;
constexpr Duration time_between_drains = 200ms;  // As `bellwether drain` asks again.

}  // namespace

bool World::begins_last_phase() {
    if (!plan_.has_lock_takers || last_phase_.stage != LastPhase::Stage::ahead) return false;
    tell(nobody, "all faults stop, and only the locks go on");
    last_phase_ = {.stage = LastPhase::Stage::settles, .since = now_};
    if (!is_quiet_) begin_quiet();
    for (const Fault& fault : plan_.faults) end(fault);
    processes_.retire_all();
    for (Daemon& node : nodes()) {
        // Campaigns fail where a write outlasts their timeout, and the cool-downs would cost a host its turn.
        node.disk.latency = std::min<Duration>(node.disk.latency, 2ms);
        outcome_.lease = std::max({outcome_.lease, node.setup.params.lease, node.disk.content.largest_promise});
    }
    return true;
}

bool World::is_in_last_phase() const {
    return last_phase_.stage != LastPhase::Stage::ahead && last_phase_.stage != LastPhase::Stage::over;
}

void World::look_at_locks() {
    using enum LastPhase::Stage;
    const Duration lasts = now_ - last_phase_.since;
    const auto go_to = [&](LastPhase::Stage stage) {
        last_phase_.stage = stage;
        last_phase_.since = now_;
    };
    // A deadlock lasts for ever, so the limit is generous. It begins anew with each thread of a crowd that ends,
    // because each of their turns can take a part of a lease.
    const bool is_overdue = std::min(lasts, now_ - takers_.last_end_in_crowd()) > 60s + 20 * outcome_.lease;
    if (last_phase_.stage == settles) {
        if (!restarts_.empty()) return go_to(settles);
        // A quarantine, a cool-down, and what the operator has asked for last.
        if (lasts >= 6 * outcome_.lease + 2s) go_to(expect_turns() ? takes_turns : over);
    } else if (plan_.options.has_circles) {
        const Duration time_for_circle = 8s + 2 * outcome_.lease;
        if (lasts > time_for_circle) deadlocks_.expect_no_circle_since(now_ - time_for_circle);
        if (lasts < time_for_circle + 30s) return;
        outcome_.has_judged_locks = deadlocks_.broken() > 0;
        go_to(over);
    } else if (last_phase_.stage == takes_turns && lasts >= turns_before_step) {
        go_to(waits_for_step);
        take_lasting_step();
    } else if (last_phase_.stage == waits_for_step) {
        if (has_lasting_step_ended()) return go_to(takes_last_turns);
        if (is_overdue) violate("L19", last_phase_.words + " does not end");
    } else if (last_phase_.stage == takes_last_turns && lasts >= turns_after_step) {
        const std::string wait =
            takers_.is_crowd_at_work() ? "a crowd of threads is not done" : turns_.waiting_since(last_phase_.since);
        if (wait.empty()) go_to(over);
        outcome_.has_judged_locks = wait.empty();
        if (is_overdue && !wait.empty()) violate("L20", wait + ", long after " + last_phase_.words);
    }
}

// The voters that may lead, if the mesh has one list whose voters all vote; else none.
std::vector<NodeId> World::able_voters() {
    const std::vector<NodeId> list = daemons_.front().setup.voters();
    std::vector<NodeId> able;
    for (const Daemon& node : nodes()) {
        if (node.setup.voters() != list) return {};
        if (!node.setup.own().voter) continue;
        if (!node.machine || node.voters != list || !node.machine->status(node.moment(now_)).votes) return {};
        if (node.setup.own().priority > Priority{}) able.push_back(node.id());
    }
    return able;
}

bool World::expect_turns() {
    std::vector<NodeId> able = able_voters();
    if (able.empty() || plan_.has_random_advice || !plan_.clocks_in_bounds) return false;
    for (const Daemon& worker : workers()) {
        if (worker.machine && worker.voters == daemons_.front().setup.voters()) able.push_back(worker.id());
    }
    if (plan_.options.has_circles) return true;
    Turns::Goal goal{.longest_turn = 1s};
    for (const NodeId host : takers_.hosts()) {
        if (std::ranges::count(able, host) > 0) goal.hosts.insert(host);
    }
    if (goal.hosts.empty()) return false;
    goal.most_turns = 2 * goal.hosts.size();
    last_phase_.hosts.assign(goal.hosts.begin(), goal.hosts.end());
    turns_.expect(now_, std::move(goal));
    return true;
}

void World::take_lasting_step() {
    using enum LastPhase::Step;
    Random dice = Random::stream(plan_.options.seed, stream_of_step);
    const NodeId host = last_phase_.host = dice.one_of(last_phase_.hosts);
    const std::vector<NodeId> voters = daemons_.front().setup.voters();
    std::vector<LastPhase::Step> possible;
    if (plan_.is_worker(host)) {
        possible = {drain, stop, restart};
    } else if (able_voters().size() > 1) {  // Another voter can take over what hosts lead themselves.
        possible = {drain, removal};
        if (voters.size() > 2) possible.insert(possible.end(), {stop, restart});
    }
    last_phase_.step = possible.empty() ? none : dice.one_of(possible);

    const auto is_other_worker = [&](NodeId each) { return plan_.is_worker(each) && each != host; };
    const auto crowded = std::ranges::find_if(last_phase_.hosts, is_other_worker);
    if (crowded != last_phase_.hosts.end() && dice.once_in(8)) takers_.add_crowd(*crowded);

    last_phase_.first_command = last_command_ + 1;
    const std::string number = std::to_string(host.value);
    switch (last_phase_.step) {
        case none: last_phase_.words = "the end of the faults"; return;
        case drain: last_phase_.words = "the drain of " + number; break;
        case stop:
        case restart: {
            const StopKind kind = last_phase_.step == stop ? StopKind::signal : StopKind::restart;
            last_phase_.words = (kind == StopKind::signal ? "the stop of " : "the restart of ") + number;
            take_in(daemon(host), Command{.id = ++last_command_, .kind = CommandKind::shutdown, .stop = kind});
            break;
        }
        case removal: {
            last_phase_.words = "the removal of " + number;
            Fault edit{.kind = FaultKind::new_voters};
            for (const NodeId voter : voters) edit.mask |= voter == host ? 0U : 1U << voter.value;
            for (const Daemon& node : nodes()) {
                edit.a = node.id();
                touch_voters(edit);
            }
            break;
        }
    }
    tell(nobody, last_phase_.words + " begins");
    turns_.excuse(host);
}

bool World::has_lasting_step_ended() {
    Daemon& host = daemon(last_phase_.host);
    switch (last_phase_.step) {
        case LastPhase::Step::none: return true;
        case LastPhase::Step::stop:
        case LastPhase::Step::restart: return !host.machine;
        case LastPhase::Step::removal: return !able_voters().empty();
        case LastPhase::Step::drain: break;
    }
    if (!last_phase_.is_drained && now_ >= last_phase_.next_drain_at) {
        last_phase_.next_drain_at = now_ + time_between_drains;
        take_in(host, Command{.id = ++last_command_, .kind = CommandKind::drain, .hold = 24h});
    }
    return last_phase_.is_drained;
}

}  // namespace bellwether::sim
