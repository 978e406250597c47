#include "protocol/jobs/failures.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <tuple>

namespace bellwether::protocol::jobs {

namespace {

constexpr std::size_t failures_before_standing_back = 2;
constexpr Seconds stands_back_for = std::chrono::days{1};

// A slot in the future stems from wrong clocks.
Records runs_newest_first(Records records, TimeOfDay now) {
    std::erase_if(records,
                  [&](const Record* run) { return !run->is_run() || run->slot.begin > now + clock_tolerance; });
    std::ranges::sort(records, std::greater<>{}, [](const Record* run) {
        return std::tuple{run->slot.begin, run->details.round, run->claim};
    });
    return records;
}

}  // namespace

Records failures_in_a_row(const Records& records, TimeOfDay now) {
    Records runs = runs_newest_first(records, now);
    if (!runs.empty() && runs.front()->stage < Stage::interrupted) runs.erase(runs.begin());
    runs.erase(std::ranges::find_if(runs, &Record::has_succeeded), runs.end());
    return runs;
}

// The time counts from the end of the slot, and covers the next slot, so that a daily or weekly job moves, too.
Records runs_of_hosts_that_stand_back(const Records& records, TimeOfDay now) {
    std::map<Caller, Records> of_host;
    for (const Record* run : runs_newest_first(records, now)) {
        if (run->stage >= Stage::interrupted) of_host[caller_of(*run)].push_back(run);
    }
    Records last_runs;
    for (auto& [host, runs] : of_host) {
        runs.erase(std::ranges::find_if(runs, &Record::has_succeeded), runs.end());
        if (runs.size() < failures_before_standing_back) continue;
        const Slot& last = runs.front()->slot;
        if (now < last.end() + std::max(stands_back_for, last.period)) last_runs.push_back(runs.front());
    }
    return last_runs;
}

}  // namespace bellwether::protocol::jobs
