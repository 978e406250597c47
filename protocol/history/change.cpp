#include "protocol/history/change.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "protocol/history/sentence.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::protocol {

namespace {

void field_us(MapWriter& map, std::string_view key, const std::optional<Duration>& duration) {
    if (!duration) return map.nil(key);
    map.field(key, static_cast<std::uint64_t>(std::max(*duration, Duration{}) / std::chrono::microseconds{1}));
}

}  // namespace

std::string_view to_string(Cause cause) {
    constexpr std::array<std::string_view, cause_count> names{
        "unknown",       "first",          "stepdown",      "transfer",       "drain",          "shutdown",
        "preempted",     "health",         "session_ended", "ended",          "silent",         "crashed",
        "out_of_memory", "host_restarted", "disk_failed",   "disk_slow",      "stopped",        "paused",
        "busy",          "swapped",        "suspended",     "cut_off",        "unheard",        "clock",
        "no_majority",   "removed",        "lease_late",    "session_silent", "session_closed", "session_dismissed",
        "job_failed",    "work_paused"};
    return names.at(static_cast<std::size_t>(cause));
}

void write_fields(MapWriter& map, const Change& change) {
    map.field("election", change.election);
    map.name_or_nil("leader", change.leader);
    map.field("term", change.term);
    map.field("token", change.token);
    map.name_or_nil("previous", change.previous);
    map.field("previous_term", change.previous_term);
    map.field("unix_ms", change.unix_ms);
    map.field("reason", to_string(change.reason));
    map.field("cause", to_string(change.cause));
    map.field("planned", is_planned(change.cause));
    map.field("sentence", change.sentence);
    field_us(map, "gap_us", change.gap);
    field_us(map, "process_gap_us", change.process_gap);
    field_us(map, "detection_us", change.detection);
    field_us(map, "vote_us", change.vote);
    field_us(map, "announce_us", change.announce);
    map.maps("votes", change.votes, [](MapWriter& entry, const Vote& vote) {
        entry.field("voter", vote.voter);
        entry.field("candidate", vote.candidate);
        entry.field("term", vote.term);
        entry.field("verdict", to_string(vote.verdict));
        field_us(entry, "after_us", vote.after);
    });
    if (change.shards != 0) map.field("shards", change.shards);
    if (change.process_died) map.field("process_died", true);
    if (is_worth_report(change.killed_after, change.overrun)) {
        field_us(map, "killed_after_us", change.killed_after);
        map.field("overrun", to_string(change.overrun));
    }
}

std::string json_of(const Change& change) {
    Frame frame;
    MapWriter map{frame};
    write_fields(map, change);
    return to_json(frame).value_or("{}");
}

}  // namespace bellwether::protocol
