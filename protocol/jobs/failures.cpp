#include "protocol/jobs/failures.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <tuple>
#include <utility>

namespace bellwether::protocol::jobs {

namespace {

constexpr std::size_t failures_before_standing_back = 2;
constexpr Seconds stands_back_for = std::chrono::days{1};

// A slot in the future stems from wrong clocks.
bool is_run_by(const Record& record, TimeOfDay now) {
    return record.is_run() && record.slot.begin <= now + clock_tolerance;
}

// The newest first. Only these few are sorted, however long the past is.
Records runs_since_last_success(Records runs) {
    const auto order = [](const Record* run) { return std::tie(run->slot.begin, run->details.round, run->claim); };
    const Record* success = nullptr;
    for (const Record* run : runs) {
        if (run->has_succeeded() && (success == nullptr || order(run) > order(success))) success = run;
    }
    if (success != nullptr) std::erase_if(runs, [&](const Record* run) { return order(run) <= order(success); });
    std::ranges::sort(runs, std::greater<>{}, order);
    return runs;
}

}  // namespace

Records failures_in_a_row(const Records& records, TimeOfDay now) {
    Records runs = records;
    std::erase_if(runs, [&](const Record* record) { return !is_run_by(*record, now); });
    runs = runs_since_last_success(std::move(runs));
    if (!runs.empty() && runs.front()->stage < Stage::interrupted) runs.erase(runs.begin());
    return runs;
}

// The time counts from the end of the slot, and covers the next slot, so that a daily or weekly job moves, too.
Records runs_of_hosts_that_stand_back(const Records& records, TimeOfDay now) {
    std::map<Caller, Records> of_host;
    for (const Record* run : records) {
        if (is_run_by(*run, now) && run->stage >= Stage::interrupted) of_host[caller_of(*run)].push_back(run);
    }
    Records last_runs;
    for (auto& [host, runs] : of_host) {
        runs = runs_since_last_success(std::move(runs));
        if (runs.size() < failures_before_standing_back) continue;
        const Slot& last = runs.front()->slot;
        if (now < last.end() + std::max(stands_back_for, last.period)) last_runs.push_back(runs.front());
    }
    return last_runs;
}

}  // namespace bellwether::protocol::jobs
