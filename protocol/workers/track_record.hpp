// How one service or set of shards has fared on this host: it is untried, it works, or it fails. This is the one memory
// of work that fails. The voters' plans and the probes only read it. docs/internals/rules.md, "Work that fails".
#pragma once

#include <cstdint>
#include <map>

#include "protocol/messages/messages.hpp"
#include "protocol/status/status.hpp"
#include "protocol/step/ending.hpp"

namespace bellwether::protocol {

// A service is the shard 0 here. Nothing needs a timer: each question is asked with the time.
class TrackRecord {
public:
    // All spans of these rules are multiples of `trial`.
    explicit TrackRecord(Duration trial) : trial_{trial} {}

    // `lateness`: so long after it has happened, a failure of this run may be told.
    // `awaits_sign`: the run counts only from its first sign of life.
    void begin(Time now, std::uint16_t shard, Duration lateness, bool awaits_sign = false);
    void note_sign_of_life(Time now, std::uint16_t shard);
    void note_hang_up(Time now, std::uint16_t shard);  // The run cannot last any more.
    void end(Time now, std::uint16_t shard, Ending ending);

    void note_offer(Time now);  // This host could take the work now.
    void note_pause(Time now);  // An operator keeps it from running now.
    void expect_trial(Time now);  // By the word of a voter.

    [[nodiscard]] Standing standing(Time now) const;
    [[nodiscard]] bool asks(Time now) const;
    [[nodiscard]] bool has_just_failed(Time now) const {
        return standing(now) == Standing::fails && now < failed_at_ + trial_;
    }
    [[nodiscard]] bool fails_without_run(Time now) const { return runs_.empty() && standing(now) == Standing::fails; }
    [[nodiscard]] bool is_any_lasting(Time now) const;
    [[nodiscard]] Duration age_of(Time now, std::uint16_t shard) const {
        return runs_.contains(shard) ? runs_.at(shard).age(now) : Duration{};
    }
    [[nodiscard]] Duration early() const { return 6 * trial_; }
    [[nodiscard]] Duration memory() const { return 60 * trial_; }
    void add_to(WorkReport& report, Time now) const;
    void add_to(WorkStatus& status, Time now) const;

private:
    struct Run {
        Time began{};  // never: it owes its first sign of life.
        Duration lateness{};
        bool had_company{};  // Another shard ran here when it began.
        bool is_trial{};  // The host had asked for it.
        bool is_last_resort{};  // The work failed here, and the host had not asked.
        bool has_hung_up{};

        [[nodiscard]] Duration age(Time now) const { return began == never ? Duration{} : now - began; }
    };

    void fail(Time now, std::uint16_t shard, const Run& run);
    [[nodiscard]] Duration time_to_last(const Run& run) const;
    void remember(Time now);
    void wait_longer(Time now);
    [[nodiscard]] bool has_faded(Time now) const;
    [[nodiscard]] Time trial_expected_until(Time now) const;

    Duration trial_;
    Standing standing_ = Standing::untried;
    std::map<std::uint16_t, Run> runs_;
    Time active_at_ = long_ago;  // The end of the last run, or the last moment of a pause.
    Time succeeds_since_ = never;
    Time trial_expected_until_ = never;  // never: this host has not been able to take the work yet.

    // Of the failures since there was none for `memory()`.
    std::map<std::uint16_t, Time> failed_shards_;  // With the last failure of each.
    std::size_t failures_ = 0;
    Time first_failed_at_ = never;
    Time failed_at_ = long_ago;
    Duration longest_early_run_{};
    Duration wait_{};
    Time asks_from_ = long_ago;
};

}  // namespace bellwether::protocol
