// A virtual mesh whose voters change, for the tests of docs/internals/protocol.md, "Changing the voters".
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "protocol/peers/voter_steps.hpp"
#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::tests {

// Gives these hosts a file with these voters, and reloads it. All other nodes of the file become observers.
inline void name_voters(Cluster& mesh, const std::vector<Id>& hosts, const std::vector<Id>& voters) {
    for (const Id host : hosts) {
        mesh.change(host, [&](protocol::Setup& setup) {
            for (protocol::Member& member : setup.members) {
                member.voter = std::ranges::count(voters, member.id.value) > 0;
                member.speaks = member.id != protocol::worker_id;
            }
        });
    }
}

// The node has just won the election whose leader changes the voters.
[[nodiscard]] inline Condition has_won_change(Id node) {
    return {std::to_string(node) + " leads the change", [node](const Cluster& mesh) {
                return !mesh.leaderships().empty() &&
                       mesh.leaderships().back().election == protocol::voters_election() &&
                       mesh.leaderships().back().leader == mesh.instance(node);
            }};
}

// Reloads `maker` and `others` in such an order that `maker` is the first to see a majority for the new voters. Returns
// when it leads the change.
inline void begin_change(Cluster& mesh, Id maker, const std::vector<Id>& others, const std::vector<Id>& voters) {
    const auto rest = others.begin() + static_cast<std::ptrdiff_t>(mesh.status(maker).quorum) - 1;
    name_voters(mesh, {others.begin(), rest}, voters);
    mesh.elapse(2 * mesh.host(maker).setup.params.heartbeat);
    name_voters(mesh, {maker}, voters);
    mesh.elapse_until(has_won_change(maker));
    name_voters(mesh, {rest, others.end()}, voters);
}

// Starts a node that is down with an empty disk, and a file with these voters.
inline void install_voter(Cluster& mesh, Id node, const std::vector<Id>& voters) {
    name_voters(mesh, {node}, voters);
    mesh.wipe(node);
    mesh.start(node);
}

// The node has stored the list of these voters, and that list is no longer just made.
[[nodiscard]] inline Condition has_voters(Id node, const std::vector<Id>& voters) {
    std::vector<protocol::NodeId> list;
    list.reserve(voters.size());
    for (const Id voter : voters) list.push_back({voter});
    return {std::to_string(node) + " has the new voters", [node, list](const Cluster& mesh) {
                const protocol::Membership& stored = mesh.disk(node).membership;
                return stored.lists.front() == list && stored.phase == protocol::known_to_majority;
            }};
}

[[nodiscard]] inline Condition has_list_number(Id node, std::uint64_t number) {
    return {std::to_string(node) + " has stored list " + std::to_string(number),
            [node, number](const Cluster& mesh) { return mesh.disk(node).membership.generation == number; }};
}

}  // namespace bellwether::tests
