#include "protocol/workers/track_record.hpp"

#include <algorithm>

namespace bellwether::protocol {

// --- Runs ---

void TrackRecord::begin(Time now, std::uint16_t shard, Duration lateness, bool awaits_sign) {
    end(now, shard, Ending::interrupted);  // After a failed hand-over, the shard goes on under a new token.
    // Otherwise two good runs with a long wait between them would pass the trial.
    if (runs_.empty() && succeeds_since_ != never)
        succeeds_since_ += std::max(now - active_at_ - trial_ / 5, Duration{});
    const bool is_trial = asks(now);
    runs_[shard] = {.began = awaits_sign ? never : now,
                    .lateness = lateness,
                    .had_company = !runs_.empty(),
                    .is_trial = is_trial,
                    .is_last_resort = standing_ == Standing::fails && !is_trial};
}

void TrackRecord::note_sign_of_life(Time now, std::uint16_t shard) {
    if (runs_.contains(shard) && runs_.at(shard).began == never) runs_.at(shard).began = now;
}

void TrackRecord::note_hang_up(Time now, std::uint16_t shard) {
    remember(now);
    if (runs_.contains(shard)) runs_.at(shard).has_hung_up = true;
}

void TrackRecord::end(Time now, std::uint16_t shard, Ending ending) {
    remember(now);
    if (!runs_.contains(shard)) return;
    const Run run = runs_.extract(shard).mapped();
    active_at_ = now;
    if (is_failure(ending)) {
        fail(now, shard, run);
    } else if (ending == Ending::succeeded) {  // Such runs count together, so a function may return soon.
        succeeds_since_ = std::min(succeeds_since_, now);
        if (now >= succeeds_since_ + time_to_last(run)) standing_ = Standing::works;
    } else if (ending == Ending::given_up && run.is_trial && standing_ != Standing::works) {
        wait_longer(now);  // Each trial stops sound work, so one that has shown nothing is not repeated at once.
        expect_trial(asks_from_);
    }
}

void TrackRecord::fail(Time now, std::uint16_t shard, const Run& run) {
    std::erase_if(failed_shards_, [&](const auto& entry) { return now >= entry.second + early(); });
    failed_shards_[shard] = now;
    first_failed_at_ = std::min(first_failed_at_, now);
    failed_at_ = now;
    succeeds_since_ = never;
    ++failures_;

    const bool is_only_shard = failed_shards_.size() == 1 && (run.had_company || !runs_.empty());
    const Duration ran = run.age(now) < early() ? run.age(now) - run.lateness : Duration{};
    if (!is_only_shard) longest_early_run_ = std::max(longest_early_run_, ran);
    const bool is_first_crash = run.age(now) >= early() && now < first_failed_at_ + trial_;
    if (is_any_lasting(now) || is_only_shard || is_first_crash) return;  // The fault may not be that of the host.
    if (run.is_last_resort) {  // 25.3. The work fails everywhere, so this host is no worse than the others.
        longest_early_run_ = ran;
        wait_ = {};
    }
    if (run.is_last_resort || run.is_trial || standing_ != Standing::fails) wait_longer(now);
    standing_ = Standing::fails;
}

// 25.1. Work that fails after 15 s would otherwise pass each trial.
Duration TrackRecord::time_to_last(const Run& run) const {
    return std::max(trial_, 2 * longest_early_run_) + run.lateness;
}

bool TrackRecord::is_any_lasting(Time now) const {
    return std::ranges::any_of(runs_, [&](const auto& run) {
        return !run.second.has_hung_up && run.second.age(now) >= time_to_last(run.second);
    });
}

void TrackRecord::wait_longer(Time now) {
    wait_ = std::clamp(2 * wait_, trial_, 30 * trial_);
    asks_from_ = now + wait_;
}

// Before each change: stores what time alone has made true.
void TrackRecord::remember(Time now) {
    trial_expected_until_ = trial_expected_until(now);
    standing_ = standing(now);
    if (standing_ == Standing::fails || now < std::max(failed_at_, asks_from_ - wait_) + memory()) return;
    failures_ = 0;
    first_failed_at_ = never;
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
bool TrackRecord::has_faded(Time now) const {
    return standing_ == Standing::fails && runs_.empty() && now >= active_at_ + memory();
}

// When a failure has faded, a voter gets the same time to promise a trial as for a new worker.
Time TrackRecord::trial_expected_until(Time now) const {
    return has_faded(now) ? std::max(trial_expected_until_, active_at_ + memory() + early()) : trial_expected_until_;
}

Standing TrackRecord::standing(Time now) const {
    return is_any_lasting(now) ? Standing::works : has_faded(now) ? Standing::untried : standing_;
}

bool TrackRecord::asks(Time now) const {
    return runs_.empty() && standing(now) != Standing::works && now >= asks_from_;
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
    for (const auto& [shard, run] : runs_) status.runs += run.has_hung_up ? 0U : 1U;
    status.lasts_after = time_to_last(runs_.empty() ? Run{} : runs_.begin()->second);
    status.awaits_sign =
        !runs_.empty() && std::ranges::all_of(runs_, [](const auto& run) { return run.second.began == never; });
    status.awaits_trial = status.shards != 0 && status.standing == Standing::untried && now < trial_expected_until(now);
    if (status.standing == Standing::fails) status.next_trial = std::max(asks_from_, now) - now;
    if (status.standing == Standing::fails || now < failed_at_ + memory()) status.failures = failures_;
}

}  // namespace bellwether::protocol
