#include "protocol/history/timeline.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

// The times, in seconds, that a timeline at second 1000 gives to changes with these times. "?" marks the misdated.
std::string dated(const std::vector<std::uint64_t>& oldest_first) {
    std::vector<Change> changes;
    for (const std::uint64_t at : oldest_first) changes.insert(changes.begin(), {.leader = "a", .unix_ms = 1000 * at});
    std::string times;
    for (const TimelineEvent& each : timeline_of(changes, 1'000'000).events)
        times += (times.empty() ? "" : " ") + std::to_string(each.unix_ms / 1000) + (each.is_misdated ? "?" : "");
    return times;
}

TEST(ATimeline, MovesAChangeThatAWrongClockHasDatedToItsNeighbour) {
    EXPECT_EQ(dated({800, 900, 950}), "800 900 950");
    EXPECT_EQ(dated({800, 900, 10, 20, 950}), "800 900 900? 900? 950");
    EXPECT_EQ(dated({800, 2100, 950, 2160}), "800 950? 950 1000?");
}

TEST(ATimeline, HasTheNewestEventsAndSaysThatThereAreOlderOnes) {
    std::vector<Change> changes(most_timeline_events, Change{.leader = "a"});
    EXPECT_FALSE(timeline_of(changes, 0).has_older);
    changes.push_back({.leader = "oldest"});
    const Timeline timeline = timeline_of(changes, 0);
    EXPECT_TRUE(timeline.has_older);
    EXPECT_EQ(timeline.events.front().event.summary.leader, "a");
}

TEST(ATimeline, TellsAFaultFromAPlanAndAnOutageFromTheEndOfWork) {
    const auto of_loss = [](Cause cause) {
        return to_json(encode_timeline(timeline_of({{.previous = "a", .cause = cause}}, 0))).value();
    };
    EXPECT_THAT(of_loss(Cause::crashed), testing::HasSubstr(R"("fault":true,"outage":true)"));
    EXPECT_THAT(of_loss(Cause::shutdown), testing::HasSubstr(R"("fault":false,"outage":true)"));
    EXPECT_THAT(of_loss(Cause::session_ended), testing::HasSubstr(R"("fault":false,"outage":false)"));
}

}  // namespace
}  // namespace bellwether::protocol
