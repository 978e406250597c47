#include "node/reload/restart_order.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/config/difference.hpp"

namespace bellwether::node {

namespace {

bool moves(const NodeConfig& running, const NodeConfig& read) {
    return read.is_voter() && (running.heartbeat != read.heartbeat || running.vote != read.vote);
}

// No other daemon needs these.
bool has_other_start(const NodeConfig& running, const NodeConfig& read) {
    return running.role != read.role || moves(running, read) || running.bind != read.bind || running.http != read.http;
}

// The nodes whose daemons need a restart, if not all do.
std::vector<std::string> some_nodes(const Config& running, const Config& read) {
    Config with_same_nodes = running;
    with_same_nodes.nodes = read.nodes;
    std::vector<std::string> names;
    if (!differences(with_same_nodes, read).empty()) return names;
    for (const NodeConfig& node : read.nodes) {
        const NodeConfig* same = running.find(node.name);
        if (same != nullptr && has_other_start(*same, node)) names.push_back(node.name);
    }
    return names;
}

}  // namespace

std::vector<std::string> restart_order(const protocol::Status& status) {
    std::vector<std::pair<std::ptrdiff_t, std::string>> nodes;
    const auto add = [&](protocol::NodeId id, const std::string& name) {
        nodes.emplace_back(std::count_if(status.elections.begin(), status.elections.end(),
                                         [&](const auto& election) { return election.leader == id; }),
                           name);
    };
    add(status.self, status.name);
    for (const protocol::PeerStatus& peer : status.peers) add(peer.id, peer.name);
    std::sort(nodes.begin(), nodes.end());
    std::vector<std::string> names;
    names.reserve(nodes.size());
    for (auto& [led, name] : nodes) names.push_back(std::move(name));
    return names;
}

std::string how_to_restart(const Config& running, const Config& read, std::vector<std::string> order) {
    if (running.cluster != read.cluster) return "stop all daemons, then start them: the cluster has another name";
    if (std::vector<std::string> some = some_nodes(running, read); !some.empty()) {
        const auto place = [&](const std::string& name) { return std::find(order.begin(), order.end(), name); };
        std::stable_sort(some.begin(), some.end(), [&](const auto& a, const auto& b) { return place(a) < place(b); });
        order = std::move(some);
    }
    const bool one_moves = std::any_of(read.nodes.begin(), read.nodes.end(), [&](const NodeConfig& node) {
        const NodeConfig* same = running.find(node.name);
        return same != nullptr && moves(*same, node);
    });
    const std::string when = one_moves ? "when all hosts have reloaded this file, " : "";
    if (order.size() == 1) return fmt::format("{}restart the daemon of {}", when, order.front());
    return fmt::format("{}restart the daemons one after the other: {}", when, fmt::join(order, ", "));
}

}  // namespace bellwether::node
