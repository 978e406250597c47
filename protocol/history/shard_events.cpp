#include "protocol/history/shard_events.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <ranges>
#include <set>
#include <tuple>

#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/history/sentence.hpp"

namespace bellwether::protocol {

using namespace std::chrono_literals;

namespace {

using ChangePlaces = std::vector<std::size_t>;

// Between one change of an event and the next.
constexpr std::uint64_t longest_pause_in_event_ms = 5000;
constexpr std::uint64_t longest_pause_in_repetition_ms = 60'000;
constexpr std::size_t fewest_in_repetition = 3;

// A person moves each shard by a command of its own.
bool stands_alone(const Change& change) {
    return set_of(change).empty() || change.cause == Cause::transfer || change.cause == Cause::stepdown;
}

// What the changes of an event have in common. One failure of a host can end each of its shards in another way: some
// jobs are killed before the lease is lost, and some after it.
auto kind_of_event(const Change& change) {
    const bool is_of_host = !is_planned(change.cause) && change.cause != Cause::job_failed;
    return std::tuple{set_of(change),
                      is_of_host ? Cause::unknown : change.cause,
                      change.cause == Cause::preempted ? change.leader : change.previous,
                      change.leader.empty(),
                      change.leader == change.previous,
                      change.killed_after > Duration{},
                      change.overrun,
                      change.process_died};
}

// A failure hits all shards at once, however long each waits for its next owner.
std::uint64_t moment_of_event(const Change& change) {
    if (is_planned(change.cause) || change.leader.empty() || !change.gap) return change.unix_ms;
    return change.unix_ms - std::min(change.unix_ms, static_cast<std::uint64_t>(*change.gap / 1ms));
}

std::vector<ChangePlaces> places_of_events(const std::vector<Change>& changes) {
    struct Open {
        std::size_t event{};
        std::uint64_t moment{};
        std::set<ElectionName> elections{};
    };
    std::vector<ChangePlaces> events;
    std::map<decltype(kind_of_event({})), Open> open;
    for (std::size_t place = 0; place < changes.size(); ++place) {
        const Change& change = changes[place];
        if (stands_alone(change)) {
            events.push_back({place});
            continue;
        }
        // An event is dated by its last change, and must not seem to give a shard an owner after that was lost.
        if (change.leader.empty()) {
            std::erase_if(open, [&](const auto& each) {
                return each.second.elections.contains(change.election) &&
                       !changes[events[each.second.event][0]].leader.empty();
            });
        }
        Open& last = open[kind_of_event(change)];
        const std::uint64_t moment = moment_of_event(change);
        const bool is_near = std::max(moment, last.moment) - std::min(moment, last.moment) <= longest_pause_in_event_ms;
        if (last.elections.empty() || !is_near || last.elections.contains(change.election)) {
            last = {.event = events.size()};
            events.emplace_back();
        }
        last.moment = moment;
        last.elections.insert(change.election);
        events[last.event].push_back(place);
    }
    std::ranges::sort(events, [](const auto& a, const auto& b) { return a.back() < b.back(); });
    return events;
}

std::string hosts_among(const std::vector<Change>& changes, std::string Change::* role) {
    auto names = changes | std::views::transform(role) | std::ranges::to<std::set>();
    names.erase("");
    return joined({std::from_range, names});
}

void name_all_hosts(Change& summary, const std::vector<Change>& changes) {
    const std::string leaders = hosts_among(changes, &Change::leader);
    const std::string previous = hosts_among(changes, &Change::previous);
    if (summary.leader.empty() || (leaders == summary.leader && previous == summary.previous)) return;
    summary.sentence =
        leaders + (previous.empty() ? " each got a share" : " took over from " + previous) + after_opening(summary);
    summary.leader = leaders;
    summary.previous = previous;
}

ShardEvent event_at(const ChangePlaces& places, const std::vector<Change>& changes) {
    const auto weight = [&](std::size_t place) {
        return std::pair{changes[place].cause != Cause::unknown, changes[place].gap.value_or(Duration{})};
    };
    ShardEvent event;
    for (const std::size_t place : places) event.changes.push_back(changes[place]);
    event.longest =
        *std::ranges::max_element(places, [&](std::size_t a, std::size_t b) { return weight(a) < weight(b); });
    event.summary = changes[event.longest];
    event.summary.unix_ms = event.changes.back().unix_ms;
    event.label =
        places.size() == 1 ? event.summary.election.str() : text(places.size()) + " shards of " + set_of(event.summary);
    name_all_hosts(event.summary, event.changes);
    return event;
}

// Each process of a set ends alike, as far as other hosts know at first.
bool may_be_repeated(const Change& change) {
    return change.cause == Cause::job_failed ||
           (change.cause == Cause::session_ended && change.shards != 0 && change.killed_after == Duration{});
}

// The newest of them stands for all.
ShardEvent repetition_of(const std::vector<const ShardEvent*>& events) {
    ShardEvent all = *events.back();
    std::set<ElectionName> elections;
    all.changes.clear();
    for (const ShardEvent* event : events) {
        all.changes.append_range(event->changes);
        for (const Change& change : event->changes) elections.insert(change.election);
    }
    const std::string set = set_of(all.summary);
    all.label = elections.size() == 1 ? all.summary.election.str() : text(elections.size()) + " shards of " + set;
    const std::uint64_t first_ms = std::min(all.summary.unix_ms, events.front()->changes.front().unix_ms);
    all.repetition =
        text(all.changes.size()) + " times in " + text(std::chrono::milliseconds{all.summary.unix_ms - first_ms});
    all.summary.leader = hosts_among(all.changes, &Change::leader);
    all.summary.previous = hosts_among(all.changes, &Change::previous);
    all.summary.sentence = all.repetition + ", last: " + all.summary.sentence;
    return all;
}

}  // namespace

std::string set_of(const Change& change) {
    const auto shard = split_shard_name(change.election, change.shards);
    return shard ? std::string{shard->set} : "";
}

std::vector<ShardEvent> events_of(const std::vector<Change>& changes) {
    std::vector<ShardEvent> events;
    for (const ChangePlaces& places : places_of_events(changes)) events.push_back(event_at(places, changes));
    return events;
}

std::vector<ShardEvent> with_repetitions_folded(const std::vector<ShardEvent>& events) {
    std::vector<std::vector<const ShardEvent*>> runs;
    std::map<std::tuple<std::string, Cause, bool>, std::size_t> open;
    for (const ShardEvent& event : events) {
        const Change& change = event.summary;
        std::size_t run = runs.size();
        if (may_be_repeated(change)) {
            const std::string work = change.shards == 0 ? change.election.str() : set_of(change);
            std::size_t& last = open.try_emplace({work, change.cause, change.process_died}, run).first->second;
            if (last < run && runs[last].back()->summary.unix_ms + longest_pause_in_repetition_ms < change.unix_ms)
                last = run;
            run = last;
        }
        if (run == runs.size()) runs.emplace_back();
        runs[run].push_back(&event);
    }
    std::map<const ShardEvent*, ShardEvent> by_place;
    for (const auto& run : runs) {
        if (run.size() >= fewest_in_repetition) {
            by_place.emplace(run.back(), repetition_of(run));
        } else {
            for (const ShardEvent* event : run) by_place.emplace(event, *event);
        }
    }
    return by_place | std::views::values | std::views::as_rvalue | std::ranges::to<std::vector>();
}

void write_fields(MapWriter& map, const ShardEvent& event) {
    const Change& summary = event.summary;
    map.field("set", set_of(summary));
    map.field("unix_ms", summary.unix_ms);
    map.field("cause", to_string(summary.cause));
    map.field("planned", is_planned(summary.cause));
    map.field("sentence", event.label + ": " + summary.sentence);
    map.field("gap_us", static_cast<std::uint64_t>(std::max(summary.gap.value_or(Duration{}), Duration{}) / 1us));
    map.maps("moves", event.changes, [](MapWriter& entry, const Change& change) {
        entry.field("shard", split_shard_name(change.election).value_or(ShardName{}).shard);
        entry.name_or_nil("previous", change.previous);
        entry.name_or_nil("leader", change.leader);
    });
}

}  // namespace bellwether::protocol
