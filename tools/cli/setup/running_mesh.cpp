#include "tools/cli/setup/running_mesh.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "client/locate.hpp"
#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

namespace {

node::NodeConfig node_of(const node::Config& read, std::string name, protocol::NodeId id) {
    node::NodeConfig node{.name = std::move(name), .id = id};
    const auto same =
        std::ranges::find_if(read.nodes, [&](const node::NodeConfig& each) { return each.id == node.id; });
    if (same == read.nodes.end()) return node;
    node.heartbeat = same->heartbeat;
    node.vote = same->vote;
    return node;
}

node::PresentMesh mesh_in(const protocol::Status& status, const node::Config& read) {
    node::PresentMesh mesh{.nodes = {node_of(read, status.name, status.self)},
                           .voters = status.voter_list,
                           .wanted_voters = status.wanted_voters,
                           .established = status.established,
                           .hears_other_mesh = std::ranges::any_of(status.peers, &protocol::PeerStatus::other_mesh)};
    for (const protocol::PeerStatus& peer : status.peers) {
        mesh.nodes.push_back(node_of(read, peer.name, peer.id));
    }
    return mesh;
}

}  // namespace

std::optional<node::PresentMesh> running_mesh(const node::Config& read, const std::filesystem::path& run_dir) {
    for (const auto& directory : run_dir.empty() ? client::nodes_here() : client::nodes_below(run_dir)) {
        if (directory.parent_path().filename() != read.cluster) continue;
        const auto reply = read_status(directory, answer_timeout);
        if (!reply || reply->status.cluster != read.cluster) continue;
        if (reply->status.voter_list.empty()) continue;  // A worker that no voter has answered yet.
        return mesh_in(reply->status, read);
    }
    return std::nullopt;
}

}  // namespace bellwether::cli
