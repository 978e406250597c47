#include "protocol/history/timeline.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/history/sentence.hpp"
#include "protocol/msgpack/map_writer.hpp"

namespace bellwether::protocol {

namespace {

// Less is only the difference between the clocks of two hosts.
constexpr std::uint64_t least_misdating_ms = 1000;

// Terms give the order of the changes, so a time that contradicts it is wrong. Such an event moves to its neighbour.
void put_times_in_order(std::vector<TimelineEvent>& events, std::uint64_t now_ms) {
    std::uint64_t earliest = 0;
    for (TimelineEvent& each : events) {
        if (each.unix_ms <= now_ms) earliest = each.unix_ms = std::max(each.unix_ms, earliest);
    }
    std::uint64_t latest = now_ms;
    for (TimelineEvent& each : events | std::views::reverse) {
        latest = each.unix_ms = std::min(each.unix_ms, latest);
        const std::uint64_t recorded = each.event.summary.unix_ms;
        each.is_misdated = std::max(recorded, latest) - std::min(recorded, latest) >= least_misdating_ms;
    }
}

// After a process has resigned, there may have been no other that wanted to lead.
bool leaves_work_undone(const Change& change) {
    return change.cause == Cause::session_ended ? change.process_died : change.cause != Cause::work_paused;
}

void write_event(MapWriter& map, const TimelineEvent& dated) {
    Change change = dated.event.summary;
    change.unix_ms = dated.unix_ms;
    // A gap that goes on has grown by the time it is drawn, so only the drawing tells its length.
    if (change.leader.empty()) change.sentence = "no leader is known: " + cause_in_sentence(change.sentence);
    if (change.shards != 0) change.sentence = dated.event.label + ": " + change.sentence;
    write_fields(map, change);
    map.field("sentence_without_gap", sentence_without_gap(change));
    map.field("misdated", dated.is_misdated);
    map.field("fault", !change.previous.empty() && !is_clean(change));
    map.field("outage", leaves_work_undone(change));
    map.field("gap_is_bound", is_gap_a_bound(change.cause));
    map.maps("moves", dated.event.changes, [](MapWriter& entry, const Change& move) {
        entry.field("shard", split_shard_name(move.election, move.shards).value_or(ShardName{}).shard);
        entry.name_or_nil("previous", move.previous);
        entry.name_or_nil("leader", move.leader);
    });
}

}  // namespace

Timeline timeline_of(std::vector<Change> changes, std::uint64_t unix_ms) {
    std::ranges::reverse(changes);
    Timeline timeline;
    for (ShardEvent& event : events_of(changes)) {
        const std::uint64_t recorded = event.summary.unix_ms;
        timeline.events.push_back({.event = std::move(event), .unix_ms = recorded});
    }
    put_times_in_order(timeline.events, unix_ms);
    const std::size_t older = timeline.events.size() - std::min(timeline.events.size(), most_timeline_events);
    timeline.events.erase(timeline.events.begin(), timeline.events.begin() + static_cast<std::ptrdiff_t>(older));
    timeline.has_older = older > 0;
    return timeline;
}

Frame encode_timeline(const Timeline& timeline) {
    Frame frame;
    MapWriter map{frame};
    map.maps("events", timeline.events, write_event);
    map.field("has_older", timeline.has_older);
    return frame;
}

}  // namespace bellwether::protocol
