#include "protocol/jobs/second_call.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <string>

#include "protocol/jobs/calendar.hpp"

namespace bellwether::protocol::jobs {

namespace {

constexpr Seconds longest_refusal = std::chrono::hours{1};
constexpr std::size_t runs_for_a_habit = 3;

// A repetition may run any command, at any time.
bool is_regular_run(const Record* record) { return record->is_run() && record->details.round == 0; }
bool has_run_or_skipped(const Record* record) { return is_regular_run(record) || record->is_skipped_call(); }

// All workers count as one node.
Records of_node_in(const Slot& slot, const SecondCall& call) {
    Records records = call.records;
    std::erase_if(records, [&](const Record* record) {
        return record->claim.host.node != call.host.node || record->slot.name() != slot.name();
    });
    return records;
}

// --- Another command (19.10) ---

bool follows_other_command(const SecondCall& call) {
    bool has_other = false;
    for (const Record* record : call.records) {
        if (!has_run_or_skipped(record) || !call.is_of_its_host(*record)) continue;
        if (!record->slot.collides_with(call.slot)) continue;
        if (record->details.command == call.command) return false;
        has_other |= record->details.command != 0;
    }
    return has_other;
}

// --- A retry (19.22) ---

// A container restarts with its name. But another worker of that name may still run the job, unless its end is known.
const Record* run_that_failed_here(const SecondCall& call, const Record* under_way) {
    const Record* failed = nullptr;
    for (const Record* run : call.records) {
        if (!run->is_run() || run->slot.name() != call.slot.name()) continue;
        if (run->has_succeeded() || run == under_way) return nullptr;
        const bool is_of_namesake =
            !call.worker.empty() && run->worker == call.worker && run->stage >= Stage::interrupted;
        const bool is_later = failed == nullptr || run->details.round > failed->details.round;
        if ((call.is_of_its_host(*run) || is_of_namesake) && is_later) failed = run;
    }
    return failed;
}

// A supervisor without a limit would retry into the next slot, and take that from the regular call.
bool has_retried_long_enough(const SecondCall& call) {
    const std::uint32_t round = last_round(call.records, call.slot);
    return std::ranges::any_of(of_node_in(call.slot, call), [&](const Record* note) {
        const bool is_of_retry = note->is_note() && note->details.reason == "interrupted";
        const Seconds refusal = std::min(longest_refusal, (call.slot.end() - note->since) / 2);
        return is_of_retry && note->details.round == round && call.now >= note->since + refusal;
    });
}

std::string how_to_repeat(const Record& failed) {
    const std::string slot = "--slot " + failed.slot.word();
    if (failed.stage == Stage::ended)
        return "the job has failed on this host, and starts only once in a slot: to repeat it, add " + slot;
    return "the job was interrupted on this host, and starts only once in a slot: check how much is done, and add " +
           slot + " --again";
}

// --- A call at the usual time (19.23) ---

// A note has the time of its first call in `since`.
TimeOfDay time_of_first_call(const Record* record) { return record->is_run() ? time_of_call(record) : record->since; }

const Record* first_call_of_node(const SecondCall& call) {
    Records calls = of_node_in(call.slot, call);
    std::erase_if(calls, std::not_fn(has_run_or_skipped));
    return calls.empty() ? nullptr : std::ranges::min(calls, {}, time_of_first_call);
}

// The newest first.
Records last_runs_before(const SecondCall& call) {
    Records runs = call.records;
    std::erase_if(runs, [&](const Record* run) {
        return !is_regular_run(run) || !run->has_started() || run->slot.name().first >= call.slot.name().first;
    });
    std::ranges::sort(runs, std::greater<>{}, time_of_call);
    if (runs.size() > runs_for_a_habit) runs.resize(runs_for_a_habit);
    return runs;
}

// The first call was late for the slot before, or the clocks of the schedule have gone forward since. Of calls that
// come every few minutes, the last one would look like that, so only the second call counts, with its retries.
bool comes_a_period_after(TimeOfDay local_first, const SecondCall& call) {
    const bool is_third = std::ranges::any_of(of_node_in(call.slot, call), [&](const Record* note) {
        return note->is_of_call_again() && call.now > note->began + clock_tolerance;
    });
    const Seconds lacking = call.slot.period - (call.now + call.slot.utc_offset - local_first);
    return !is_third &&
           (lacking <= clock_tolerance || std::chrono::abs(lacking - longest_change_of_clocks) <= clock_tolerance);
}

bool keeps_habit_that_first_call_broke(TimeOfDay local_first, const SecondCall& call, const Records& runs) {
    const auto runs_at = [&](TimeOfDay local) {
        return std::ranges::count_if(runs, [&](const Record* run) {
            const Seconds apart = local - time_of_call(run) - run->slot.utc_offset;
            return (apart + clock_tolerance) % std::chrono::days{1} <= 2 * clock_tolerance;
        });
    };
    // One run shows no habit, as it may have caught up. But the records may have only one run of a monthly job.
    const bool is_rare = runs.size() == 1 && runs.front()->slot.end() + call.slot.period <= call.slot.begin;
    return runs_at(call.now + call.slot.utc_offset) >= (is_rare ? 1 : 2) && runs_at(local_first) == 0;
}

// A host that joins late in the slot has only skipped the job, which ran on time elsewhere.
bool came_with_the_run(const Record& first, const SecondCall& call) {
    return std::ranges::any_of(call.records, [&](const Record* run) {
        return is_regular_run(run) && run->slot.name() == call.slot.name() &&
               std::chrono::abs(time_of_call(run) - time_of_first_call(&first)) <= clock_tolerance;
    });
}

// This is a guess, so it may report a miss, but must never start a run.
bool is_the_scheduled_call(const SecondCall& call, const Record& first) {
    if (!came_with_the_run(first, call)) return false;
    const Records runs = last_runs_before(call);
    // A host that has called again in the slot before may be catching up on purpose.
    Records calls_again = runs.empty() ? Records{} : of_node_in(runs.front()->slot, call);
    std::erase_if(calls_again, std::not_fn(&Record::is_of_call_again));
    if (std::ranges::any_of(calls_again, &Record::is_skipped_call)) return false;
    const TimeOfDay local_first = time_of_first_call(&first) + first.slot.utc_offset;
    return (calls_again.empty() && comes_a_period_after(local_first, call)) ||
           keeps_habit_that_first_call_broke(local_first, call, runs);
}

}  // namespace

std::optional<Hindrance> SecondCall::objection(const Record* under_way) const {
    if (command != 0 && follows_other_command(*this)) {
        return Hindrance{"other_command",
                         "this host has called another command in the same slot, and only one of them runs: give each "
                         "command an election of its own",
                         true};
    }
    const Record* failed = command == 0 ? nullptr : run_that_failed_here(*this, under_way);
    if (failed != nullptr && !has_retried_long_enough(*this))
        return Hindrance{"interrupted", how_to_repeat(*failed), true};
    const Record* first = comes_again() ? first_call_of_node(*this) : nullptr;
    if (first == nullptr || !is_the_scheduled_call(*this, *first)) return std::nullopt;
    // The voters count only this word as a miss in a slot that has a run.
    return Hindrance{"other_command",
                     "a call at " + time_text(time_of_first_call(first), first->slot.utc_offset) +
                         " has used the slot before the job's usual time: if the usual run is needed, too, repeat "
                         "the job, as `run --again` does",
                     true};
}

bool SecondCall::comes_again() const {
    const Record* first = slot.period < std::chrono::days{1} ? nullptr : first_call_of_node(*this);
    return first != nullptr && now > time_of_first_call(first) + clock_tolerance;
}

}  // namespace bellwether::protocol::jobs
