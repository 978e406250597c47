// The status of node alpha, which leads a mesh of three that is well.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "protocol/base/shards.hpp"
#include "protocol/findings/findings.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/local/status_codec.hpp"
#include "protocol/status/sets.hpp"

namespace bellwether::protocol {

inline PeerStatus seen_peer(std::uint16_t id, const std::string& name, std::vector<NodeId> hears) {
    using namespace std::chrono_literals;
    PeerStatus peer;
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

inline Status seen_mesh() {
    using namespace std::chrono_literals;
    Status status;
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
    ElectionStatus election;
    election.role = RoleName::leader;
    election.leader = {1};
    election.token = {12000};
    election.reason = Reason::elected;
    election.lease_left = 243ms;
    election.candidates = {{1}, {2}, {3}};
    status.elections = {election};
    status.peers = {seen_peer(2, "bravo", {{1}, {3}}), seen_peer(3, "charlie", {{1}, {2}})};
    return status;
}

// Adds a service whose shards go round the three hosts.
inline void add_seen_set(Status& status, const std::string& name, std::uint16_t shards) {
    ShardSet& set = status.shard_sets.emplace_back(ShardSet{.name = *ElectionName::parse(name), .shards = shards});
    for (std::uint16_t shard = 0; shard < shards; ++shard) {
        set.owners.push_back({static_cast<std::uint16_t>(shard % 3 + 1)});
        status.elections.push_back({.name = shard_name(set.name, shard),
                                    .leader = set.owners.back(),
                                    .candidate = Candidacy::session,
                                    .candidates = {{1}, {2}, {3}},
                                    .service = Service::wanted,
                                    .shards = shards});
    }
    complete_sets(status);
}

// All three voters serve 200 workers, of which web-1 leads the service indexer.
inline Status seen_with_workers() {
    Status status = seen_mesh();
    for (PeerStatus& peer : status.peers) peer.serves_workers = true;
    status.elections.push_back({.name = *ElectionName::parse("indexer"),
                                .leader = {65534},
                                .token = {7001},
                                .candidate = Candidacy::session,
                                .service = Service::wanted,
                                .ready_workers = 199});
    status.workers = {.limit = 256, .count = 200};
    status.workers.named.push_back({.id = {65534}, .name = "web-1", .leads = {status.elections.back().name}});
    return status;
}

// So many more workers own the shards of orders in turn.
inline Status seen_with_shards_on(std::uint16_t workers, std::uint16_t shards) {
    Status status = seen_with_workers();
    ShardSet& set = status.shard_sets.emplace_back(ShardSet{.name = *ElectionName::parse("orders"), .shards = shards});
    for (std::uint16_t i = 0; i < workers; ++i) {
        set.hosts.push_back({static_cast<std::uint16_t>(65533 - i)});
        status.workers.named.push_back({.id = set.hosts.back(), .name = "w" + std::to_string(i)});
    }
    for (std::uint16_t shard = 0; shard < shards; ++shard) {
        WorkerStatus& owner = status.workers.named.at(1U + shard % workers);
        owner.leads.push_back(shard_name(set.name, shard));
        set.owners.push_back(owner.id);
        status.elections.push_back({.name = owner.leads.back(),
                                    .leader = owner.id,
                                    .candidate = Candidacy::session,
                                    .service = Service::wanted,
                                    .shards = shards,
                                    .ready_workers = workers - 1U});
    }
    complete_sets(status);
    return status;
}

// The same mesh, as web-2 sees it.
inline Status seen_by_worker() {
    Status status = seen_with_workers();
    status.peers.push_back(seen_peer(1, "alpha", {{2}, {3}}));
    status.peers.back().serves_workers = true;
    status.self = worker_id;
    status.name = "web-2";
    status.is_worker = true;
    status.voter = status.votes = false;
    status.workers.limit = status.workers.count = 0;
    status.elections.front().role = RoleName::follower;
    status.elections.back().sessions = 1;
    status.elections.back().candidates = {worker_id};
    return status;
}

// "critical no_leader, warning drained"
inline std::string codes_found(const Status& status) {
    std::string all;
    for (const Finding& finding : findings(status)) {
        all += (all.empty() ? "" : ", ") + std::string{to_string(finding.severity)} + " " + finding.code;
    }
    return all;
}

// As the program receives it.
inline Status as_received(const Status& status, const std::vector<Counter>& counters = {}) {
    return decode_status(encode_status(1, status, counters, "0.2.0")).value();
}

}  // namespace bellwether::protocol
