#include "tools/cli/history/history_events.hpp"

#include <cstdint>
#include <ranges>
#include <span>

#include "protocol/history/history_codec.hpp"
#include "protocol/history/sentence.hpp"
#include "protocol/history/shard_events.hpp"

namespace bellwether::cli {

namespace {

protocol::Change change_in(const Json& change) {
    const std::vector<std::uint8_t> map = Json::to_msgpack(change);
    return protocol::decode_change(std::as_bytes(std::span{map}));
}

}  // namespace

std::string set_of_change(const Json& change) { return set_of(change_in(change)); }

bool has_bound_as_gap(const Json& change) { return is_gap_a_bound(change_in(change).cause); }

std::vector<Json> as_events(const std::vector<Json>& changes) {
    const auto read = changes | std::views::transform(change_in) | std::ranges::to<std::vector>();
    std::vector<Json> events;
    for (const protocol::ShardEvent& event : with_repetitions_folded(events_of(read))) {
        Json& shown = events.emplace_back(changes[event.longest]);
        if (!event.repetition.empty()) shown["repetition"] = event.repetition;
        if (event.summary.shards != 0 || !event.repetition.empty())
            shown["sentence"] = event.label + ": " + event.summary.sentence;
        if (event.changes.size() == 1) continue;
        shown["election"] = event.label;
        shown["term"] = 0U;
        shown["leader"] = event.summary.leader;
        shown["previous"] = event.summary.previous;
        shown["unix_ms"] = event.summary.unix_ms;
    }
    return events;
}

}  // namespace bellwether::cli
