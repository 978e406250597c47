#include "protocol/host/identity.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace bellwether::protocol {

namespace {

MeshId identity_of_hash(std::uint64_t hash) { return {static_cast<std::uint32_t>(1 + hash % max_mesh_id.value)}; }

}  // namespace

MeshId identity_at_first_boot(const Host& host) {
    if (host.membership != single_list(host.wanted_voters)) return {};
    std::string founders;
    for (const NodeId voter : host.wanted_voters) {
        const Peer* peer = host.liveness.find(voter);
        if (peer != nullptr && peer->last.incarnation != Incarnation{}) {
            const Heartbeat& last = peer->last;
            const bool is_of_first_release = last.voters.empty();
            if (!last.new_state || is_of_first_release || last.config_hash != host.setup.config_hash) return {};
        }
        founders += std::to_string(voter.value) + "=" + std::string{host.setup.name_of(voter)} + ",";
    }
    return identity_of_hash(fingerprint(founders));
}

MeshId identity_of(const std::vector<NodeId>& voters) {
    return identity_of_hash(single_list(voters).mark().voters_hash);
}

bool belongs_rather_to(const Host& host, MeshId other) {
    const auto& peers = host.liveness.peers();
    const auto voters_of = [&](MeshId mesh) {
        return std::count_if(peers.begin(), peers.end(), [&](const auto& entry) {
            const Heartbeat& last = entry.second.last;
            return last.mesh == mesh && (last.votes || !last.new_state);
        });
    };
    const auto ours = voters_of(host.membership.mesh);
    return (!host.is_voter || host.recovery.is_new()) && std::cmp_less(ours, host.quorum.needed()) &&
           voters_of(other) > ours;
}

}  // namespace bellwether::protocol
