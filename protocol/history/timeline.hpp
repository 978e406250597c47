// The past of one election or one set of shards, as the web page draws it. An election is like a set of one shard.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocol/history/change.hpp"
#include "protocol/history/shard_events.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::protocol {

inline constexpr std::size_t most_timeline_events = 100;

struct TimelineEvent {
    ShardEvent event;
    std::uint64_t unix_ms{};  // Not before that of an earlier event, and not in the future.
    bool is_misdated{};  // A wrong clock has given it another time.
};

struct Timeline {
    std::vector<TimelineEvent> events;  // The oldest is first.
    bool has_older{};
};

// `changes` are those of one election or set, the newest first. `unix_ms` is the time of day.
[[nodiscard]] Timeline timeline_of(std::vector<Change> changes, std::uint64_t unix_ms);

// The answer of /timeline; docs/internals/details.md lists the fields.
[[nodiscard]] Frame encode_timeline(const Timeline& timeline);

}  // namespace bellwether::protocol
