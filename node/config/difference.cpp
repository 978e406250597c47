#include "node/config/difference.hpp"

#include <algorithm>
#include <cstdlib>
#include <ranges>
#include <set>
#include <utility>

#include "node/config/key_table.hpp"

namespace bellwether::node {

namespace {

using KeyNames = std::vector<std::string>;

// Adds the keys whose values differ, each between `before` and `after`.
void compare_keys(KeyNames& found, const auto& keys, const auto& a, const auto& b, const std::string& before,
                  const std::string& after = "") {
    for (const auto& key : keys) {
        if (!key.value.is_same(a, b)) found.push_back(std::string{before}.append(key.name).append(after));
    }
}

void copy_keys(const auto& keys, AppliedBy which, const auto& from, auto& to) {
    for (const auto& key : keys) {
        if (key.applied_by == which) key.value.copy(from, to);
    }
}

std::set<protocol::ElectionName> elections_in(const auto& one, const auto& other) {
    auto names = one | std::views::keys | std::ranges::to<std::set<protocol::ElectionName>>();
    for (const auto& [name, value] : other) names.insert(name);
    return names;
}

void compare_elections(KeyNames& found, const Config& a, const Config& b) {
    compare_keys(found, election_keys(), a.election, b.election, "election.");
    for (const protocol::ElectionName& name : elections_in(a.elections, b.elections)) {
        const std::string table = "elections." + name.str();
        if (a.elections.contains(name) && b.elections.contains(name)) {
            compare_keys(found, election_keys(), a.elections.at(name), b.elections.at(name), table + ".");
        } else {
            found.push_back(table);
        }
    }
}

void compare_node(KeyNames& found, const NodeConfig& a, NodeConfig b) {
    b.public_keys = a.public_keys;  // rekeyed_nodes() reports these.
    if (!b.is_voter()) {
        b.heartbeat = a.heartbeat;
        b.vote = a.vote;
        b.workers = a.workers;
    }
    compare_keys(found, node_keys(), a, b, "node.", " of " + a.name);
    for (const protocol::ElectionName& election : elections_in(a.priorities, b.priorities)) {
        if (a.priority_in(election) == b.priority_in(election)) continue;
        found.push_back("elections." + election.str() + ".priority of " + a.name);
    }
}

void compare_nodes(KeyNames& found, const Config& running, const Config& read) {
    for (const NodeConfig& node : running.nodes) {
        if (const NodeConfig* same = read.find(node.name)) {
            compare_node(found, node, *same);
        } else {
            found.push_back("node " + node.name + " is gone");
        }
    }
    for (const NodeConfig& node : read.nodes) {
        if (running.find(node.name) == nullptr) found.push_back("node " + node.name + " is new");
    }
}

// A voter that becomes an observer may be left without endpoints in the file, and is reached at the old ones while it
// votes.
void keep_addresses(NodeConfig& next, const NodeConfig& running) {
    copy_keys(node_keys(), AppliedBy::restart, running, next);
    if (!next.has_address()) {
        next.heartbeat = running.heartbeat;
        next.vote = running.vote;
        next.workers = running.workers;
    }
}

// A daemon that was started as an observer has no votes and no ports.
NodeConfig own_after_reload(const NodeConfig& running, const NodeConfig& read, bool can_vote) {
    NodeConfig next = read.is_voter() && !can_vote ? running : read;
    next.public_keys = read.public_keys;
    if (!next.has_address()) next.workers = running.workers;
    next.heartbeat = running.heartbeat;
    next.vote = running.vote;
    keep_addresses(next, running);
    return next;
}

// An election changes as a whole or not at all.
bool needs_restart(const protocol::ElectionSettings& running, const protocol::ElectionSettings& read) {
    return std::ranges::any_of(election_keys(), [&](const auto& key) {
        return key.applied_by == AppliedBy::restart && !key.value.is_same(running, read);
    });
}

void apply_to_elections(Config& running, const Config& read) {
    for (const protocol::ElectionName& name : elections_in(running.elections, read.elections)) {
        if (needs_restart(running.settings_of(name), read.settings_of(name))) continue;
        running.elections.erase(name);
        if (read.elections.contains(name)) running.elections.emplace(name, read.elections.at(name));
    }
    if (!needs_restart(running.election, read.election)) running.election = read.election;
}

}  // namespace

std::vector<std::string> differences(const Config& running, const Config& read) {
    KeyNames found;
    for (const MeshTable& table : mesh_tables()) {
        compare_keys(found, table.keys, running, read, table.name.empty() ? "" : std::string{table.name} + ".");
    }
    compare_elections(found, running, read);
    compare_nodes(found, running, read);
    return found;
}

Config after_reload(Config running, const Config& read, const StartedNode& self) {
    std::vector<NodeConfig> nodes = read.nodes;
    for (NodeConfig& node : nodes) {
        const NodeConfig* before = running.find(node.name);
        if (before == nullptr || before->id != node.id) continue;
        if (node.name == self.name) {
            node = own_after_reload(*before, node, self.can_vote);
        } else {
            keep_addresses(node, *before);
        }
    }
    running.nodes = std::move(nodes);
    apply_to_elections(running, read);
    for (const MeshTable& table : mesh_tables()) copy_keys(table.keys, AppliedBy::reload, read, running);
    // Workers wait for the restart that changes the mode. So a node of `--dev` never serves any.
    if (running.security.mode != SecurityMode::enforce) running.workers.reset();
    return running;
}

std::vector<std::string> rekeyed_nodes(const Config& running, const Config& read) {
    std::vector<std::string> names;
    for (const NodeConfig& node : running.nodes) {
        const NodeConfig* same = read.find(node.name);
        if (same != nullptr && node.public_keys != same->public_keys) names.push_back(node.name);
    }
    return names;
}

bool can_talk(SecurityMode one, SecurityMode other) {
    return std::abs(static_cast<int>(one) - static_cast<int>(other)) <= 1;
}

}  // namespace bellwether::node
