#include "protocol/status.hpp"

#include <algorithm>
#include <cstddef>

namespace bellwether::protocol {

bool Status::lacks_leader(const ElectionStatus& election) const {
    return election.leader == nobody &&
           (election.candidate == Candidacy::node || !election.candidates.empty() || election.sessions > 0);
}

std::string Status::name_of(NodeId id) const {
    if (id == nobody) return {};
    if (id == self) return name;
    const auto peer = std::find_if(peers.begin(), peers.end(), [&](const PeerStatus& each) { return each.id == id; });
    return peer == peers.end() || peer->name.empty() ? std::to_string(id.value) : peer->name;
}

std::vector<std::string> Status::names_of(const std::vector<NodeId>& ids) const {
    std::vector<std::string> names;
    names.reserve(ids.size());
    for (const NodeId id : ids) names.push_back(name_of(id));
    return names;
}

const ElectionStatus* Status::find(const ElectionName& election) const {
    const auto found = std::find_if(elections.begin(), elections.end(),
                                    [&](const ElectionStatus& each) { return each.name == election; });
    return found == elections.end() ? nullptr : &*found;
}

std::uint64_t Status::counter(std::string_view counter_name) const {
    const auto found =
        std::find_if(counters.begin(), counters.end(), [&](const Counter& each) { return each.name == counter_name; });
    return found == counters.end() ? 0 : found->value;
}

std::size_t Status::voters_up() const {
    const auto others = std::count_if(peers.begin(), peers.end(),
                                      [&](const PeerStatus& peer) { return peer.voter && peer.votes && hears(peer); });
    return static_cast<std::size_t>(others) + (voter && votes ? 1 : 0);
}

}  // namespace bellwether::protocol
