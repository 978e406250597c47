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

// An operator has renamed or copied its folder, as `shop` to `shop.old`. Up to 0.14.0 a state did not name its cluster.
bool is_set_aside(const KnownIds& known, const std::string& folder, const Config& config) {
    return known.cluster.empty() ? folder.find(config.cluster) != std::string::npos : known.cluster != folder;
}

// Whether this node has run there, in a mesh with most of these voters at these addresses.
bool has_run_in(const std::filesystem::path& cluster, const Config& config, const NodeConfig& self) try {
    const KnownIds known = KnownIds::read(cluster / self.name);
    const auto is_known = [&](const NodeConfig* voter) {
        return std::ranges::any_of(known.nodes, [&](const NodeConfig& node) {
            return node.id == voter->id && node.name == voter->name && node.vote == voter->vote;
        });
    };
    const auto voters = config.voters();
    return known.own == self.id && !is_set_aside(known, cluster.filename(), config) &&
           2 * std::ranges::count_if(voters, is_known) > std::ssize(voters);
} catch (const ReadError& failure) {
    if (is_failure_of_host(failure.error())) throw;
    return false;  // It belongs to another user, or is no state.
}

}  // namespace

std::optional<std::string> objection_to_new_cluster(const std::filesystem::path& base, const Config& config,
                                                    const NodeConfig& self) {
    const std::filesystem::path own = base / config.cluster;
    std::error_code ignored;
    if (!self.is_voter() || std::filesystem::exists(own, ignored)) return std::nullopt;
    for (const std::filesystem::path& other : std::filesystem::directory_iterator{base, ignored}) {
        if (!has_run_in(other, config, self)) continue;
        return self.name + " has run in the cluster " + quote(other.filename().string()) + ", but the file says " +
               quote(config.cluster) +
               ", which would begin a new mesh without the tokens, the records of jobs and the pauses. If the name is "
               "a "
               "mistake, restore it. To rename the mesh, stop its work and all its daemons, and run `mv " +
               path_as_argument(other) + ' ' + path_as_argument(own) + "` on each voter: see " +
               protocol::manual::renaming + ". To give that state up, move it out of " + base.string();
    }
    return std::nullopt;
}

}  // namespace bellwether::node
