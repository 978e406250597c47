// The status of node alpha, which leads a mesh of three that is well, as the program receives it.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "protocol/local_codec.hpp"
#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

inline protocol::PeerStatus seen_peer(std::uint16_t id, const std::string& name, std::vector<protocol::NodeId> hears) {
    using namespace std::chrono_literals;
    protocol::PeerStatus peer;
    peer.id = {id};
    peer.name = name;
    peer.voter = true;
    peer.priority = {10};
    peer.incarnation = {5};
    peer.heard_ago = 12ms;
    peer.link_up = true;
    peer.round_trip = 1500us;
    peer.votes = true;
    peer.same_membership = true;
    peer.same_config = true;
    peer.hears = std::move(hears);
    peer.security = "curve";
    return peer;
}

inline protocol::Status seen_mesh() {
    using namespace std::chrono_literals;
    protocol::Status status;
    status.cluster = "demo";
    status.self = {1};
    status.name = "alpha";
    status.voter = true;
    status.priority = {30};
    status.heartbeat = 50ms;
    status.lease = 300ms;
    status.votes = true;
    status.voters = 3;
    status.quorum = 2;
    status.linked = 3;
    status.quorum_linked = true;
    protocol::ElectionStatus election;
    election.role = protocol::RoleName::leader;
    election.leader = {1};
    election.token = {12000};
    election.reason = protocol::Reason::elected;
    election.lease_left = 243ms;
    election.candidates = {{1}, {2}, {3}};
    status.elections = {election};
    status.peers = {seen_peer(2, "bravo", {{1}, {3}}), seen_peer(3, "charlie", {{1}, {2}})};
    return status;
}

inline Json json_of(const protocol::Status& status, const std::vector<protocol::Counter>& counters = {}) {
    const auto text = protocol::to_json(protocol::encode_status(1, status, counters, "0.2.0"));
    return Json::parse(text.value_or("{}")).at("status");
}

}  // namespace bellwether::cli
