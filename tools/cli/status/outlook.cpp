#include "tools/cli/status/outlook.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <utility>

#include "protocol/forecast.hpp"

namespace bellwether::cli {

namespace {

using protocol::NodeId;

NodeId id_of(const Json& map, std::string_view key) { return {static_cast<std::uint16_t>(number_of(map, key))}; }

std::vector<NodeId> ids_of(const Json& map, std::string_view key) {
    std::vector<NodeId> ids;
    for (const Json& id : list_of(map, key)) {
        if (id.is_number_unsigned()) ids.push_back({id.get<std::uint16_t>()});
    }
    return ids;
}

protocol::PeerStatus peer_of(const Json& peer) {
    protocol::PeerStatus seen{.id = id_of(peer, "id"),
                              .voter = flag_of(peer, "voter"),
                              .votes = flag_of(peer, "votes"),
                              .quarantine = flag_of(peer, "quarantine"),
                              .new_state = flag_of(peer, "new_state"),
                              .leaving = flag_of(peer, "leaving"),
                              .hears = ids_of(peer, "hears_ids")};
    const auto heard = peer.find("heard_ago_ms");
    if (heard != peer.end() && heard->is_number()) {
        seen.heard_ago = std::chrono::milliseconds{number_of(peer, "heard_ago_ms")};
    }
    return seen;
}

// What a forecast needs of it.
protocol::Status status_of(const Json& json) {
    protocol::Status status{.self = id_of(json, "node_id"),
                            .voter = flag_of(json, "voter"),
                            .lease = std::chrono::milliseconds{number_of(json, "lease_ms")},
                            .new_state = flag_of(json, "new_state"),
                            .leaving = flag_of(json, "leaving"),
                            .voters = number_of(json, "voters"),
                            .quorum = number_of(json, "quorum")};
    for (const Json& peer : list_of(json, "peers")) status.peers.push_back(peer_of(peer));
    return status;
}

std::map<NodeId, std::string> names_in(const Json& status) {
    std::map<NodeId, std::string> names{{id_of(status, "node_id"), text_of(status, "node")}};
    for (const Json& peer : list_of(status, "peers")) names.emplace(id_of(peer, "id"), text_of(peer, "name"));
    names[protocol::nobody] = "";
    return names;
}

}  // namespace

std::string Outlook::heir_of(const std::string& leader, const std::string& election) const {
    for (const HostDeath& death : deaths) {
        if (death.host != leader) continue;
        const auto change = std::find_if(death.changes.begin(), death.changes.end(),
                                         [&](const Succession& each) { return each.election == election; });
        return change == death.changes.end() ? leader : change->next;
    }
    return "";
}

std::optional<Outlook> outlook_of(const Json& status, const std::optional<protocol::ElectionName>& election) {
    protocol::Status known = status_of(status);
    std::vector<std::string> elections;
    for (const Json& each : list_of(status, "elections")) {
        if (!each.contains("candidates_ids")) return std::nullopt;
        if (election && text_of(each, "name") != election->view()) continue;
        protocol::ElectionStatus one;
        one.leader = id_of(each, "leader_id");
        one.candidates = ids_of(each, "candidates_ids");
        known.elections.push_back(std::move(one));
        elections.push_back(text_of(each, "name"));
    }
    const protocol::Forecast forecast = protocol::forecast(known);
    std::map<NodeId, std::string> names = names_in(status);
    Outlook outlook{.survivable_failures = forecast.survivable_failures, .deaths = {}};
    for (const protocol::Death& death : forecast.deaths) {
        HostDeath of_host{.host = names[death.voter], .has_quorum = death.has_quorum, .changes = {}};
        for (std::size_t i = 0; i < elections.size(); ++i) {
            const NodeId leader = known.elections[i].leader;
            if (death.leaders[i] == leader) continue;
            of_host.changes.push_back({elections[i], names[leader], names[death.leaders[i]]});
        }
        outlook.deaths.push_back(std::move(of_host));
    }
    return outlook;
}

}  // namespace bellwether::cli
