#include "node/http/leader_metadata.hpp"

#include <cstddef>
#include <ranges>
#include <utility>

#include "protocol/status/workers.hpp"

namespace bellwether::node {

void LeaderMetadata::hear(const protocol::Announcement& announcement) {
    if (announcement.leader_id == protocol::nobody || announcement.metadata.empty()) {
        elections_.erase(announcement.election);
        return;
    }
    Known& known = elections_[announcement.election];
    known.leader = announcement.leader_id;
    known.value = announcement.metadata;
}

std::vector<LeaderMetadata::Shared> LeaderMetadata::of(const protocol::Status& status) const {
    std::vector<Shared> all;
    std::map<std::pair<protocol::NodeId, std::string>, std::size_t> places;
    for (const protocol::ElectionStatus& election : status.elections) {
        const auto found = elections_.find(election.name);
        if (found == elections_.end() || found->second.leader != public_id(status, election.leader)) continue;
        const protocol::NodeId leader = election.leader;
        const auto& value = found->second.value;
        const auto [place, is_new] = places.try_emplace({leader, std::string{std::from_range, value}}, all.size());
        if (is_new) all.push_back({status.name_of(leader), value, {}});
        all[place->second].elections.push_back(election.name);
    }
    return all;
}

}  // namespace bellwether::node
