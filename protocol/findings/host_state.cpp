#include "protocol/findings/host_state.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "protocol/base/wording.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

std::vector<std::string> leading_workers(const Status& status) {
    constexpr std::size_t most_with_their_work = 3;
    std::vector<std::string> names;
    std::vector<std::string> parts;
    for (const WorkerStatus& worker : status.workers.named) {
        std::vector<ElectionName> led = worker.leads;  // The table of sets has the shards.
        std::erase_if(led, [&](const ElectionName& name) { return status.set_of(name) != nullptr; });
        if (led.empty()) continue;
        names.push_back(worker.name);
        parts.push_back(worker.name + " leads " + status.label_of(led));
    }
    std::ranges::sort(names);
    std::ranges::sort(parts);
    return names.size() <= most_with_their_work ? parts : std::vector{joined(names) + " lead"};
}

}  // namespace

PeerStatus as_peer(const Status& status) {
    return {.id = status.self,
            .name = status.name,
            .voter = status.voter,
            .priority = status.priority,
            .votes = status.votes,
            .leaving = status.is_told_to_stop(),
            .draining = status.draining,
            .unfit = status.condition.health != Health::passes,
            .version = status.version};
}

bool is_present(const PeerStatus& node, const Status& status) {
    return node.id == status.self || (status.hears(node) && !node.is_silent);
}

Remark state_of(const PeerStatus& node, const Status& status, const std::vector<std::string>& wanted_voters) {
    if (node.other_mesh) return {"other mesh", Tone::bad};
    if (node.rival_list) return {"rival", Tone::bad};
    if (node.is_too_old()) return {"too old", Tone::bad};
    if (std::ranges::contains(status.waking_waits_for, node.id)) return {not_known_yet};
    if (!is_present(node, status))
        return {node.incarnation == Incarnation{} ? "never heard" : node.is_stopping() ? "left" : "silent", Tone::bad};
    if (node.is_stopping()) return {"leaves", Tone::risk};
    if (node.draining) return {elections_led_by(node.id, status).empty() ? "drained" : "draining", Tone::risk};
    if (node.unfit) return {"fails check", Tone::risk};
    if (node.voter && !node.votes) return {"starts", Tone::risk};
    if (node.voter || (status.is_worker && node.id == status.self)) return {"up"};
    return std::ranges::contains(wanted_voters, node.name) ? Remark{"joins", Tone::risk} : Remark{"observes"};
}

Remark hearing_of(const PeerStatus& node, const Status& status) {
    if (status.is_waking()) return {not_known_yet};
    std::vector<PeerStatus> others = status.peers;
    others.push_back(as_peer(status));
    std::erase_if(others, [&](const PeerStatus& other) { return !other.voter || other.id == node.id; });
    std::vector<std::string> missed;
    bool is_alone = true;
    for (const PeerStatus& other : others) {
        const bool hears = node.id == status.self ? is_present(other, status) : node.acknowledges(other.id);
        // For a lease, the other hosts still say that they hear a host that has died.
        if (!hears || other.is_silent) missed.push_back((hears ? "perhaps " : "") + other.name);
        is_alone = is_alone && !hears;
    }
    if (is_alone) return {"no other voter", missed.empty() ? Tone::plain : Tone::bad};
    return missed.empty() ? Remark{"all others"} : Remark{"all but " + joined_in_full(missed), Tone::risk};
}

std::vector<ElectionName> elections_led_by(NodeId node, const Status& status) {
    std::vector<ElectionName> led;
    for (const ElectionStatus& election : status.elections) {
        if (election.leader == node) led.push_back(election.name);
    }
    return led;
}

std::string work_led_by(NodeId node, const Status& status) {
    std::vector<ElectionName> led = elections_led_by(node, status);
    // In "4 shards of orders and mail", both would seem to be sets.
    std::ranges::stable_partition(led, [&](const auto& name) { return status.set_of(name) == nullptr; });
    return status.label_of(led);
}

std::string worker_line(const Status& status) {
    if (!involves_workers(status) || status.is_waking()) return "";
    std::vector<std::string> parts = leading_workers(status);
    for (const auto& [voter, names] : missed_voters(status)) {
        parts.push_back(joined(names) + (names.size() == 1 ? " misses " : " miss ") + status.name_of(voter));
    }
    if (const auto names = awaited_workers(status); !names.empty())
        parts.push_back(status.name + " waits for " + joined(names));
    std::string line = status.workers.limit > 0
                           ? amount(status.workers.count, "worker") + " (at most " + text(status.workers.limit) + ")"
                       : status.is_worker
                           ? status.name + " is a worker (`bellwether workers` on a voter lists all workers)"
                           : status.name + " serves no workers, so it does not know their number";
    for (const std::string& part : parts) line += (&part == &parts.front() ? ": " : "; ") + part;
    return line;
}

std::string state_of_obstacle(std::string_view fault, const std::string& work) {
    const std::map<std::string_view, std::string> states{{"no_majority", "without a majority"},
                                                         {"drained", "drained"},
                                                         {"unfit", "unfit"},
                                                         {"check_fails", "failing the check of " + work},
                                                         {"work_fails", "failing at " + work},
                                                         {"wrong_clock", "with a wrong clock"},
                                                         {"crashes", "crashing"},
                                                         {"old_key", "with the old key"},
                                                         {"trouble", "reporting " + work}};
    const auto state = states.find(fault);
    return state == states.end() ? "" : state->second;
}

Remark state_of_worker(const std::string& name, const Status& status) {
    std::string states;
    const auto add = [&](const std::string& state) { states += (states.empty() || state.empty() ? "" : ", ") + state; };
    bool leads = false;
    for (const WorkerStatus& worker : status.workers.named) {
        if (worker.name != name) continue;
        leads = !worker.leads.empty();
        if (worker.silent_for > Duration{}) add("silent");
        if (!worker.misses.empty()) add("misses " + joined(status.names_of(worker.misses)));
    }
    for (const WorkerObstacle& obstacle : status.workers.obstacles) {
        if (std::ranges::binary_search(obstacle.workers, name))
            add(leads && obstacle.fault == WorkerFault::drained
                    ? "draining"
                    : state_of_obstacle(to_string(obstacle.fault), obstacle.work));
    }
    return states.empty() ? Remark{"ok"} : Remark{states, Tone::risk};
}

}  // namespace bellwether::protocol
