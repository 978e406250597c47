#include "protocol/workers/failure_series.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

class AFailureSeries : public ::testing::Test {
protected:
    bool repeats_after(Duration run) {
        now += run;
        series.add(now, now - run, run);
        return series.repeats(now);
    }

    FailureSeries series{1min};
    Time now{1h};
};

TEST_F(AFailureSeries, BeginsAnewAfterALongRunOrTenQuietMinutes) {
    EXPECT_FALSE(repeats_after(1s));
    EXPECT_TRUE(repeats_after(59s));
    EXPECT_FALSE(repeats_after(60s));
    EXPECT_FALSE(repeats_after(1s));
    now += 10min;
    EXPECT_FALSE(repeats_after(1s));
    EXPECT_EQ(series.first(), now);
}

TEST_F(AFailureSeries, CountsTheShardsOfOneProcessAsOne) {
    for (int shard = 0; shard < 3; ++shard) series.add(now + 1s, now, 1s);
    EXPECT_FALSE(series.repeats(now + 1s));
}

TEST_F(AFailureSeries, CountsShardsThatEndInTurn) {
    for (const Duration end : {4s, 6s, 8s}) series.add(now + end, now + end - 4s, 4s);
    EXPECT_TRUE(series.repeats(now + 8s));
}

}  // namespace
}  // namespace bellwether::protocol
