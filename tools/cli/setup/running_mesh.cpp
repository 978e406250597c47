#include "tools/cli/setup/running_mesh.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "client/locate.hpp"
#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

namespace {

node::NodeConfig node_of(const node::Config& read, std::string name, std::uint64_t id) {
    node::NodeConfig node{.name = std::move(name), .id = {static_cast<std::uint16_t>(id)}};
    const auto same = std::find_if(read.nodes.begin(), read.nodes.end(),
                                   [&](const node::NodeConfig& each) { return each.id == node.id; });
    if (same == read.nodes.end()) return node;
    node.heartbeat = same->heartbeat;
    node.vote = same->vote;
    return node;
}

node::PresentMesh mesh_in(const Json& status, const node::Config& read) {
    node::PresentMesh mesh{.nodes = {node_of(read, text_of(status, "node"), number_of(status, "node_id"))},
                           .voters = {}};
    for (const Json& peer : list_of(status, "peers")) {
        mesh.nodes.push_back(node_of(read, text_of(peer, "name"), number_of(peer, "id")));
    }
    for (const Json& id : list_of(status, "voter_list_ids")) {
        if (id.is_number_unsigned()) mesh.voters.push_back({id.get<std::uint16_t>()});
    }
    return mesh;
}

}  // namespace

std::optional<node::PresentMesh> running_mesh(const node::Config& read, const std::filesystem::path& run_dir) {
    for (const auto& directory : run_dir.empty() ? client::nodes_here() : client::nodes_below(run_dir)) {
        if (directory.parent_path().filename() != read.cluster) continue;
        const auto answer = ask_status(directory, answer_timeout);
        const auto* status = std::get_if<Json>(&answer);
        if (status == nullptr || text_of(*status, "cluster") != read.cluster) continue;
        node::PresentMesh mesh = mesh_in(*status, read);
        if (!mesh.voters.empty()) return mesh;  // Older versions do not tell them.
    }
    return std::nullopt;
}

}  // namespace bellwether::cli
