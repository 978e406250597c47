// docs/internals/rules.md 19.16, for random zones, lengths of slots and calls around a change of the clocks.
#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <random>

#include "protocol/jobs/calendar.hpp"
#include "protocol/jobs/runs.hpp"
#include "tests/support/job_records.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using protocol::jobs::Seconds;
using protocol::jobs::Slot;
using protocol::jobs::TimeOfDay;
using protocol::session::TimeForm;

struct ZoneWithChange {
    Seconds before{};
    Seconds after{};
    TimeOfDay change{};

    Seconds operator()(TimeOfDay time) const { return time < change ? before : after; }
};

// Its clocks change on the 15th of January. It is called for some slots before and after that, but not in each.
class JobInARandomZone {
public:
    explicit JobInARandomZone(unsigned seed) : dice_{seed} {
        zone.before = any_offset();
        zone.after = zone.before + one_of(std::array<Seconds, 6>{1h, -1h, 1h, -1h, 30min, -30min});
        zone.change = new_year + 14 * 24h + one_of(std::array{0h, 1h, 2h, 3h}) - zone.before;
        period = one_of(std::array<Seconds, 10>{1h, 2h, 3h, 4h, 6h, 12h, 24h, 24h, 48h, 7 * 24h});
        const Seconds into_slot = below(2) * below(period / 30min) * 30min;
        for (int number = -3 + below(3); number < 4; ++number) {
            const TimeOfDay shown = slot_at(zone.change).name().first + number * period + into_slot;
            const TimeOfDay time =
                std::max(shown - zone(shown - zone.before), std::min(shown - zone.before, zone.change));
            if (calls_.empty() || below(4) != 0) record(slot_at(time), time + below(2) * 1s, 0);
        }
    }

    [[nodiscard]] Slot slot_at(TimeOfDay time) const { return Slot::at(time, period, zone(time)); }
    [[nodiscard]] Seconds any_offset() { return below(4) == 0 ? 0s : (below(100) - 44) * 15min; }
    [[nodiscard]] int below(std::int64_t limit) { return static_cast<int>(dice_() % static_cast<unsigned>(limit)); }

    void record(const Slot& slot, TimeOfDay time, std::uint32_t round) {
        protocol::jobs::Record& run = calls_.emplace_back(job_record(static_cast<std::uint32_t>(calls_.size())));
        run.slot = slot;
        run.began = run.since = time;
        run.details.round = round;
        records.push_back(&run);
    }

    [[nodiscard]] std::vector<Slot> meant_by(TimeOfDay time, TimeForm form, Seconds offset) const {
        return slots_meant(records, Slot::at(time, period, offset), time, form);
    }
    [[nodiscard]] bool leads_to(const Slot& slot, TimeOfDay time, TimeForm form, Seconds offset) const {
        const std::vector<Slot> meant = meant_by(time, form, offset);
        return meant.size() == 1 && meant.front().name() == slot.name();
    }

    // As `bellwether jobs` has them two slots after the last call.
    [[nodiscard]] std::vector<Slot> listed() const {
        std::vector<Slot> slots;
        const protocol::jobs::Past past{.records = records, .now = calls_.back().slot.end() + 2 * period};
        for (const auto& row : list_runs({}, past, {}).runs) slots.push_back(row.slot);
        return slots;
    }

    ZoneWithChange zone;
    Seconds period{};
    protocol::jobs::Records records;

private:
    template <class List>
    List::value_type one_of(const List& list) {
        return list.at(dice_() % list.size());
    }

    std::mt19937 dice_;
    std::deque<protocol::jobs::Record> calls_;
};

constexpr unsigned random_zones = 2000;

TEST(TheTimeOfAPastSlot, EachPrintedSlotLeadsToItselfAlsoAfterLaterCalls) {
    for (unsigned seed = 0; seed < random_zones; ++seed) {
        JobInARandomZone job{seed};
        const std::vector<Slot> printed = job.listed();
        for (int later = 0; later < 2; ++later) {
            for (const Slot& slot : printed)
                ASSERT_TRUE(job.leads_to(slot, slot.begin, TimeForm::zoned, slot.utc_offset)) << seed << slot.word();
            const TimeOfDay next = job.records.back()->slot.end() + 3 * job.period;
            job.record(job.slot_at(next), next, 0);
        }
    }
}

TEST(TheTimeOfAPastSlot, TheBeginningThatARegularRunIsToldLeadsToItsSlotInAnyZone) {
    for (unsigned seed = 0; seed < random_zones; ++seed) {
        JobInARandomZone job{seed};
        for (const auto* run : job.records) {
            for (const TimeOfDay told : {run->slot.begin_in_zone(job.zone), run->slot.begin})
                ASSERT_TRUE(job.leads_to(run->slot, told, TimeForm::seconds, job.any_offset())) << seed;
        }
    }
}

TEST(TheTimeOfAPastSlot, ARunThatMakesUpIsToldWhatARegularOneWouldBeAndThatLeadsBack) {
    for (unsigned seed = 0; seed < random_zones; ++seed) {
        JobInARandomZone job{seed};
        const auto& last = *job.records.back();
        const bool is_called_late = last.slot.end() - last.began <= 1h;
        const bool has_changed_since = last.slot.utc_offset != job.zone.after;
        for (const Slot& slot : job.listed()) {
            if (!slot.is_local()) continue;
            job.record(slot, new_year + 100 * 24h, 1);
            const auto [time, offset] = offset_at_beginning(job.records, slot);
            const Slot granted{slot.local_begin(offset), slot.period, offset};
            const TimeOfDay in_its_zone = granted.begin_in_zone(job.zone);
            ASSERT_EQ(job.slot_at(in_its_zone).name(), slot.name()) << seed;
            for (const TimeOfDay told : {granted.begin, in_its_zone}) {
                const std::vector<Slot> meant = job.meant_by(told, TimeForm::seconds, job.any_offset());
                ASSERT_EQ(std::ranges::count(meant, slot.name(), &Slot::name), 1) << seed << slot.word();
                ASSERT_TRUE(meant.size() == 1 || (is_called_late && has_changed_since)) << seed << slot.word();
            }
        }
    }
}

TEST(TheTimeOfAPastSlot, TheDueTimeOfALateJobIsNotTakenForTheNextDayThatWasMadeUp) {
    protocol::jobs::Record call = job_record(0);
    call.began = call.since = new_year + 23h;
    call.slot = Slot::at(call.began, 24h, 0s);
    protocol::jobs::Record made_up = job_record(1);
    made_up.slot = Slot::at(new_year + 48h, 24h, 0s);
    made_up.details.round = 1;
    const TimeOfDay due = call.began + 24h;
    const Slot missed = Slot::at(due, 24h, 0s);
    EXPECT_EQ(slots_meant({&call, &made_up}, missed, due, TimeForm::seconds), (std::vector{missed, made_up.slot}));
}

// Written with the offset of a slot, the beginning of that slot is its name, and no instant.
TEST(TheTimeOfAPastSlot, AnInstantBetweenTwoCallsLeadsToItsSlotOrIsRefused) {
    unsigned instants = 0;
    unsigned refused = 0;
    for (unsigned seed = 0; seed < random_zones; ++seed) {
        JobInARandomZone job{seed};
        const TimeOfDay first = job.records.front()->began;
        const TimeOfDay last = job.records.back()->began;
        for (int tries = 0; tries < 20 && first < last; ++tries, ++instants) {
            const TimeOfDay any = first + Seconds{job.below((last - first).count())};
            const TimeOfDay time =
                tries % 2 == 0 ? any : std::max<TimeOfDay>(first, std::chrono::floor<std::chrono::hours>(any));
            const Seconds offset = tries % 3 == 0 ? job.zone(time) : job.any_offset();
            const auto begins_then = [&](Seconds by) { return Slot::at(time, job.period, by).begin == time; };
            const bool is_beginning = begins_then(job.zone.before) || begins_then(job.zone.after);
            if (is_beginning && begins_then(offset)) continue;
            const std::vector<Slot> meant =
                job.meant_by(time, is_beginning || tries < 10 ? TimeForm::zoned : TimeForm::seconds, offset);
            ASSERT_EQ(std::ranges::count(meant, job.slot_at(time).name(), &Slot::name), 1) << seed << ' ' << tries;
            refused += meant.size() > 1 ? 1U : 0U;
        }
    }
    EXPECT_LT(refused, instants / 10);
}

TEST(TheTimeOfAPastSlot, ADateIsThatDayOfTheJobAndATimeWithoutAZoneMustMeanOneSlotOnBothClocks) {
    protocol::jobs::Record run = job_record(0);
    run.slot = Slot::at(new_year + 12h, 24h, -5h);
    const auto meant = [&](Seconds time, TimeForm form) {
        std::string words;
        for (const Slot& slot : slots_meant({&run}, Slot::at(new_year + time, 24h, 0s), new_year + time, form))
            words += slot.word() + ' ';
        return words;
    };
    EXPECT_EQ(meant(48h, TimeForm::date), "2026-01-03T00:00:00-05:00 ");
    EXPECT_EQ(meant(62h, TimeForm::local), "2026-01-03T00:00:00-05:00 ");
    EXPECT_EQ(meant(50h, TimeForm::local), "2026-01-02T00:00:00-05:00 2026-01-03T00:00:00-05:00 ");
    EXPECT_EQ(meant(50h, TimeForm::none), "2026-01-03T00:00:00Z ") << "as released callers mean it";
}

TEST(TheTimeOfAPastSlot, APlannedTimeInUtcIsAnInstantForAJobOneHourAhead) {
    protocol::jobs::Record run = job_record(0);
    run.began = run.since = new_year + 23h + 30min;
    run.slot = Slot::at(run.began, 24h, 1h);
    EXPECT_EQ(slots_meant({&run}, Slot::at(run.began, 24h, 0s), run.began, TimeForm::planned), std::vector{run.slot});
}

TEST(TheTimeOfAPastSlot, TheBeginningThatAPackageGivesOutLeadsToItsSlotOrIsRefused) {
    for (unsigned seed = 0; seed < random_zones; ++seed) {
        JobInARandomZone job{seed};
        for (const auto* run : job.records) {
            const TimeOfDay told = run->slot.begin;
            const std::vector<Slot> meant = job.meant_by(told, TimeForm::planned, job.zone(told));
            ASSERT_EQ(std::ranges::count(meant, run->slot.name(), &Slot::name), 1) << seed;
        }
    }
}

}  // namespace
}  // namespace bellwether::tests
