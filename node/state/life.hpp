// Prepares the record that a daemon stores before it sends its first message: its new incarnation and the voters.
#pragma once

#include <cstdint>
#include <optional>

#include "protocol/step/durable.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

// Uses this host's time of day and random numbers.
[[nodiscard]] protocol::Incarnation next_incarnation(protocol::Incarnation last);

// Options that an operator gives at the start.
struct StartOrders {
    bool adopt_voters = false;
    protocol::Token tokens_above{};  // The highest token that a resource has seen.
    bool skips_quarantine = false;  // Only for --dev, when no earlier life can have promised anything (6.3).
    bool stops_at_once = false;  // Only for --dev: a stop does not wait for running work (11.18).
};

// Returns the record to store, based on the stored one. The list of voters stays as it is, unless `orders` say to adopt
// that of the configuration, or the node has no state.
[[nodiscard]] protocol::Durable begin_life(const std::optional<protocol::Durable>& stored, const protocol::Setup& setup,
                                           const StartOrders& orders);

// By the configuration, or as the mesh has not removed it yet.
[[nodiscard]] bool is_voter(const protocol::Durable& record, const protocol::Setup& setup);

}  // namespace bellwether::node
