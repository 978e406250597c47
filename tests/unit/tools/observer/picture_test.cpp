#include "tools/observer/picture.hpp"

#include <string>

#include <gtest/gtest.h>

#include "tests/unit/tools/observer/saying.hpp"

namespace bellwether::chaos {
namespace {

nlohmann::ordered_json drawn(const History& history) {
    const Report report = make_report(history);
    return drawing_of({.history = history,
                       .report = report,
                       .nodes = {"alpha", "bravo"},
                       .begin = at(0ms),
                       .end = at(1s),
                       .began_at = {}});
}

TEST(Picture, ShowsWhoLedAndHowLongThereWasNoLeader) {
    const auto drawing = drawn(killed_leader());
    EXPECT_EQ(drawing["title"], "Never two leaders, and tokens only grew");
    const auto& election = drawing["elections"][0];
    EXPECT_EQ(election["text"], "The leader was killed once. The next one led after 200 ms.");
    EXPECT_EQ(election["led"][0].dump(), R"({"node":"alpha","from":0,"until":250000,"token":1000})");
    EXPECT_EQ(election["gaps"][0].dump(),
              R"({"from":100000,"until":300000,"kind":"gap","name":"the failover","inexact":false})");
}

TEST(Picture, ANodeIsAwayUntilItIsBroughtBack) {
    History history = killed_leader();
    history.mark(at(400ms), "restart alpha");
    history.mark(at(500ms), "stop bravo");
    EXPECT_EQ(drawn(history)["away"].dump(),
              R"([{"node":"alpha","from":100000,"until":400000},{"node":"bravo","from":500000,"until":1000000}])");
}

TEST(Picture, ABlackoutShowsOnAllNodesAndAsksForNoTakeover) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(900ms)));
    history.mark(at(100ms), "blackout");
    history.mark(at(250ms), "heal");
    EXPECT_EQ(drawn(history)["away"].dump(),
              R"([{"node":"alpha","from":100000,"until":250000},{"node":"bravo","from":100000,"until":250000}])");
    EXPECT_TRUE(make_report(history).elections[0].unanswered.empty());
}

TEST(Picture, AChangeUpCloseCountsFromTheKill) {
    const auto change = drawn(killed_leader())["elections"][0]["changes"][0];
    EXPECT_EQ(change["text"], "alpha was killed");
    EXPECT_EQ(change["gap"], 200'000);
    EXPECT_EQ(change["view"]["zero"], 100'000);
    EXPECT_EQ(change["view"]["told"].size(), 3U) << "bravo, charlie and delta";
}

TEST(Picture, AHandOverNeedsNoMark) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    auto next = leads("bravo", 2000, at(300ms));
    next.reason = protocol::Reason::preempted;
    history.hear(at(151ms), next);
    EXPECT_EQ(drawn(history)["elections"][0]["changes"][0]["text"], "bravo took over, as it has the higher priority");
}

TEST(Picture, SaysWhatWentWrong) {
    History history;
    EXPECT_EQ(drawn(history)["title"], "No node led");
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(140ms), leads("bravo", 2000, at(300ms)));
    const auto drawing = drawn(history);
    EXPECT_EQ(drawing["title"], "Two leaders at once, for 10 ms");
    EXPECT_EQ(drawing["verdict"], "bad");
    EXPECT_EQ(drawing["elections"][0]["gaps"][0]["kind"], "two");
}

TEST(Picture, ANameCannotEndTheElementThatContainsIt) {
    const std::string name = "</script><img src=x onerror=alert(1)>";
    EXPECT_EQ(page_of({{"title", name}}).find(name), std::string::npos);
    EXPECT_NE(page_of({{"title", name}}).find(R"(\u003c/script>\u003cimg)"), std::string::npos);
}

}  // namespace
}  // namespace bellwether::chaos
