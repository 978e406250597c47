#include "node/mesh/roster_of.hpp"

#include <algorithm>

namespace bellwether::node {

protocol::Roster roster_of(const Config& config) {
    protocol::Roster roster{.cluster = config.cluster,
                            .config_hash = config.safety_hash(),
                            .params = config.params,
                            .session_timeout = config.local.session_timeout,
                            .dynamic = config.unnamed_election(),
                            .elections = {{protocol::ElectionName{}, config.election}}};
    roster.elections.append_range(config.elections);
    for (const NodeConfig* node : config.all_nodes()) {
        const bool votes = node->is_voter() || std::ranges::contains(config.present_voters, node->id);
        if (!votes || node->id == protocol::worker_id) continue;
        roster.voters.push_back({.id = node->id,
                                 .name = node->name,
                                 .priority = node->priority,
                                 .host = node->workers.port == 0 ? "" : node->workers.host,
                                 .port = node->workers.port,
                                 .public_keys = node->public_keys,
                                 .metadata = node->metadata});
        for (auto& [name, table] : roster.elections) {
            if (node->priorities.contains(name)) table.priorities[node->id] = node->priority_in(name);
        }
    }
    std::ranges::sort(roster.voters, {}, &protocol::RosterVoter::id);
    return roster;
}

}  // namespace bellwether::node
