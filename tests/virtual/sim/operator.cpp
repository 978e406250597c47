#include "tests/virtual/sim/operator.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "protocol/peers/quorum.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

constexpr unsigned most_waits = 8;  // Of a second each.
// 24.7: whole seconds, one more, and a look at the clocks each second.
constexpr Duration timed_pause_ends_within = 2500ms;

const jobs::Record* pause_on_disk(const Daemon& node, std::size_t number) {
    for (const auto& [claim, record] : node.records.content) {
        if (record.mark.kind == jobs::MarkKind::pause && record.details.text == std::to_string(number)) return &record;
    }
    return nullptr;
}

}  // namespace

Operator::Operator(const Plan& plan, Processes::World world, PausedWork& checker)
    : plan_{plan}, world_{std::move(world)}, checker_{checker}, dice_{Random::stream(plan.options.seed, 3)} {
    if (std::ranges::count(plan.faults, FaultKind::pause_work, &Fault::kind) == 0) return;
    phase_ = dice_.once_in(2) ? Phase::pausing : Phase::resuming;
}

bool Operator::has_paused(const ElectionName& name) const {
    return std::ranges::count(pauses_, name, &Pause::name) > 0;
}

// --- Orders ---

void Operator::give(const Fault& order) {
    if (!daemon(order.a).machine) return;
    order.kind == FaultKind::pause_work ? pause(order.a, order.work, order.amount, false)
                                        : resume(order.a, {order.work, order.holds});
}

void Operator::send(Order order, Command command) {
    command.id = next_command_++;
    command.kind = order.kind;
    Daemon& at = daemon(order.node);
    orders_.emplace(command.id, std::move(order));
    world_.deliver(at, command);
}

void Operator::pause(NodeId node, const ElectionName& name, Duration hold, bool is_last) {
    const std::size_t number = pauses_.size();
    pauses_.push_back({.name = name,
                       .node = node,
                       .life = daemon(node).life,
                       .hold = hold,
                       .asked_at = world_.now,
                       .is_last = is_last});
    world_.tell(node, "pause " + std::to_string(number) + " of " + name.str());
    checker_.pause_begins(number, name, promised_end(hold));
    send({CommandKind::pause, node, {number}}, {.election = name, .hold = hold, .text = std::to_string(number)});
}

void Operator::await_stop(std::size_t number) {
    Pause& pause = pauses_[number];
    if (daemon(pause.node).life != pause.life) return;
    ++pause.waits;
    send({CommandKind::await_stop, pause.node, {number}},
         {.election = pause.name, .hold = 1s, .waited = world_.now - pause.asked_at});
}

void Operator::resume(NodeId node, const Resume& resume) {
    Order order{CommandKind::resume, node};
    for (std::size_t number = 0; number < pauses_.size(); ++number) {
        if (pauses_[number].stored_at && resume.ends_pause_of(pauses_[number].name)) order.pauses.push_back(number);
    }
    world_.tell(node, "resume of " + resume.name.str());
    checker_.resume_begins(next_command_, resume);
    send(std::move(order), {.election = resume.name, .is_set = resume.is_set});
}

// Only while the clocks of a majority of each list are right.
TrueTime Operator::promised_end(Duration hold) const {
    if (hold == Duration{}) return end_of_time;
    std::set<NodeId> wrong;
    for (const Fault& fault : plan_.faults) {
        const bool is_meanwhile = fault.end() >= world_.now && fault.at <= world_.now + hold;
        if (fault.kind == FaultKind::time_of_day && is_meanwhile) wrong.insert(fault.a);
    }
    const bool has_one_list = std::ranges::count(plan_.faults, FaultKind::new_voters, &Fault::kind) == 0;
    return wrong.size() < (has_one_list ? majority_of(plan_.voters().size()) : 1) ? world_.now + hold : world_.now;
}

void Operator::told(const Answer& answer) {
    const Order order = std::move(orders_.at(answer.id));
    orders_.erase(answer.id);
    world_.tell(order.node, (answer.done ? "order done: " : "order failed: ") + answer.text);
    if (order.kind == CommandKind::resume) {
        for (const std::size_t number : order.pauses) pauses_[number].is_resumed |= answer.done;
        return checker_.resume_is_over(answer.id);
    }
    const std::size_t number = order.pauses.front();
    Pause& pause = pauses_[number];
    if (order.kind == CommandKind::pause) {
        if (!answer.done) return;
        pause.stored_at = world_.now;
    } else if (answer.done) {
        if (pause.is_last && phase_ == Phase::pausing) phase_ = Phase::resuming;
        return checker_.has_stopped(world_.now, number);
    } else if (answer.reason == "unconfirmed") {
        return checker_.has_stopped(world_.now, number);  // No process acts beyond its deadline here.
    } else if (answer.reason == "resumed" || pause.waits == most_waits) {
        return;
    }
    world_.calendar.plan(world_.now + 100us,
                         {.what = Entry::What::order, .number = static_cast<std::uint32_t>(number)});
}

void Operator::daemon_ended(const Daemon& daemon) {
    std::erase_if(orders_, [&](const auto& order) {
        if (order.second.node == daemon.id()) checker_.resume_is_over(order.first);
        return order.second.node == daemon.id();
    });
}

// --- When it is quiet ---

bool Operator::ends_by_itself(const Pause& pause) const {
    return pause.stored_at && pause.hold > Duration{} &&
           std::ranges::count(plan_.faults, FaultKind::time_of_day, &Fault::kind) == 0;
}

bool Operator::may_have_open(const Daemon& node, std::size_t number) const {
    const auto is_under_way = [&](const auto& order) {
        return order.second.kind == CommandKind::pause && order.second.pauses.front() == number;
    };
    if (node.id() == pauses_[number].node && std::ranges::any_of(orders_, is_under_way)) return true;
    const jobs::Record* record = pause_on_disk(node, number);
    return record != nullptr ? record->is_open_pause() : node.records.writing.has_value();
}

// Of a pause that was stored, the answers and the time tell. One that failed may take effect all the same.
bool Operator::is_over(std::size_t number, const std::vector<NodeId>& intact) const {
    const Pause& pause = pauses_[number];
    if (pause.is_resumed) return true;
    if (ends_by_itself(pause)) {
        return world_.now >= std::max(*pause.stored_at + pause.hold, plan_.expectation.since) + timed_pause_ends_within;
    }
    if (pause.stored_at) return false;
    const auto has_ended_it = [&](NodeId node) {
        const jobs::Record* record = pause_on_disk(daemon(node), number);
        return record != nullptr && !record->is_open_pause() && daemon(node).is_listed();
    };
    const auto may_bring_it = [&](const Daemon& host) { return !host.is_worker() && may_have_open(host, number); };
    return std::ranges::any_of(intact, has_ended_it) || std::ranges::none_of(world_.daemons, may_bring_it);
}

// One order at a time, each on any voter.
void Operator::clean_up(const std::vector<NodeId>& intact) {
    if (intact.empty()) {
        phase_ = Phase::given_up;
        return;
    }
    std::vector<NodeId> voters = intact;
    std::erase_if(voters, [&](NodeId node) { return !daemon(node).machine || !daemon(node).is_listed(); });
    const auto will_be_answered = [&](const auto& order) { return std::ranges::count(intact, order.second.node) > 0; };
    if (voters.empty() || std::ranges::any_of(orders_, will_be_answered)) return;
    if (phase_ == Phase::pausing && !pauses_.empty()) {
        return pause(dice_.one_of(voters), pauses_[dice_.below(pauses_.size())].name, {}, true);
    }
    phase_ = Phase::done;
    for (std::size_t number = 0; number < pauses_.size(); ++number) {
        if (is_over(number, intact)) continue;
        const Pause& pause = pauses_[number];
        const auto has_it = [&](NodeId node) { return may_have_open(daemon(node), number); };
        if (!pause.stored_at && std::ranges::none_of(intact, has_it)) {
            if (phase_ == Phase::done) phase_ = Phase::given_up;
            continue;
        }
        phase_ = Phase::resuming;
        if (!ends_by_itself(pause)) return resume(dice_.one_of(voters), {pause.name, false});
    }
}

}  // namespace bellwether::sim
