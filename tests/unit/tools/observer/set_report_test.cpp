// The report of a set of shards, its text and its picture.
#include "tools/observer/set_report.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/tools/observer/saying.hpp"
#include "tools/observer/set_picture.hpp"
#include "tools/observer/set_text.hpp"

namespace bellwether::chaos {
namespace {

using ::testing::HasSubstr;

// Two shards are observed for 10 s, and may wait for 1 s. w1 and w2 have joined.
class ObservedSet : public ::testing::Test {
protected:
    ObservedSet() {
        history.mark(at(0s), "join w1");
        history.mark(at(0s), "join w2");
    }

    void owns(const std::string& node, const std::string& shard, protocol::Duration from, protocol::Duration until) {
        auto announcement = leads(node, ++token_, at(until));
        announcement.election = *protocol::ElectionName::parse(shard);
        history.hear(at(from), announcement);
    }

    // w2 is killed at 4 s, and its deadline is at 4.3 s.
    void fail_over_at(protocol::Duration time) {
        owns("w1", "orders-0", 2s, 11s);
        owns("w2", "orders-1", 2s, 4300ms);
        history.mark(at(4s), "kill w2");
        owns("w1", "orders-1", time, 11s);
    }

    [[nodiscard]] SetReport set() const {
        return make_set_report(history, {*protocol::ElectionName::parse("orders"), 2, 1s}, at(0s), at(10s));
    }

    [[nodiscard]] std::string said() const { return set_summary(history, make_report(history), set()); }

    [[nodiscard]] nlohmann::ordered_json drawing() const {
        const Report report = make_report(history);
        return drawing_of_set({history, report, {"w1", "w2"}, at(0s), at(10s), {}}, set());
    }

    History history;

private:
    std::uint64_t token_{};
};

TEST_F(ObservedSet, AWaitCountsFromTheKill) {
    fail_over_at(4500ms);
    EXPECT_TRUE(set().is_good());
    EXPECT_THAT(set_timeline(history, set(), at(0s)),
                HasSubstr("4.000  kill w2\n    4.500  orders: w1 got 1 shard; no owner for 500 ms\n"));
    EXPECT_EQ(said(),
              "  orders: shards waited once for an owner: median 500 ms, longest 500 ms, limit 1 s\n"
              "  orders: shares at the end: w1 has 2\n"
              "  never two leaders, tokens only grew\n"
              "  no shard waited too long, the shares are even\n");
}

TEST_F(ObservedSet, ThePictureHasTheSharesAndTheOwners) {
    fail_over_at(4500ms);
    EXPECT_EQ(drawing()["verdict"], "good");
    const auto whole = drawing()["elections"][0];
    EXPECT_EQ(whole["led"][1].dump(), R"({"node":"w1","from":4500000,"until":10000000,"shards":2})");
    EXPECT_EQ(whole["owners"][1][0].dump(), R"({"node":"w2","from":2000000,"until":4000000})");
    EXPECT_EQ(whole["gaps"][0]["from"], 4'000'000);
}

TEST_F(ObservedSet, ALongWaitIsAFault) {
    fail_over_at(5200ms);
    EXPECT_FALSE(set().is_good());
    EXPECT_THAT(said(), HasSubstr("WAITED TOO LONG once: orders-1 had no owner for 1.2 s"));
    EXPECT_EQ(drawing()["title"], "A shard had no owner for more than 1 s");
    EXPECT_EQ(drawing()["verdict"], "bad");
}

TEST_F(ObservedSet, AShardThatNeverGetsAnOwnerWaitsAllTheTime) {
    owns("w1", "orders-0", 2s, 11s);
    owns("w2", "others-1", 2s, 11s);
    EXPECT_THAT(said(), HasSubstr("orders-1 had no owner for 10 s"));
    EXPECT_FALSE(set().is_even());
}

TEST_F(ObservedSet, AHostThatJoinsAgainMustGetItsShare) {
    fail_over_at(4500ms);
    history.mark(at(6s), "join w2");
    EXPECT_FALSE(set().is_good());
    EXPECT_THAT(said(), ::testing::AllOf(HasSubstr("at the end: w1 has 2, w2 has 0"), HasSubstr("UNEVEN SHARES")));
    EXPECT_EQ(drawing()["title"], "The shares are uneven at the end");
}

TEST_F(ObservedSet, TwoOwnersComeBeforeAllOtherFaults) {
    fail_over_at(4200ms);
    EXPECT_THAT(said(), ::testing::AllOf(HasSubstr("orders-1: TWO LEADERS for 100 ms"), HasSubstr("UNSAFE")));
    EXPECT_EQ(drawing()["title"], "Two leaders at once, for 100 ms");
    EXPECT_EQ(drawing()["elections"][0]["gaps"].back()["kind"], "two");
}

}  // namespace
}  // namespace bellwether::chaos
