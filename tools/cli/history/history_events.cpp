#include "tools/cli/history/history_events.hpp"

#include <chrono>
#include <cstdint>

#include "protocol/history/sentence.hpp"
#include "protocol/history/shard_events.hpp"

namespace bellwether::cli {

namespace {

protocol::Cause cause_named(const std::string& word) {
    for (std::uint8_t number = 0; number < protocol::cause_count; ++number) {
        if (to_string(protocol::Cause{number}) == word) return protocol::Cause{number};
    }
    return protocol::Cause::unknown;
}

// As much of it as events need.
protocol::Overrun overrun_named(std::string_view name) {
    using protocol::Overrun;
    for (const Overrun overrun : {Overrun::interrupted, Overrun::ran_on}) {
        if (to_string(overrun) == name) return overrun;
    }
    return Overrun::killed;
}

protocol::Change change_in(const Json& change) {
    return {.election = protocol::ElectionName::parse(text_of(change, "election")).value_or(protocol::ElectionName{}),
            .leader = text_of(change, "leader"),
            .term = {number_of(change, "term")},
            .previous = text_of(change, "previous"),
            .previous_term = {number_of(change, "previous_term")},
            .unix_ms = number_of(change, "unix_ms"),
            .cause = cause_named(text_of(change, "cause")),
            .sentence = text_of(change, "sentence"),
            .gap = std::chrono::microseconds{number_of(change, "gap_us")},
            .process_died = change.contains("process_died"),
            .shards = static_cast<std::uint16_t>(number_of(change, "shards")),
            .killed_after = std::chrono::microseconds{number_of(change, "killed_after_us")},
            .overrun = overrun_named(text_of(change, "overrun"))};
}

}  // namespace

std::string set_of_change(const Json& change) { return set_of(change_in(change)); }

bool has_bound_as_gap(const Json& change) { return is_gap_a_bound(cause_named(text_of(change, "cause"))); }

std::vector<Json> as_events(const std::vector<Json>& changes) {
    std::vector<protocol::Change> read;
    read.reserve(changes.size());
    for (const Json& change : changes) read.push_back(change_in(change));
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
