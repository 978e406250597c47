#include "protocol/jobs/runs.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "protocol/jobs/calendar.hpp"
#include "protocol/jobs/summary.hpp"
#include "protocol/msgpack/map_writer.hpp"
#include "protocol/status/outcome.hpp"

namespace bellwether::protocol::jobs {

namespace {

ListedRun row_of_run(const Record& run, const JobStatus& job, const Past& past, const Setup& setup) {
    const bool is_in_status = run.token == job.token && run.slot.text() == job.slot_text;
    ListedRun row{.slot = run.slot,
                  .result = is_in_status ? job.result : result_of(run, past.leading),
                  .round = run.details.round,
                  .host = host_name(setup, run),
                  .token = run.token,
                  .cause = run.details.reason};
    if (run.stage == Stage::ended) row.exit_status = run.exit_status;
    if (!run.has_started() || run.began == TimeOfDay{}) return row;
    row.started = run.began;
    if (row.result == "running") row.duration = std::max(past.now - run.began, Seconds{});
    if (run.stage > Stage::started) row.duration = std::max(run.since - run.began, Seconds{});
    return row;
}

void add_rows_of_slot(std::vector<ListedRun>& rows, const Records& calls, const JobStatus& job, const Past& past,
                      const Setup& setup) {
    const std::size_t before = rows.size();
    for (const Record* call : calls) {
        if (call->is_run()) rows.push_back(row_of_run(*call, job, past, setup));
    }
    const auto miss = std::ranges::find_if(calls, &Record::tells_of_miss);
    if (rows.size() > before || miss == calls.end() || (*miss)->slot.begin > past.now) return;
    rows.push_back({.slot = (*miss)->slot, .result = "missed", .cause = cause_of(**miss, calls, setup)});
}

// The mesh does not know the schedule, so it cannot tell whether a call was due in these.
void add_gap(std::vector<ListedRun>& rows, const Slot& before, const Slot& after, const Past& past,
             TimeOfDay known_since) {
    if (before.period != after.period || before.end() < known_since) return;
    const auto slots = (after.begin + after.utc_offset - before.end() - before.utc_offset) / before.period;
    if (slots <= 0) return;
    std::int64_t listed = 0;
    const auto list_up_to = [&](std::int64_t end, const char* result) {
        if (std::min(end, slots) <= listed) return;
        const Slot first{before.end() + listed * before.period, before.period, before.utc_offset};
        rows.push_back({.slot = slot_of_job(past.records, first),
                        .result = result,
                        .slots = static_cast<std::uint64_t>(std::min(end, slots) - listed)});
        listed = std::min(end, slots);
    };
    for (const Record* pause : past.pauses) {
        const TimeOfDay end = pause->is_open_pause() ? past.now : pause->since;
        if (end < before.end()) continue;
        list_up_to((pause->mark.made_at - before.end()) / before.period, "not_called");
        list_up_to((end - before.end()) / before.period + 1, "paused");
    }
    list_up_to(slots, "not_called");
}

void write_run(MapWriter& map, const ListedRun& run) {
    const auto whole = [](Seconds seconds) { return static_cast<std::uint64_t>(std::max(seconds, Seconds{}).count()); };
    map.field("slot", whole(run.slot.begin.time_since_epoch()));
    map.field("slot_text", run.slot.word());
    map.field("period_s", whole(run.slot.period));
    map.field("slots", run.slots);
    map.field("round", run.round);
    map.name_or_nil("host", run.host);
    map.field("token", run.token);
    run.started ? map.field("started", whole(run.started->time_since_epoch())) : map.nil("started");
    map.name_or_nil("started_text", run.started ? time_text(*run.started, run.slot.utc_offset) : "");
    run.duration ? map.field("duration_s", whole(*run.duration)) : map.nil("duration_s");
    map.field("result", run.result);
    run.exit_status ? map.field("exit_status", *run.exit_status) : map.nil("exit_status");
    map.name_or_nil("cause", run.cause);
    write_remark(map, "outcome", outcome_of(run.result, run.exit_status.value_or(0), run.cause, run.slots));
}

}  // namespace

RunList list_runs(const JobStatus& job, const Past& past, const Setup& setup) {
    std::map<std::pair<TimeOfDay, Seconds>, Records> of_slot;
    for (const Record* record : past.records) {
        if (!record->is_declaration()) of_slot[record->slot.name()].push_back(record);
    }
    std::vector<ListedRun> rows;
    for (const auto& [name, calls] : of_slot) add_rows_of_slot(rows, calls, job, past, setup);

    const TimeOfDay known_since = past.known_since();
    for (std::size_t i = 0, called = rows.size(); i < called; ++i) {
        const Slot slot = rows[i].slot;
        const Slot present = Slot::at(past.now, slot.period, slot.utc_offset);
        const bool is_last = i + 1 == called || rows[i + 1].slot.begin > past.now;
        add_gap(rows, slot, is_last ? present : Slot{rows[i + 1].slot}, past, known_since);
    }
    std::ranges::stable_sort(rows, std::greater<>{},
                             [](const ListedRun& row) { return std::tuple{row.slot.name(), row.round}; });
    if (rows.size() > max_listed_runs) rows.resize(max_listed_runs);
    return {job.election, std::move(rows), job.is_uncertain};
}

Frame encode_runs(std::uint64_t id, const RunList& list) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    map.field("type", std::string_view{"runs"});
    map.field("id", id);
    map.field("election", list.election);
    map.field("uncertain", list.is_uncertain);
    map.maps("runs", list.runs, write_run);
    return frame;
}

}  // namespace bellwether::protocol::jobs
