// What the present leaders say of themselves, for the page.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocol/base/types.hpp"
#include "protocol/messages/local_messages.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

class LeaderMetadata {
public:
    // All shards of a host have the same, so it is told once.
    struct Shared {
        std::string leader;
        std::vector<std::uint8_t> value;  // A msgpack map.
        std::vector<protocol::ElectionName> elections;
    };

    void hear(const protocol::Announcement& announcement);

    // Of the leaders that this status names, if they have any.
    [[nodiscard]] std::vector<Shared> of(const protocol::Status& status) const;

private:
    struct Known {
        protocol::NodeId leader{};
        std::vector<std::uint8_t> value;
    };
    // Only elections that are led. One loses its leader before it is forgotten.
    std::map<protocol::ElectionName, Known> elections_;
};

}  // namespace bellwether::node
