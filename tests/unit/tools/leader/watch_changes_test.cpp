#include "tools/cli/leader/watch_changes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/base/params.hpp"

namespace bellwether::cli {
namespace {

using namespace std::chrono_literals;
using client::News;
using protocol::Reason;
using protocol::Time;
using ::testing::Contains;

// A command that takes no time, and what it was told.
class ChangesForACommand : public ::testing::Test {
protected:
    void say(const std::string& leader, std::uint64_t token, Reason reason = Reason::elected,
             const char* election = "default") {
        News news{.kind = News::Kind::changed, .announcement = {}, .frame = {}, .received = now};
        news.announcement.election = *protocol::ElectionName::parse(election);
        news.announcement.leader = leader;
        news.announcement.token = {token};
        news.announcement.reason = reason;
        last = news;
        changes.hear(news);
    }
    void fall_silent() {
        last.kind = News::Kind::unknown;
        last.received = now;
        changes.hear(last);
    }
    // Each call the command ends and is told the next change.
    std::string next() {
        const auto state = changes.next(now);
        if (!state) return "nothing";
        return state->election.str() + ":" + (state->leader.empty() ? "none" : state->leader);
    }
    std::string after(protocol::Duration span) {
        now += span;
        return next();
    }

    WatchChanges changes;
    News last;
    Time now{1h};
};

TEST_F(ChangesForACommand, BeginWithThePresentStateAndComeOnce) {
    say("alpha", 1001);
    EXPECT_EQ(next(), "nothing");  // More may be known in a moment.
    EXPECT_EQ(after(20ms), "default:alpha");
    say("alpha", 1001, Reason::renewed);
    EXPECT_EQ(after(1s), "nothing");
    EXPECT_EQ(changes.due(), protocol::never);
}

TEST_F(ChangesForACommand, ForgetOnlyElectionsThatAreOverAndTold) {
    say("", 0, Reason::session_ended, "idle");
    EXPECT_EQ(after(20ms), "idle:none");
    say("", 0, Reason::session_ended, "gone");
    fall_silent();
    EXPECT_EQ(after(20ms), "gone:none");
    say("alpha", 1001, Reason::elected, "led");
    EXPECT_EQ(after(20ms), "led:alpha");
    fall_silent();
    for (std::size_t number = 0; number < protocol::max_elections; ++number) {
        say("", 0, Reason::session_ended, ("lock" + std::to_string(number)).c_str());
        fall_silent();
    }
    now += 20ms;
    for (std::size_t number = 0; number < protocol::max_elections; ++number) ASSERT_NE(next(), "nothing");
    EXPECT_EQ(after(10s), "led:none");

    say("", 0, Reason::session_ended, "idle");
    say("", 0, Reason::session_ended, "gone");
    EXPECT_EQ(after(20ms), "gone:none");  // This name is new again.
    EXPECT_EQ(next(), "nothing");
}

TEST_F(ChangesForACommand, AreOnlyTheNewestAfterASlowCommand) {
    say("alpha", 1001);
    EXPECT_EQ(after(20ms), "default:alpha");
    say("", 0, Reason::lease_lost);
    say("bravo", 2001);
    say("charlie", 3001);
    EXPECT_EQ(after(10s), "default:charlie");
    EXPECT_EQ(after(10s), "nothing");
    say("", 0, Reason::lease_lost);
    say("charlie", 3001);
    EXPECT_EQ(after(10s), "nothing");  // It is as it was.
}

TEST_F(ChangesForACommand, IncludeTheSameLeaderWithANewToken) {
    say("alpha", 0);
    EXPECT_EQ(after(20ms), "default:alpha");
    say("alpha", 1001);
    EXPECT_EQ(after(20ms), "nothing");  // Now the token is known.
    say("alpha", 2001);
    EXPECT_EQ(after(20ms), "default:alpha");
}

TEST_F(ChangesForACommand, AreNoneWhileADaemonRestartsQuickly) {
    say("alpha", 1001);
    EXPECT_EQ(after(20ms), "default:alpha");
    now += 1s;
    say("", 0, Reason::unknown);
    EXPECT_EQ(after(1s), "nothing");
    say("alpha", 1001);
    EXPECT_EQ(after(10s), "nothing");
}

TEST_F(ChangesForACommand, SayThatNoLeaderIsKnownWhenTheLastWordIsOutOfDate) {
    say("alpha", 1001);
    EXPECT_EQ(after(20ms), "default:alpha");
    say("", 0, Reason::unknown);
    EXPECT_EQ(changes.due(), Time{1h} + client::silence_limit);
    EXPECT_EQ(after(2900ms), "nothing");
    EXPECT_EQ(after(100ms), "default:none");
    EXPECT_EQ(after(10s), "nothing");
    say("alpha", 1001);
    EXPECT_EQ(after(20ms), "default:alpha");
    now += 3s;
    fall_silent();
    EXPECT_EQ(after(20ms), "default:none");
}

TEST_F(ChangesForACommand, SayThatNoLeaderIsKnownIfTheDaemonNeverSpeaks) {
    changes.expect({.node = "alpha"}, now);
    EXPECT_EQ(after(2900ms), "nothing");
    EXPECT_EQ(after(120ms), "default:none");
}

TEST_F(ChangesForACommand, ComeInTheOrderOfTheElectionsThatChanged) {
    say("alpha", 1001, Reason::elected, "jobs");
    now += 1ms;
    say("bravo", 1001, Reason::elected, "backups");
    EXPECT_EQ(after(1s), "jobs:alpha");
    EXPECT_EQ(next(), "backups:bravo");
    EXPECT_EQ(next(), "nothing");
}

TEST(TheEnvironmentOfACommand, HasTheValuesAsTheyAre) {
    protocol::Announcement state{.cluster = "demo", .node = "alpha", .leader = "alpha", .is_leader = true};
    state.token = {1001};
    state.metadata = {0x81, 0xa3, 'u', 'r', 'l', 0xa5, '$', '(', 'i', 'd', ')'};
    const auto environment = environment_of(state, "/run/x");
    EXPECT_THAT(environment, Contains("BELLWETHER_METADATA={\"url\":\"$(id)\"}"));
    EXPECT_THAT(environment, Contains("BELLWETHER_IS_LEADER=true"));
    EXPECT_THAT(environment, Contains("BELLWETHER_TOKEN=1001"));
    EXPECT_THAT(environment_of({}, ""), Contains("BELLWETHER_TOKEN="));
}

}  // namespace
}  // namespace bellwether::cli
