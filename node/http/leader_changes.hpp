// Counts how often the leaders changed since the start of the daemon, by reason.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "protocol/base/types.hpp"
#include "protocol/messages/local_messages.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

class LeaderChanges {
public:
    using Counts = std::array<std::uint64_t, protocol::reason_count>;  // For each Reason.

    void hear(const protocol::Announcement& announcement);
    // Forgets all other elections.
    void keep_only(const std::vector<protocol::ElectionStatus>& elections);

    // All zero for an election that is not known.
    [[nodiscard]] Counts of(const protocol::ElectionName& election) const;

private:
    struct Known {
        protocol::NodeId leader{};  // The last one.
        protocol::Term term{};  // 0 while only the leader is known.
        protocol::Time heard{};
        Counts counts{};
    };
    std::map<protocol::ElectionName, Known> elections_;
};

}  // namespace bellwether::node
