#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/status/looks.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// The heartbeat is 50 ms and the lease 300 ms.
Status status_with(std::int64_t round_trip_us, std::uint64_t write_us) {
    Status status = seen_mesh();
    status.peers[0].round_trip = round_trip_us * 1us;
    return as_received(status, {{"store_usual_write_us", write_us}});
}

std::vector<std::string> too_slow(const Status& status) {
    Findings found;
    look_at_timing(found, status);
    std::vector<std::string> sentences;
    for (const Finding& finding : found) sentences.push_back(finding.sentence + "; " + finding.remedy);
    return sentences;
}

TEST(TooSlow, IsNothingThatALeaseAllowsFor) { EXPECT_THAT(too_slow(status_with(249'000, 299'000)), IsEmpty()); }

TEST(TooSlow, IsARoundTripThatLeavesNoTimeForHeartbeats) {
    EXPECT_THAT(too_slow(status_with(260'000, 500)),
                ElementsAre(AllOf(HasSubstr("the round trip to bravo takes 260 ms"), HasSubstr("a lease of 300 ms"),
                                  HasSubstr("set timing.lease to 700 ms"))));
}

TEST(TooSlow, IsNotAPeerThatWasHeardLongAgo) {
    Status status = status_with(260'000, 500);
    status.peers[0].heard_ago = 5s;
    EXPECT_THAT(too_slow(status), IsEmpty());
}

TEST(TooSlow, IsADiskThatTakesLongerThanALease) {
    EXPECT_THAT(too_slow(status_with(1000, 400'000)),
                ElementsAre(AllOf(HasSubstr("takes 400 ms"), HasSubstr("set timing.lease to 900 ms"))));
}

TEST(TooSlow, IsNothingOfAnAnswerWithoutFields) { EXPECT_THAT(too_slow(Status{}), IsEmpty()); }

}  // namespace
}  // namespace bellwether::protocol
