#include "node/sessions/session_registry.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <csignal>

#include <unistd.h>

#include "tests/support/session_registry.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
namespace session = protocol::session;

using protocol::Announcement;
using protocol::SessionEvent;
using protocol::SessionId;
using tests::ASessionRegistry;
using tests::Sleeper;

// --- Who it is ---

TEST_F(ASessionRegistry, WhoAnswersTheChallengeJoins) {
    const session::Campaign campaign{.election = *protocol::ElectionName::parse("jobs"),
                                     .metadata = {0x81, 0xa1, 'a', 0x01},
                                     .priority = protocol::Priority{5},
                                     .forks = true};
    say(alice, ourselves(), campaign);
    EXPECT_TRUE(events.empty()) << "it has not proved that it lives";
    say(alice, ourselves(), session::Answer{last_told<session::Challenge>(alice).nonce});
    ASSERT_EQ(events.size(), 1U);
    const auto join = std::get<protocol::SessionJoin>(std::get<SessionEvent>(events.front()).news);
    EXPECT_EQ(join.election, campaign.election);
    EXPECT_EQ(join.metadata, campaign.metadata);
    EXPECT_EQ(join.priority, campaign.priority);
    EXPECT_TRUE(join.forks);
}

TEST_F(ASessionRegistry, AWrongNonceIsRefusedAndForgotten) {
    say(alice, ourselves(), session::Campaign{});
    const std::uint64_t nonce = last_told<session::Challenge>(alice).nonce;
    say(alice, ourselves(), session::Answer{nonce + 1});
    EXPECT_EQ(refusal(alice), "unknown");
    say(alice, ourselves(), session::Answer{nonce});
    EXPECT_EQ(refusal(alice), "unknown");
    EXPECT_TRUE(events.empty());
    EXPECT_EQ(counter("watched_processes"), 0U);
}

TEST_F(ASessionRegistry, NoAnswerInTimeIsRefusedAndForgotten) {
    say(alice, ourselves(), session::Campaign{});
    const std::uint64_t nonce = last_told<session::Challenge>(alice).nonce;
    EXPECT_EQ(registry.next_deadline(), now + time_to_answer);
    registry.expire(now + time_to_answer - 1ns);
    EXPECT_TRUE(told(alice).empty());
    registry.expire(now + time_to_answer);
    EXPECT_EQ(refusal(alice), "unknown");
    EXPECT_EQ(registry.next_deadline(), protocol::never);
    say(alice, ourselves(), session::Answer{nonce});
    EXPECT_EQ(refusal(alice), "unknown");
    EXPECT_EQ(counter("watched_processes"), 0U);
}

TEST_F(ASessionRegistry, APidThatWasReusedFoolsNobody) {
    // The process that connected is dead, its number another's: the latter has no connection to answer through, and
    // the answer of a child that inherited the connection is too late once the death is seen.
    Sleeper sleeper;
    say(alice, itself(sleeper), session::Campaign{});
    const std::uint64_t nonce = last_told<session::Challenge>(alice).nonce;
    sleeper.kill();
    sleeper.reap();
    say(alice, itself(sleeper), session::Answer{nonce});
    EXPECT_EQ(refusal(alice), "unknown");
    EXPECT_TRUE(events.empty());
}

TEST_F(ASessionRegistry, AProcessThatIsDeadAlreadyIsRefused) {
    Sleeper sleeper;
    sleeper.kill();
    sleeper.reap();
    say(alice, itself(sleeper), session::Campaign{});
    EXPECT_EQ(refusal(alice), "unknown");
}

TEST_F(ASessionRegistry, WhoCannotBeSeenJoinsAtOnceAndLivesByWhatItSays) {
    const SessionId id = join(alice, out_of_sight);
    say(alice, out_of_sight, session::Alive{});
    EXPECT_TRUE(is_told<protocol::SessionAlive>(id));
    EXPECT_EQ(counter("watched_processes"), 0U);
}

TEST_F(ASessionRegistry, NoTwoSessionsHaveOneNumberOrOneConnection) {
    const SessionId first = join(alice, ourselves());
    const SessionId second = join(bob, ourselves());
    EXPECT_NE(first, second);
    say(alice, ourselves(), session::Campaign{});
    EXPECT_EQ(refusal(alice), "exists");
    EXPECT_TRUE(is_told<protocol::SessionLost>(first)) << "whoever is refused acts no more, and is not waited for";
    EXPECT_TRUE(told(bob).empty());
}

// --- What it says ---

TEST_F(ASessionRegistry, WhoIsNoSessionIsToldSo) {
    for (const session::FromProcess& message :
         std::vector<session::FromProcess>{session::Alive{}, session::Revoked{.token = {1001}}, session::Resign{},
                                           session::Holds{.pid = 1}, session::Answer{.nonce = 1}}) {
        say(alice, ourselves(), message);
        EXPECT_EQ(refusal(alice), "unknown");
    }
    EXPECT_TRUE(events.empty());
}

TEST_F(ASessionRegistry, HandsOnWhatASessionSays) {
    const SessionId id = join(alice, ourselves());
    say(alice, ourselves(), session::Alive{});
    EXPECT_TRUE(is_told<protocol::SessionAlive>(id));
    say(alice, ourselves(), session::Revoked{.token = {1001}});
    ASSERT_EQ(events.size(), 1U);
    EXPECT_EQ(std::get<protocol::SessionRevoked>(std::get<SessionEvent>(events.front()).news).token.value, 1001U);
    events.clear();
    say(alice, ourselves(), session::Resign{});
    EXPECT_TRUE(is_told<protocol::SessionResign>(id));
}

TEST_F(ASessionRegistry, WhoHasResignedMayCampaignAgainAtOnce) {
    const SessionId first = join(alice, ourselves());
    say(alice, ourselves(), session::Resign{});
    events.clear();
    const SessionId second = join(alice, ourselves());
    EXPECT_NE(first, second);
    registry.perform(protocol::SessionOver{first});
    say(alice, ourselves(), session::Alive{});
    EXPECT_TRUE(is_told<protocol::SessionAlive>(second));
}

TEST_F(ASessionRegistry, WhoMayNotHaveASessionIsToldSo) {
    registry.hear(now, alice, ourselves(), Forbidden{"user 1000 may only watch"});
    EXPECT_EQ(refusal(alice), "forbidden");
    EXPECT_TRUE(events.empty());
}

TEST_F(ASessionRegistry, WhoSpeaksNonsenseIsASessionNoMore) {
    const SessionId id = join(alice, ourselves());
    registry.hear(now, alice, ourselves(), protocol::BadRequest{0, "pid must be a number"});
    EXPECT_EQ(last_told<session::Refused>(alice).text, "pid must be a number");
    EXPECT_TRUE(is_told<protocol::SessionLost>(id));
    say(alice, ourselves(), session::Alive{});
    EXPECT_EQ(refusal(alice), "unknown");
}

TEST_F(ASessionRegistry, WhoWasRefusedIsToldNothingMoreAndIsWatchedUntilItIsOver) {
    Sleeper sleeper;
    const SessionId id = join(alice, itself(sleeper));
    registry.perform(protocol::TellSession{id, session::Refused{"silent", "nothing was heard"}});
    EXPECT_EQ(refusal(alice), "silent");
    registry.perform(protocol::TellSession{id, session::Extended{}});
    EXPECT_TRUE(told(alice).empty());
    sleeper.kill();
    EXPECT_TRUE(is_told<protocol::SessionGone>(id));
}

TEST_F(ASessionRegistry, NothingIsLeftOfASessionThatIsOver) {
    Sleeper sleeper;
    const SessionId id = join(alice, ourselves());
    say(alice, ourselves(), session::Holds{sleeper.pid()});
    (void)told(alice);
    EXPECT_EQ(counter("sessions"), 1U);
    EXPECT_EQ(counter("watched_processes"), 2U);
    registry.perform(protocol::SessionOver{id});
    EXPECT_EQ(counter("sessions"), 0U);
    EXPECT_EQ(counter("watched_processes"), 0U);
    EXPECT_TRUE(sleeper.is_running());
    say(alice, ourselves(), session::Alive{});
    EXPECT_EQ(refusal(alice), "unknown");
}

TEST_F(ASessionRegistry, MoreSessionsThanThereMayBeAreRefused) {
    for (std::uint64_t i = 0; i < max_sessions; ++i) say({Interface::control, i}, out_of_sight, session::Campaign{});
    EXPECT_EQ(events.size(), max_sessions);
    say(bob, out_of_sight, session::Campaign{});
    EXPECT_EQ(refusal(bob), "limit");
}

// --- What others say of it ---

class ASessionThatLeads : public ASessionRegistry {
protected:
    ASessionThatLeads() {
        tell(session::Granted{token, now + 1s, now});
        tell(session::Extended{token, last_deadline, now});
    }
    void tell(const session::FromNode& message) { registry.perform(protocol::TellSession{id, message}); }
    void say_that_it_has_stopped() { registry.hear(now, alice, out_of_sight, Hearsay{token}); }

    const protocol::Token token{1001};
    const protocol::Time last_deadline = now + 2s;
    const SessionId id = join(alice, out_of_sight);
};

TEST_F(ASessionThatLeads, IsToldAndWaitedForIfAnotherProcessSaysThatItHasStopped) {
    say_that_it_has_stopped();
    EXPECT_EQ(refusal(alice), "stopped");
    EXPECT_TRUE(is_told<protocol::SessionLost>(id));
}

TEST_F(ASessionThatLeads, HasStoppedAtItsLastDeadlineIfAnotherProcessAnswersTheRevoke) {
    tell(session::Revoke{.token = token, .deadline = now + 10s});
    say_that_it_has_stopped();
    tell(session::Extended{token, now + 3s, now});
    EXPECT_EQ(registry.next_deadline(), last_deadline);
    registry.expire(last_deadline - 1ns);
    EXPECT_TRUE(events.empty());
    registry.expire(last_deadline);
    EXPECT_TRUE(is_told<protocol::SessionRevoked>(id));
    tell(session::Extended{token, now + 4s, now});  // It was on its way from the loop.
    EXPECT_EQ(last_told<session::Revoke>(alice).token, token) << "no later deadline";
    EXPECT_EQ(registry.next_deadline(), protocol::never);
}

TEST_F(ASessionThatLeads, EndsIfTheHandOverWouldNotWaitForItsLastDeadline) {
    tell(session::Revoke{.token = token, .deadline = now + 1s});
    say_that_it_has_stopped();
    EXPECT_EQ(refusal(alice), "stopped");
}

TEST_F(ASessionThatLeads, KeepsItsNextTokenWhateverIsSaidOfTheLastOne) {
    tell(session::Revoke{.token = token, .deadline = now + 10s});
    say_that_it_has_stopped();
    tell(session::Granted{{1002}, now + 3s, now});
    say_that_it_has_stopped();
    tell(session::Extended{{1002}, now + 4s, now});
    EXPECT_EQ(last_told<session::Extended>(alice).valid_until, now + 4s);
    registry.expire(now + 1h);
    EXPECT_TRUE(events.empty());
}

// --- Announcements ---

TEST_F(ASessionRegistry, AnnouncesOnlyWhatIsNewToTheSessionsOfItsElection) {
    join(alice, ourselves());
    join(bob, ourselves(), {.election = *protocol::ElectionName::parse("jobs")});
    Announcement announcement{.cluster = "mesh", .node = "a", .incarnation = life, .seq = 1};
    registry.announce(announcement);
    EXPECT_EQ(last_told<Announcement>(alice), announcement);
    announcement.seq = 2;
    announcement.clock = now;
    registry.announce(announcement);
    EXPECT_TRUE(told(alice).empty());
    announcement.leader = "b";
    announcement.leader_id = {2};
    registry.announce(announcement);
    EXPECT_EQ(last_told<Announcement>(alice), announcement);
    EXPECT_TRUE(told(bob).empty());
}

TEST_F(ASessionRegistry, TellsALaterSessionOfTheElectionWhatTheOthersKnow) {
    join(alice, ourselves());
    const Announcement announcement{.cluster = "mesh", .node = "a", .incarnation = life, .seq = 1};
    registry.announce(announcement);
    say(bob, out_of_sight, session::Campaign{});
    const SessionId id = std::get<SessionEvent>(events.back()).session;
    registry.perform(protocol::TellSession{id, session::Joined{id.value}});
    EXPECT_EQ(last_told<Announcement>(bob), announcement);
}

TEST_F(ASessionRegistry, SendsNoNewsToWhoWantsNone) {
    join(alice, ourselves(), {.news = false});
    join(bob, ourselves());
    registry.announce({.cluster = "mesh", .node = "a", .incarnation = life, .seq = 1});
    EXPECT_FALSE(told(bob).empty());
    EXPECT_TRUE(told(alice).empty());
}

}  // namespace
}  // namespace bellwether::node
