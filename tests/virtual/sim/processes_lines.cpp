// The processes of the set of shards. A line is what `run --shards` or a package makes of it on one host: a session
// for each shard, which stands again whenever it has ended.
#include <algorithm>

#include "protocol/base/shards.hpp"
#include "tests/virtual/sim/processes.hpp"

namespace bellwether::sim {

using namespace protocol;

const ElectionName& Processes::set() {
    static const ElectionName name = *ElectionName::parse("orders");
    return name;
}

bool Processes::is_of_set(const ElectionName& election) {
    const auto shard = split_shard_name(election);
    return election == set() || (shard && shard->set == set().view());
}

void Processes::start_line(NodeId node, std::uint16_t count) {
    std::vector<std::size_t>& line = lines_[node].emplace_back();
    for (std::uint16_t shard = 0; shard < std::max<std::uint16_t>(count, 1); ++shard) {
        line.push_back(processes_.size());
        add({.node = node,
             .election = count == 0 ? set() : shard_name(set(), shard),
             .starts_after = shard * 100us,
             .fate_within = fate_of_lines_within_,
             .shards = count});
    }
}

void Processes::stop_lines(NodeId node, std::size_t kept, bool kills) {
    constexpr std::uint8_t by_sigterm = 143;
    for (auto& lines = lines_[node]; lines.size() > kept; lines.pop_front()) {
        for (const std::size_t index : lines.front()) {
            Process& process = processes_[index];
            process.is_retired = true;
            if (process.is_over || !process.is_alive || process.has_left) continue;
            kills || process.hangs ? die(process) : resign(process, by_sigterm);
        }
    }
}

std::optional<std::uint16_t> Processes::count_on(NodeId node) const {
    const auto lines = lines_.find(node);
    if (lines == lines_.end() || lines->second.empty()) return std::nullopt;
    return processes_[lines->second.back().front()].plan.shards;
}

bool Processes::has_stubborn_shard(NodeId node) const {
    return std::ranges::any_of(processes_, [&](const Process& process) {
        if (process.plan.node != node || !process.plan.shards || process.token == Token{}) return false;
        return !process.stops_after || *process.stops_after > daemon_of(process).setup.dynamic.handover_timeout;
    });
}

void Processes::poison(NodeId node, std::uint16_t shard, bool begins) {
    const std::pair place{node, shard_name(set(), shard)};
    if (!begins) {
        poisoned_.erase(poisoned_.find(place));
        return;
    }
    poisoned_.insert(place);
    for (Process& process : processes_) {
        if (process.token != Token{}) fail_soon_if_poisoned(process);
    }
}

bool Processes::is_poisoned(const Process& process) const {
    return poisoned_.contains({process.plan.node, process.plan.election});
}

void Processes::fail_soon_if_poisoned(Process& process) {
    if (is_poisoned(process) || broken_.contains(process.plan.node))
        plan(process, process.dice.between(1ms, 100ms), Kind::fail);
}

// It stands again. If only this shard fails there, it lets the other hosts go first.
void Processes::fail(Process& process) {
    if (process.token == Token{} || process.is_over || !process.is_alive || process.hangs) return;
    process.stands_back = !broken_.contains(process.plan.node);
    world_.shard_failed();
    resign(process, 1);
}

void Processes::add_words_of_line(const Process& process, SessionJoin& join) {
    if (process.stands_back) join.priority = Priority{1};
    join.is_service = true;
    join.shards = *process.plan.shards;
    join.stands_back = process.stands_back;
}

SessionAlive Processes::sign_of_life(Process& process) const {
    if (!process.stands_back || is_poisoned(process)) return {};
    process.stands_back = false;
    return {.priority = Priority{max_priority}};
}

}  // namespace bellwether::sim
