#include "protocol/workers/track_record.hpp"

#include <algorithm>
#include <utility>

namespace bellwether::protocol {

// --- Runs ---

void TrackRecord::begin(Time now, std::uint16_t shard, Duration lateness) {
    end(now, shard);  // A hand-over has failed, and it goes on under a new token.
    const bool is_trial = asks(now);
    runs_[shard] = {.began = now,
                    .lateness = lateness,
                    .had_company = !runs_.empty(),
                    .is_trial = is_trial,
                    .is_last_resort = standing_ == Standing::fails && !is_trial};
}

void TrackRecord::end(Time now, std::uint16_t shard) {
    remember(now);
    if (runs_.erase(shard) > 0) active_at_ = now;
}

void TrackRecord::succeed(Time now, std::uint16_t shard) {
    if (runs_.contains(shard) && failures_ == 0) standing_ = Standing::works;
    end(now, shard);
}

// 25.2
void TrackRecord::fail(Time now, std::uint16_t shard, std::string how) {
    if (!runs_.contains(shard)) return;
    const Run run = runs_.at(shard);
    end(now, shard);
    if (now < run.began + early()) longest_early_run_ = std::max(longest_early_run_, now - run.began - run.lateness);
    failed_shards_[shard] = now;
    first_failed_at_ = std::min(first_failed_at_, now);
    failed_at_ = now;
    ++failures_;
    last_failure_ = std::move(how);
    if (is_excused(now, run)) return;
    wait_after(run);
    standing_ = Standing::fails;
}

// 25.1. Work that fails after 15 s would otherwise pass each trial.
bool TrackRecord::is_any_lasting(Time now) const {
    const Duration needed = std::max(trial_, 2 * longest_early_run_);
    return std::ranges::any_of(runs_, [&](const auto& entry) {
        const Run& run = entry.second;
        return now >= run.began + needed + run.lateness;
    });
}

// Whether the fault may be that of the shard, or a single mishap, and not that of the host.
bool TrackRecord::is_excused(Time now, const Run& run) const {
    const bool may_be_poisoned = failed_shards_.size() == 1;
    const bool is_first_crash = now >= run.began + early() && now < first_failed_at_ + trial_;
    return is_any_lasting(now) || (may_be_poisoned && (run.had_company || !runs_.empty())) || is_first_crash;
}

// 25.3. A host that gets shards without asking is no worse than the others: the work fails everywhere.
void TrackRecord::wait_after(const Run& run) {
    if (run.is_last_resort) {
        wait_ = trial_;
    } else if (run.is_trial || standing_ != Standing::fails) {
        wait_ = std::clamp(2 * wait_, trial_, 30 * trial_);
    }
}

// Before each change: stores what time alone has made true.
void TrackRecord::remember(Time now) {
    standing_ = standing(now);
    if (standing_ == Standing::fails || now < failed_at_ + memory()) return;
    failed_shards_.clear();
    failures_ = 0;
    first_failed_at_ = never;
    last_failure_.clear();
    longest_early_run_ = wait_ = {};
}

// --- Waiting ---

void TrackRecord::note_offer(Time now) {
    if (trial_expected_until_ == never) trial_expected_until_ = now + early();
}

void TrackRecord::note_pause(Time now) {
    remember(now);
    active_at_ = now;
}

void TrackRecord::expect_trial(Time now) {
    note_offer(now);
    trial_expected_until_ = std::max(trial_expected_until_, now + trial_);
}

// --- What it says ---

// Only workers get trials, so elsewhere a failure has to fade (25.6).
Standing TrackRecord::standing(Time now) const {
    if (is_any_lasting(now)) return Standing::works;
    const bool has_faded = standing_ == Standing::fails && runs_.empty() && now >= active_at_ + memory();
    return has_faded ? Standing::untried : standing_;
}

bool TrackRecord::asks(Time now) const {
    const Standing is = standing(now);
    return runs_.empty() && (is == Standing::untried || (is == Standing::fails && now >= failed_at_ + wait_));
}

void TrackRecord::add_to(WorkReport& report, Time now) const {
    report.standing = standing(now);
    if (report.shards == 0) return;
    report.asks = asks(now);
    for (const auto& [shard, failed_at] : failed_shards_) {
        if (now < failed_at + 2 * trial_) report.failed.push_back(static_cast<std::uint8_t>(shard));
    }
}

void TrackRecord::add_to(WorkStatus& status, Time now) const {
    status.standing = standing(now);
    status.runs = runs_.size();
    status.lasts_after = std::max(trial_, 2 * longest_early_run_);
    if (!runs_.empty()) status.lasts_after += runs_.begin()->second.lateness;
    status.awaits_trial = status.shards != 0 && status.standing == Standing::untried && now < trial_expected_until_;
    if (status.standing == Standing::fails) status.next_trial = std::max(failed_at_ + wait_, now) - now;
    if (status.standing != Standing::fails && now >= failed_at_ + memory()) return;
    status.failures = failures_;
    status.last_failure = last_failure_;
}

}  // namespace bellwether::protocol
