#include "node/config/next_voters.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "protocol/base/advice.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/peers/quorum.hpp"

namespace bellwether::node {

namespace {

using protocol::NodeId;

const NodeConfig* find(const std::vector<NodeConfig>& nodes, NodeId id) {
    const auto found = std::ranges::find_if(nodes, [&](const NodeConfig& node) { return node.id == id; });
    return found == nodes.end() ? nullptr : &*found;
}

// The present voters have to agree on each step, so a majority of them must go on to find each other.
std::optional<std::string> lost_majority(const Config& read, const PresentMesh& present) {
    std::vector<std::string> missing;
    for (const NodeId voter : present.voters) {
        const NodeConfig* node = find(read.nodes, voter);
        if (node != nullptr && node->has_address()) continue;
        const NodeConfig* known = find(present.nodes, voter);
        missing.push_back(known == nullptr ? "node " + std::to_string(voter.value) : known->name);
    }
    const std::size_t voters = present.voters.size();
    if (voters - missing.size() >= protocol::majority_of(voters)) return std::nullopt;
    return "the file drops too many voters, and a change needs a majority of the present ones. If that is not meant, "
           "restore the file; otherwise "
           "keep " +
           protocol::joined_in_full(missing) +
           " in the file, with their endpoints and role = \"observer\", until the change is done. If they will "
           "never run again, see " +
           protocol::manual::lost_majority;
}

// Such a file asks for nothing that the running one does not ask for.
bool wants_same_voters(const Config& read, const PresentMesh& present) {
    std::vector<NodeId> ids;
    for (const NodeConfig* voter : read.voters()) ids.push_back(voter->id);
    return present.established == read.established && std::ranges::is_permutation(ids, present.wanted_voters);
}

// Without any old voter, so many could elect a leader of their own.
std::optional<std::string> new_majority(const Config& read, const PresentMesh& present) {
    std::vector<std::string> added;
    const auto voters = read.voters();
    for (const NodeConfig* voter : voters) {
        const bool is_known = std::ranges::contains(present.voters, voter->id);
        if (!is_known) added.push_back(voter->name);
    }
    if (read.established || added.size() < protocol::majority_of(voters.size())) return std::nullopt;
    if (wants_same_voters(read, present)) return std::nullopt;
    const std::string danger = "a majority of the voters would be new (" + protocol::joined_in_full(added) + "): ";
    // With `established`, this node would stop standing aside (14.15), and both meshes would lead.
    if (present.hears_other_mesh) {
        return danger + "there are two meshes of this name, so restore the file, and first join them as " +
               protocol::manual::two_meshes + " says";
    }
    return danger +
           "if that is meant, write established = true at the top of the file, so that they do not take their start "
           "for the first "
           "one of the mesh";
}

// Votes for that node and votes for a worker would look the same.
std::optional<std::string> voter_with_id_of_workers(const Config& read, const PresentMesh& present) {
    if (!read.workers || !std::ranges::contains(present.voters, protocol::worker_id)) return std::nullopt;
    return "the node with the id 65535 still votes, and workers need this id: add [workers] when `bellwether status` "
           "shows that it votes no more";
}

bool has_moved(const NodeConfig& known, const NodeConfig& node) {
    return known.heartbeat != node.heartbeat || known.vote != node.vote;
}

bool has_other_keys(const NodeConfig& known, const NodeConfig& node) {
    return !known.public_keys.empty() && !node.public_keys.empty() &&
           std::ranges::find_first_of(node.public_keys, known.public_keys) == node.public_keys.end();
}

// One voter that keeps only its name is like a replaced disk. Several may have left a majority behind that still runs.
std::optional<std::string> replaced_hosts(const Config& read, const std::vector<NodeConfig>& earlier) {
    std::vector<std::string> names;
    for (const NodeConfig* voter : read.voters()) {
        const NodeConfig* known = find(earlier, voter->id);
        if (known != nullptr && known->has_address() && has_moved(*known, *voter) && has_other_keys(*known, *voter)) {
            names.push_back(voter->name);
        }
    }
    if (names.size() < 2) return std::nullopt;
    return protocol::joined_in_full(names) +
           " have both other endpoints and other keys: other hosts need ids of their own, and hosts that only move "
           "keep their keys until they have moved";
}

}  // namespace

// A late message of the node that is gone would count as one of the new host.
std::optional<std::string> reused_id(const Config& read, const std::vector<NodeConfig>& earlier) {
    for (const NodeConfig& node : read.nodes) {
        const NodeConfig* known = find(earlier, node.id);
        if (known == nullptr || known->name == node.name || !has_moved(*known, node)) continue;
        std::uint16_t last = 0;
        for (const auto* nodes : {&read.nodes, &earlier}) {
            for (const NodeConfig& each : *nodes) last = std::max(last, each.id.value);
        }
        return node.name + " has the id " + std::to_string(node.id.value) + ", which is that of " + known->name +
               ": another host needs an id of its own, such as " + std::to_string(last + 1);
    }
    return replaced_hosts(read, earlier);
}

std::vector<std::string> dangers_of(const Config& read, const PresentMesh& present) {
    if (read.is_for_workers)
        return {"is the file of the workers: a node needs the file of the mesh, with [[node]] tables"};
    std::vector<std::string> dangers;
    for (auto& danger : {lost_majority(read, present), reused_id(read, present.nodes), new_majority(read, present),
                         voter_with_id_of_workers(read, present)}) {
        if (danger) dangers.push_back(*danger);
    }
    return dangers;
}

std::optional<std::string> warning_of_two_meshes(const Config& read, const PresentMesh& present) {
    if (!present.hears_other_mesh) return std::nullopt;
    return std::string{"there are two meshes of this name, and no file joins them"} +
           (wants_same_voters(read, present) ? "" : "; with this one, both may lead") + ": see " +
           protocol::manual::two_meshes;
}

}  // namespace bellwether::node
