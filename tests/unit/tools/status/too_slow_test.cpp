#include "tools/cli/status/too_slow.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bellwether::cli {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// The heartbeat is 50 ms and the lease 300 ms.
Json status_with(std::uint64_t round_trip_us, std::uint64_t write_us) {
    return {
        {"heartbeat_ms", 50U},
        {"lease_ms", 300U},
        {"peers",
         Json::array({{{"name", "bravo"}, {"voter", true}, {"heard_ago_ms", 12U}, {"round_trip_us", round_trip_us}}})},
        {"counters", {{"store_usual_write_us", write_us}}}};
}

TEST(TooSlow, IsNothingThatALeaseAllowsFor) { EXPECT_THAT(too_slow(status_with(249'000, 299'000)), IsEmpty()); }

TEST(TooSlow, IsARoundTripThatLeavesNoTimeForHeartbeats) {
    EXPECT_THAT(too_slow(status_with(260'000, 500)),
                ElementsAre(AllOf(HasSubstr("the round trip to bravo takes 260 ms"), HasSubstr("a lease of 300 ms"),
                                  HasSubstr("set timing.lease to 700 ms"))));
}

TEST(TooSlow, IsNotAPeerThatWasHeardLongAgo) {
    Json status = status_with(260'000, 500);
    status["peers"][0]["heard_ago_ms"] = 5000U;
    EXPECT_THAT(too_slow(status), IsEmpty());
}

TEST(TooSlow, IsADiskThatTakesLongerThanALease) {
    EXPECT_THAT(too_slow(status_with(1000, 400'000)),
                ElementsAre(AllOf(HasSubstr("takes 400 ms"), HasSubstr("set timing.lease to 900 ms"))));
}

TEST(TooSlow, IsNothingOfAnAnswerWithoutFields) { EXPECT_THAT(too_slow(Json::object()), IsEmpty()); }

}  // namespace
}  // namespace bellwether::cli
