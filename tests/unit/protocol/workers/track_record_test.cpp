#include "protocol/workers/track_record.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

class ATrackRecord : public ::testing::Test {
protected:
    void fail_after(Duration run, std::uint16_t shard = 0) {
        record.begin(now, shard, {});
        now += run;
        record.end(now, shard, Ending::failed);
    }

    // Until it asks for a trial.
    Duration wait() {
        const Time since = now;
        while (!record.asks(now)) now += 1s;
        return now - since;
    }

    TrackRecord record{10s};
    Time now{1h};
};

TEST_F(ATrackRecord, WorksWhenARunHasOutlastedTheTrialAndALateReportOfItsFailure) {
    record.begin(now, 0, 18s);
    EXPECT_EQ(record.standing(now + 27s), Standing::untried);
    EXPECT_EQ(record.standing(now + 28s), Standing::works);
}

TEST_F(ATrackRecord, DoublesItsWaitWithEachFailedTrialUpToFiveMinutes) {
    for (const Duration expected : {10s, 20s, 40s, 80s, 160s, 300s, 300s}) {
        fail_after(1s);
        EXPECT_EQ(wait(), expected);
    }
}

TEST_F(ATrackRecord, KeepsItsWaitShortWhileItGetsShardsWithoutAsking) {
    for (int round = 0; round < 100; ++round) fail_after(1s);
    EXPECT_EQ(wait(), 10s);
}

TEST_F(ATrackRecord, WaitsAfterATrialThatItsProcessHasGivenUp) {
    record.begin(now, 0, {});
    record.end(now, 0, Ending::given_up);
    EXPECT_EQ(record.standing(now), Standing::untried);
    EXPECT_EQ(wait(), 10s);
}

TEST_F(ATrackRecord, ExcusesOneCrashAfterALongRunAndNotTheSecond) {
    fail_after(2min);
    EXPECT_EQ(record.standing(now), Standing::works);
    fail_after(2min);
    EXPECT_EQ(record.standing(now), Standing::fails);
}

TEST_F(ATrackRecord, DoesNotExcuseALongRunWithoutASignOfLife) {
    record.begin(now, 0, {}, /*awaits_sign=*/true);
    record.end(now + 90s, 0, Ending::failed);
    EXPECT_EQ(record.standing(now + 90s), Standing::fails);
}

TEST_F(ATrackRecord, PassesAFunctionThatReturnsNoSoonerThanOneThatRuns) {
    for (const Time began = now; now <= began + 28s; now += 1s) {
        EXPECT_EQ(record.standing(now), Standing::untried);
        record.begin(now, 0, 18s);
        record.end(now, 0, Ending::succeeded);
    }
    EXPECT_EQ(record.standing(now), Standing::works);
}

TEST_F(ATrackRecord, ExcusesOneShardBesideOthersAndNotTwo) {
    record.begin(now, 9, {});
    fail_after(1s, 1);
    fail_after(1s, 1);
    EXPECT_EQ(record.standing(now), Standing::untried);
    fail_after(1s, 2);
    EXPECT_EQ(record.standing(now), Standing::fails);
}

TEST_F(ATrackRecord, ForgetsAFailureAfterTenMinutesThatWereNoPause) {
    fail_after(1s);
    record.note_pause(now + 9min);
    EXPECT_EQ(record.standing(now + 18min), Standing::fails);
    EXPECT_EQ(record.standing(now + 19min), Standing::untried);
}

TEST(GoodRunsWithLongWaitsBetween, PassTheTrialOnlyIfTheyAreMany) {
    TrackRecord record{10s};
    Time now{1h};
    for (int runs = 1; runs <= 6; ++runs, now += 11s) {
        record.begin(now, 0, {}, /*awaits_sign=*/false);
        record.end(now, 0, Ending::succeeded);
        EXPECT_EQ(record.standing(now) == Standing::works, runs == 6) << runs;
    }
}

}  // namespace
}  // namespace bellwether::protocol
