// A host that fails or returns moves many shards of a set. People are told of that once.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "protocol/history/change.hpp"
#include "protocol/msgpack/map_writer.hpp"

namespace bellwether::protocol {

// The changes that one cause has made in one set at about one time, or a single change of any election.
struct ShardEvent {
    std::vector<Change> changes;  // At least one, and one for each shard.
    // That of the longest gap, with all leaders and all previous ones, as in "b and c", and the time of the last
    // change.
    Change summary;
    std::string label;    // "4 shards of orders", or the election.
    std::size_t longest{};  // The place of that change among those that were given.
    std::string repetition{};  // "37 times in 52 s", if it stands for several events.
};

// The set of which the election was a shard; "" if it was none.
[[nodiscard]] std::string set_of(const Change& change);

// Both are oldest first.
[[nodiscard]] std::vector<ShardEvent> events_of(const std::vector<Change>& changes);

// Work that fails again and again is one event, in the place of its last failure.
[[nodiscard]] std::vector<ShardEvent> with_repetitions_folded(const std::vector<ShardEvent>& events);

// As /mesh has it.
void write_fields(MapWriter& map, const ShardEvent& event);

}  // namespace bellwether::protocol
