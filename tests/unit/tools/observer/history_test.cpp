#include "tools/observer/history.hpp"

#include <gtest/gtest.h>

#include "tests/unit/tools/observer/saying.hpp"

namespace bellwether::chaos {
namespace {

using namespace std::chrono_literals;

TEST(History, AnAnnouncementIsBelievedFromItsReceiptUntilItsDeadline) {
    History history;
    history.hear(at(10ms), leads("alpha", 1000, at(150ms)));
    const auto believed = history.believed();
    ASSERT_EQ(believed.size(), 1U);
    EXPECT_EQ(believed[0].node, "alpha");
    EXPECT_EQ(believed[0].begin, at(10ms));
    EXPECT_EQ(believed[0].end, at(150ms));
}

// One incarnation of the follower bravo, which is heard twice a second.
void hear_bravo(History& history, protocol::Duration from, protocol::Duration until, std::uint64_t incarnation = 7) {
    for (protocol::Duration time = from; time <= until; time += 500ms) {
        protocol::Announcement announcement = follows("bravo", "alpha", 1000);
        announcement.incarnation = {incarnation};
        announcement.clock = at(time);
        history.hear(at(time), announcement);
    }
}

std::size_t misses_at(protocol::Duration end, History history) {
    history.close(at(end));
    return history.misses().size();
}

TEST(History, AKillHasMissedIfItsDaemonRunsOnOrIsNeverHeard) {
    for (const char* line : {"kill bravo", "term bravo", "kill", "kill brave"}) {
        History history;
        hear_bravo(history, 0s, 5s);
        history.mark(at(1s), line);
        history.close(at(5s));
        EXPECT_EQ(history.misses().size(), 1U) << line;
        EXPECT_TRUE(history.marks().empty()) << line;
    }
}

TEST(History, AKillHasMissedThoughALaterOneHits) {
    History history;
    hear_bravo(history, 0s, 6s);
    history.mark(at(1s), "kill bravo");
    history.mark(at(4s), "restart bravo");
    history.mark(at(6s), "kill bravo");
    history.close(at(20s));
    ASSERT_EQ(history.misses().size(), 1U);
    EXPECT_EQ(history.misses()[0].at, at(1s));
}

TEST(History, AKillHasNotMissedIfItIsSlowOrItsNodeIsDownAlready) {
    History history;
    hear_bravo(history, 0s, 4s);
    history.mark(at(1s), "kill bravo");
    history.mark(at(5s), "kill bravo");
    history.mark(at(6s), "restart bravo");
    hear_bravo(history, 6s, 10s, 8);
    history.mark(at(7s), "join w1");
    history.mark(at(7s), "kill w1");
    EXPECT_EQ(misses_at(10s, history), 0U);
}

TEST(History, AKillHasNotMissedIfTheObserverHearsTheNextDaemonBeforeItReadsTheMark) {
    History history;
    hear_bravo(history, 0s, 1s);
    history.late(at(1s), at(2s));
    hear_bravo(history, 2s, 10s, 8);
    history.mark(at(2001ms), "kill bravo");
    EXPECT_EQ(misses_at(10s, history), 0U);
}

TEST(History, ATermHasNotMissedIfTheShutdownOutlastsTheNextMark) {
    History history;
    hear_bravo(history, 0s, 8s);
    history.mark(at(1s), "term bravo");
    history.mark(at(2s), "restart bravo");
    hear_bravo(history, 9s, 15s, 8);
    EXPECT_EQ(misses_at(15s, history), 0U);
}

TEST(History, ADeadlineThatMovesOnInTimeLeavesNoSeam) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(50ms), leads("alpha", 1000, at(200ms)));
    history.hear(at(200ms), leads("alpha", 1000, at(350ms)));
    ASSERT_EQ(history.believed().size(), 1U);
    EXPECT_EQ(history.believed()[0].end, at(350ms));
}

TEST(History, ADeadlineThatMovesOnTooLateLeavesOne) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(151ms), leads("alpha", 1000, at(300ms)));
    ASSERT_EQ(history.believed().size(), 2U);
    EXPECT_EQ(history.believed()[0].end, at(150ms));
    EXPECT_EQ(history.believed()[1].begin, at(151ms));
}

TEST(History, BeliefEndsWhenTheNodeSaysSo) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(40ms), follows("alpha", "", 0));
    EXPECT_EQ(history.believed()[0].end, at(40ms));
}

TEST(History, WhatCameAfterItsDeadlineIsBelievedByNobody) {
    History history;
    history.hear(at(200ms), leads("alpha", 1000, at(150ms)));
    EXPECT_TRUE(history.believed().empty());
}

TEST(History, AnotherTokenOfTheSameNodeIsAnotherLeadership) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(50ms), leads("alpha", 1001, at(200ms)));
    ASSERT_EQ(history.believed().size(), 2U);
    EXPECT_EQ(history.believed()[0].end, at(50ms));
}

TEST(History, WhatIsOlderIsDropped) {
    History history;
    auto late = leads("alpha", 1000, at(150ms));
    history.hear(at(0ms), follows("alpha", "", 0));
    late.seq = 0;
    history.hear(at(1ms), late);
    EXPECT_TRUE(history.believed().empty());
    EXPECT_EQ(history.announcements(), 1U);
}

TEST(History, KeepsWhenANodeFirstNamedALeader) {
    History history;
    history.hear(at(1ms), follows("bravo", "alpha", 1000));
    history.hear(at(2ms), follows("bravo", "alpha", 1000));
    history.hear(at(3ms), follows("bravo", "", 0));
    history.hear(at(4ms), follows("bravo", "charlie", 2000));
    ASSERT_EQ(history.told().size(), 2U);
    EXPECT_EQ(history.told()[0].at, at(1ms));
    EXPECT_EQ(history.told()[1].leader, "charlie");
}

TEST(History, AMarkIsAVerbAndANode) {
    History history;
    history.mark(at(1ms), "kill alpha");
    history.mark(at(2ms), "");
    history.mark(at(3ms), "restart alpha");
    ASSERT_EQ(history.marks().size(), 2U);
    EXPECT_TRUE(history.marks()[0].silences());
    EXPECT_EQ(history.marks()[0].node, "alpha");
    EXPECT_FALSE(history.marks()[1].silences());
}

void hear_follower(History& history, protocol::Duration time, const std::string& node, const std::string& leader,
                   std::uint64_t token) {
    protocol::Announcement announcement = follows(node, leader, token);
    announcement.clock = at(time);
    history.hear(at(time), announcement);
}

TEST(AnUnheardLeader, IsOneThatWasNamedWhileItsDaemonWasNotHeard) {
    History history = killed_leader();
    hear_follower(history, 900ms, "bravo", "alpha", 3000);
    hear_follower(history, 901ms, "charlie", "alpha", 3000);
    hear_follower(history, 2s, "charlie", "pod~3f9a", 4000);
    history.close(at(5s));
    ASSERT_EQ(history.unheard().size(), 2U);
    EXPECT_EQ(history.unheard()[0].leader, "alpha");
    EXPECT_EQ(history.unheard()[1].leader, "pod");
}

TEST(AnUnheardLeader, IsNoneThatWasKilledAsItWonOrIsNamedLate) {
    History history = killed_leader();
    hear_follower(history, 1s, "charlie", "", 0);
    hear_follower(history, 1005ms, "delta", "charlie", 3000);
    hear_follower(history, 3s, "echo", "alpha", 1000);
    hear_follower(history, 4s, "foxtrot", "bravo", 0);
    history.close(at(9s));
    EXPECT_TRUE(history.unheard().empty());
}

TEST(AnUnheardLeader, IsNoneWhoseWordWasOnItsWayAtTheBeginningOrTheEnd) {
    History history;
    hear_follower(history, 0ms, "bravo", "alpha", 1000);
    hear_follower(history, 5ms, "alpha", "", 0);
    hear_follower(history, 990ms, "bravo", "alpha", 2000);
    history.close(at(1s));
    EXPECT_TRUE(history.unheard().empty());
}

}  // namespace
}  // namespace bellwether::chaos
