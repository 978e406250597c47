#include "tools/run/lease_end.hpp"

#include <gtest/gtest.h>

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;

class TheMarginOfRun : public ::testing::Test {
protected:
    void extend_for(protocol::Duration time, protocol::Duration left) {
        for (const protocol::Time end = clock_ + time; clock_ < end; clock_ += 50ms) lease_.extend(clock_ + left, left);
    }
    [[nodiscard]] protocol::Duration margin() const { return lease_.margin(); }

private:
    protocol::Time clock_{};
    LeaseEnd lease_{0ms};
};

TEST_F(TheMarginOfRun, GrowsAtOnceWithTheLease) {
    extend_for(1s, 300ms);
    extend_for(50ms, 1100ms);
    EXPECT_EQ(margin(), 110ms);
}

TEST_F(TheMarginOfRun, OutlastsTheLateExtensionsOfAnOutage) {
    for (protocol::Duration healthy = 2s; healthy < 4s; healthy += 50ms) {
        extend_for(healthy, 1100ms);
        extend_for(1100ms, 200ms);
        EXPECT_EQ(margin(), 110ms);
    }
}

TEST_F(TheMarginOfRun, FollowsAShorterLeaseAfterTwoOfTheLongOnes) {
    extend_for(100s, 18s);
    extend_for(36100ms, 5s);
    EXPECT_EQ(margin(), 500ms);
}

}  // namespace
}  // namespace bellwether::run
