#include "protocol/history/shard_events.hpp"

#include <gtest/gtest.h>

#include "protocol/history/sentence.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

// `previous` led until `end_ms`.
Change shard_move(const std::string& election, const std::string& previous, const std::string& leader,
                  Cause cause = Cause::crashed, std::chrono::milliseconds gap = 300ms, std::uint64_t end_ms = 1000) {
    Change change{.election = *ElectionName::parse(election),
                  .leader = leader,
                  .term = {2},
                  .previous = previous,
                  .previous_term = {1},
                  .unix_ms = end_ms + static_cast<std::uint64_t>(gap.count()),
                  .cause = cause,
                  .shards = 12};
    if (!previous.empty()) change.gap = gap;
    change.sentence = sentence(change, {.self = "c", .previous = {.node = previous, .cause = cause}});
    return change;
}

std::string labels_of_events(const std::vector<Change>& changes) {
    std::string labels;
    for (const ShardEvent& event : events_of(changes)) labels += (labels.empty() ? "" : ", ") + event.label;
    return labels;
}

TEST(ShardEvents, TellAFailoverOnceWithItsLongestGap) {
    const auto events = events_of({shard_move("orders-0", "a", "c"), shard_move("orders-3", "a", "b"),
                                   shard_move("orders-6", "a", "c", Cause::crashed, 9s)});
    ASSERT_EQ(events.size(), 1U);
    EXPECT_EQ(events[0].label, "3 shards of orders");
    EXPECT_EQ(events[0].longest, 2U);
    EXPECT_EQ(events[0].summary.sentence,
              "b and c took over from a after 9 s without a leader: the daemon of a was killed or crashed, while its "
              "host stayed up");
}

TEST(ShardEvents, TellTheStartAndTheReturnOfAHostOnce) {
    const auto events =
        events_of({shard_move("orders-0", "", "b", Cause::first), shard_move("orders-1", "", "c", Cause::first),
                   shard_move("orders-0", "b", "a", Cause::preempted, 2ms),
                   shard_move("orders-1", "c", "a", Cause::preempted, 3ms)});
    ASSERT_EQ(events.size(), 2U);
    EXPECT_EQ(events[0].summary.sentence, "b and c each got a share: no earlier leader is known");
    EXPECT_EQ(events[1].summary.sentence,
              "a took over from b and c after 3 ms: the shards are spread over the hosts, and a gets its share");
}

TEST(ShardEvents, GiveNoShardAnOwnerAfterItsLoss) {
    EXPECT_EQ(labels_of_events({shard_move("orders-1", "", "a", Cause::first),
                                shard_move("orders-1", "a", "", Cause::job_failed),
                                shard_move("orders-0", "", "a", Cause::first)}),
              "orders-1, orders-1, orders-0");
}

TEST(ShardEvents, JoinTheWaysInWhichOneFailureEndsShards) {
    EXPECT_EQ(labels_of_events({shard_move("orders-0", "a", "b", Cause::cut_off),
                                shard_move("orders-3", "a", "b", Cause::lease_late)}),
              "2 shards of orders");
}

TEST(ShardEvents, KeepApartOtherSetsHostsCausesAndTimes) {
    const Change first = shard_move("orders-0", "a", "b");
    for (const Change& other :
         {shard_move("mail-1", "a", "b"), shard_move("orders-1", "c", "b"), shard_move("orders-1", "a", ""),
          shard_move("orders-1", "a", "b", Cause::drain), shard_move("orders-1", "a", "b", Cause::job_failed),
          shard_move("orders-1", "a", "b", Cause::crashed, 300ms, 7000), first}) {
        EXPECT_EQ(labels_of_events({first, other}), "orders-0, " + other.election.str()) << other.sentence;
    }
    EXPECT_EQ(labels_of_events({shard_move("orders-0", "a", "b", Cause::transfer),
                                shard_move("orders-3", "a", "b", Cause::transfer)}),
              "orders-0, orders-3");
}

TEST(ShardEvents, LeaveElectionsAloneThatOnlyHaveSuchNames) {
    std::vector<Change> changes{shard_move("web-1", "a", "b"), shard_move("web-2", "a", "b")};
    for (Change& change : changes) change.shards = 0;
    EXPECT_EQ(labels_of_events(changes), "web-1, web-2");
    EXPECT_EQ(events_of(changes)[0].summary, changes[0]);
}

TEST(ShardEvents, ListEachMoveForThePage) {
    Frame frame;
    MapWriter map{frame};
    write_fields(map, events_of({shard_move("orders-0", "a", "b", Cause::drain, 2ms),
                                 shard_move("orders-3", "a", "c", Cause::drain, 3ms)})[0]);
    EXPECT_EQ(to_json(frame),
              R"({"set":"orders","unix_ms":1003,"cause":"drain","planned":true,)"
              R"("sentence":"2 shards of orders: b and c took over from a after 3 ms: a was drained","gap_us":3000,)"
              R"("moves":[{"shard":0,"previous":"a","leader":"b"},{"shard":3,"previous":"a","leader":"c"}]})");
}

TEST(ShardEvents, FoldWorkThatFailsAgainAndAgain) {
    std::vector<Change> changes{shard_move("orders-0", "a", "b", Cause::job_failed, 0ms, 1000)};
    for (std::uint64_t second = 100; second < 130; ++second) {
        const bool is_even = second % 2 == 0;
        changes.push_back(shard_move(is_even ? "orders-0" : "orders-1", is_even ? "a" : "b", "c", Cause::job_failed,
                                     0ms, 1000 * second));
    }
    changes.push_back(shard_move("orders-0", "c", "a", Cause::preempted, 2ms, 140'000));
    const auto events = with_repetitions_folded(events_of(changes));
    ASSERT_EQ(events.size(), 3U);
    EXPECT_EQ(events[1].label, "2 shards of orders");
    EXPECT_EQ(events[1].repetition, "30 times in 29 s");
    EXPECT_EQ(events[1].summary.previous, "a and b");
    EXPECT_EQ(events[2].summary.cause, Cause::preempted);
}

}  // namespace
}  // namespace bellwether::protocol
