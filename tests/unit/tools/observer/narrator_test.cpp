#include "tools/observer/narrator.hpp"

#include <gtest/gtest.h>

#include "tests/unit/tools/observer/saying.hpp"

namespace bellwether::chaos {
namespace {

TEST(Narrator, NamesEachLeaderOnceWhenTheAnnouncementsHaveArrived) {
    Narrator narrator;
    EXPECT_EQ(narrator.news({}, at(0ms)), "");
    const History history = killed_leader();
    EXPECT_EQ(narrator.news(history, at(305ms)), "");
    EXPECT_EQ(narrator.news(history, at(330ms)),
              "  alpha leads, token 1000\n  bravo leads 200 ms after the kill, token 2000\n");
    EXPECT_EQ(narrator.news(history, at(340ms)), "");
}

TEST(Narrator, CountsFromAFaultThatCameBeforeALapse) {
    Narrator narrator;
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    EXPECT_EQ(narrator.news(history, at(50ms)), "  alpha leads, token 1000\n");
    history.mark(at(100ms), "cut alpha");
    history.hear(at(160ms), leads("alpha", 1000, at(300ms)));
    EXPECT_EQ(narrator.news(history, at(200ms)), "  alpha is still the leader, but could not act for 10 ms\n");
    history.late(at(390ms), at(400ms));
    history.hear(at(400ms), leads("bravo", 2000, at(550ms)));
    EXPECT_EQ(narrator.news(history, at(450ms)), "  bravo leads about 300 ms after the cut, token 2000\n");
}

TEST(Narrator, SaysWhyANodeTakesTheLeadBackAndNamesOtherElections) {
    Narrator narrator;
    History history = killed_leader();
    (void)narrator.news(history, at(350ms));
    auto back = leads("alpha", 3000, at(1s));
    back.reason = protocol::Reason::preempted;
    history.hear(at(500ms), back);
    EXPECT_EQ(narrator.news(history, at(550ms)), "  alpha leads because it outranks bravo, token 3000\n");
    back.election = *protocol::ElectionName::parse("jobs");
    history.hear(at(600ms), back);
    EXPECT_EQ(narrator.news(history, at(650ms)), "  jobs: alpha leads, token 3000\n");
}

}  // namespace
}  // namespace bellwether::chaos
