#include "node/config/other_cluster.hpp"

#include <algorithm>
#include <iterator>
#include <system_error>

#include "node/config/known_ids.hpp"
#include "node/config/values.hpp"
#include "node/os/path_as_argument.hpp"
#include "node/os/read_error.hpp"
#include "protocol/base/advice.hpp"

namespace bellwether::node {

namespace {

// The cluster under which this node has run there, in a mesh with most of these voters at these addresses; else "".
std::string cluster_of_state(const std::filesystem::path& folder, const Config& config, const NodeConfig& self) try {
    const KnownIds known = KnownIds::read(folder / self.name);
    const auto is_known = [&](const NodeConfig* voter) {
        return std::ranges::any_of(known.nodes, [&](const NodeConfig& node) {
            return node.id == voter->id && node.name == voter->name && node.vote == voter->vote;
        });
    };
    const auto voters = config.voters();
    if (known.own != self.id || 2 * std::ranges::count_if(voters, is_known) <= std::ssize(voters)) return "";
    if (!known.cluster.empty()) return known.cluster;
    // Up to 0.14.0 a state did not name its cluster, and `shop.old` is most likely a state of `shop`.
    const std::string name = folder.filename();
    return !name.contains(config.cluster) ? name : config.cluster;
} catch (const ReadError& failure) {
    if (is_failure_of_host(failure.error())) throw;
    return "";  // It belongs to another user, or is no state.
}

std::string refusal(const std::filesystem::path& other, const Config& config, const NodeConfig& self) {
    const std::filesystem::path base = other.parent_path();
    const std::string move = "mv -T " + path_as_argument(other) + ' ' + path_as_argument(base / config.cluster);
    return self.name + " has run in the cluster " + quote(other.filename().string()) + ", but the file says " +
           quote(config.cluster) +
           ", which would begin a new mesh without the tokens, the records of jobs and the pauses. If the name is a "
           "mistake, restore it. If that state is out of date or given up, move it out of " +
           base.string() + ". To rename the mesh, stop its work and all its daemons, and run `" + move +
           "` on each voter: see " + protocol::manual::renaming;
}

}  // namespace

std::optional<std::string> objection_to_new_cluster(const std::filesystem::path& base, const Config& config,
                                                    const NodeConfig& self) {
    using Folders = std::filesystem::directory_iterator;
    std::error_code ignored;
    if (!self.is_voter() || Folders{base / config.cluster, ignored} != Folders{}) return std::nullopt;
    std::optional<std::string> objection;
    for (const std::filesystem::path& folder : Folders{base, ignored}) {
        const std::string cluster = cluster_of_state(folder, config, self);
        // An operator has set a state aside if its folder has another name than its cluster.
        if (cluster == config.cluster) return std::nullopt;
        if (cluster == folder.filename()) objection = refusal(folder, config, self);
    }
    return objection;
}

}  // namespace bellwether::node
