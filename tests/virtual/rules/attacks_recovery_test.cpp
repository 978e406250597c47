// The histories that broke earlier versions of the rules, continued: restarts, lost disks, clocks and hand-overs.
#include <gtest/gtest.h>

#include "tests/virtual/mesh/cluster.hpp"
#include "tests/virtual/mesh/stage.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// A replaced disk: the voter that elected the leader forgets it, and the leader is cut off with its followers.
TEST(AgainstAReplacedDisk, AVoterWithAReplacedDiskDoesNotVoteTwiceInATerm) {
    Cluster cluster{{.nodes = 3}};
    cluster.elapse_until(all_follow(3));
    const Term first = cluster.leaderships()[0].term;
    // Only 1 and 3 know of the term; 2 was asleep to it.
    cluster.kill(1);
    cluster.wipe(1);
    cluster.cut(1, 3);
    cluster.start(1);
    cluster.elapse(3s);
    for (const Leadership& led : cluster.leaderships()) {
        EXPECT_TRUE(led.term > first || led.leader.node == NodeId{3});
    }
    EXPECT_TRUE(cluster.status(1).new_state) << "2 alone does not meet every quorum";
    cluster.heal();
    cluster.elapse(1s);
    EXPECT_FALSE(cluster.status(1).new_state);
    EXPECT_GE(cluster.disk(1).floor, first);
}

// The same after a second restart: the new state is durable.
TEST(AgainstAReplacedDisk, ASecondRestartDoesNotEndTheNewState) {
    Cluster cluster{{.nodes = 3}};
    cluster.elapse_until(all_follow(3));
    cluster.kill(1);
    cluster.wipe(1);
    cluster.isolate(1);
    cluster.start(1);
    cluster.elapse(500ms);
    cluster.kill(1);
    cluster.start(1);
    cluster.elapse(1s);
    EXPECT_TRUE(cluster.status(1).new_state);
    EXPECT_TRUE(cluster.disk(1).new_state);
}

// The same by heartbeats that were still in flight from before the restart.
TEST(AgainstAReplacedDisk, HeartbeatsInFlightFromBeforeDoNotEndTheNewState) {
    Cluster cluster{{.nodes = 3}};
    cluster.elapse_until(all_follow(3));
    cluster.elapse(100ms);
    cluster.hold(2, 1, Channel::heartbeats);
    cluster.hold(3, 1, Channel::heartbeats);
    cluster.elapse(100ms);
    cluster.kill(1);
    cluster.wipe(1);
    cluster.start(1);
    cluster.cut_one_way(1, 2);
    cluster.cut_one_way(1, 3);
    cluster.elapse(350ms);
    cluster.release(2, 1, Channel::heartbeats);
    cluster.release(3, 1, Channel::heartbeats);
    cluster.elapse(500ms);
    EXPECT_TRUE(cluster.status(1).new_state) << "nobody has echoed this incarnation yet";
}

// 7.9. A heartbeat shows the term of a vote, but not its candidate. So a candidate that outlasted the quarantine of a
// replaced disk would take the voter's second vote in that term for the first one.
TEST(AgainstAReplacedDisk, AFrozenCandidateDoesNotWinATermThatAnotherNodeHasWon) {
    std::optional<Heartbeat> old_claim;
    std::optional<VoteRequest> late_request;
    Cluster cluster{{.nodes = 5, .priorities = {{1, 0}, {2, 0}, {3, 0}}}};
    cluster.elapse_until(all_follow(5));
    cluster.be_witnessed([&](const auto& host, Time, Time, const Event&, const Actions& actions) {
        for (const Action& action : actions) {
            const auto* published = std::get_if<Publish>(&action);
            if (published != nullptr && host.id() == NodeId{5} && !old_claim) old_claim = published->heartbeat;
        }
    });
    cluster.elapse(5s);
    for (const Id node : cluster.nodes()) cluster.isolate(node);
    cluster.elapse(1s);

    // 5 campaigns for term 2. It counts the vote of 1, and freezes while its own vote is being written.
    cluster.on_wire([&](Id from, Id to, const Message& message) {
        const auto* request = std::get_if<VoteRequest>(&message);
        if (request == nullptr || from != 5 || to != 2 || late_request) return true;
        late_request = *request;
        return false;
    });
    cluster.write_slowly(5, 20ms);
    cluster.heal(5, 1);
    cluster.heal(5, 2);
    cluster.elapse_until({"5 campaigns", [&](const Cluster&) { return late_request.has_value(); }});
    cluster.elapse(5ms);
    cluster.isolate(5);
    cluster.elapse(5ms);
    cluster.pause(5);

    // 1 gets an empty disk, hears of no term 2, and helps 4 to win that term.
    cluster.kill(1);
    cluster.wipe(1);
    cluster.start(1);
    for (const Id node : std::initializer_list<Id>{2, 3, 4}) cluster.heal(1, node);
    cluster.elapse(2s);
    cluster.heal(3, 4);
    cluster.elapse_until(leads(4));
    ASSERT_EQ(cluster.leaderships().back().term, late_request.value().term);
    cluster.kill(4);
    cluster.elapse(1s);

    // The claim of term 1 binds 1 to 5 again. Then 5 wakes, and its request reaches 2.
    cluster.inject(1, {.from = {5}, .message = old_claim.value()});
    cluster.heal(5, 1);
    cluster.heal(5, 2);
    cluster.resume(5);
    cluster.elapse(2ms);
    cluster.inject(2, {.from = {5}, .message = late_request.value()});
    cluster.elapse_until(leads(5));
    EXPECT_EQ(cluster.leaderships().back().term, Term{3});
}

// First boot with uneven crossing: some end it earlier than others, and all get through.
TEST(AgainstAnUnevenFirstBoot, AFirstBootWithUnevenCrossingComesThrough) {
    for (int uneven = 0; uneven < 12; ++uneven) {
        Cluster cluster{{.nodes = 4, .asleep = {2, 3, 4}, .first_boot = true}};
        for (const Id node : std::initializer_list<Id>{2, 3, 4}) {
            cluster.elapse(Duration{37ms} * ((uneven + node) % 9));
            cluster.start(node);
        }
        cluster.cut(1, 4);
        cluster.elapse(250ms);
        cluster.heal();
        cluster.elapse_until(somebody_leads(), 2s);
        cluster.elapse(1s);
        for (const Id node : cluster.nodes()) {
            EXPECT_TRUE(cluster.has_failed() || !cluster.status(node).new_state) << "node " << node;
        }
    }
}

// A wiped voter has forgotten which D it promised: it waits for more than the own one.
TEST(AgainstAShortenedLease, AWipedVoterWaitsForALongerPromiseThanItMakes) {
    StageOptions options = witness();
    options.stored.new_state = true;
    options.in_quarantine = true;
    Stage stage{options};
    stage.elapse(1190ms);
    stage.peer(3).campaign({5});
    EXPECT_EQ(stage.ask(3, {5}), Verdict::quarantine);
}

// A request leaves a queue after its candidate has let go.
TEST(AgainstAQueuedRequest, ARequestFromAQueueIsRefusedWhenItsCandidateHasLetGo) {
    Cluster cluster{{.nodes = 3}};
    cluster.elapse(290ms);
    cluster.hold(3, 1, Channel::votes);
    cluster.hold(3, 2, Channel::votes);
    cluster.elapse(30ms);
    ASSERT_EQ(cluster.election(3).role, RoleName::candidate);
    cluster.elapse(50ms);
    cluster.release(3, 1, Channel::votes);
    cluster.release(3, 2, Channel::votes);
    cluster.elapse_until(somebody_leads(), 1s);
    cluster.elapse(2s);
    EXPECT_FALSE(cluster.has_failed());
}

// A paused leader wakes with old acks in its buffers; a subscriber of it may believe what was published, not more.
TEST(AgainstAPausedLeader, APausedLeaderThatWakesSaysNothing) {
    for (const Duration span : {Duration{280ms}, Duration{295ms}, Duration{300ms}, Duration{310ms}, Duration{2s}}) {
        Cluster cluster{{.nodes = 3}};
        cluster.subscribe(3);
        cluster.subscribe(2);
        cluster.elapse_until(all_follow(3));
        cluster.elapse(1s);
        cluster.pause(3);
        cluster.elapse(span);
        cluster.resume(3);
        cluster.elapse(3s);
        EXPECT_FALSE(cluster.has_failed());
    }
}

// A stopped clock: the lease looks alive on the leader's own clock. The higher claim deposes it, and is an alarm.
TEST(AgainstWrongClocks, AStoppedClockIsCaughtByTheHigherClaimAndTokensStillGrow) {
    Cluster cluster{{.nodes = 3}};
    cluster.invariants().clocks_are_in_bounds = false;
    cluster.elapse_until(all_follow(3));
    cluster.elapse(1s);
    cluster.run_clock_fast(3, -999'999);
    cluster.pause(3);
    cluster.elapse(1s);
    cluster.run_clock_fast(3, 0);
    cluster.resume(3);
    cluster.elapse(100ms);
    EXPECT_EQ(cluster.election(3).leader, NodeId{2});
    EXPECT_EQ(cluster.status(3).clock_alarms, 1U);
    EXPECT_GT(cluster.leaderships().back().token, cluster.leaderships().front().token);
}

// Within the bound on their rates clocks need no such luck.
TEST(AgainstWrongClocks, ClocksWithinTheirBoundMakeNoTwoLeaders) {
    for (const int fast : {-1, 0, 1}) {
        Cluster cluster{{.nodes = 3}};
        for (const Id node : cluster.nodes()) {
            cluster.subscribe(node);
            cluster.run_clock_fast(node, node == 3 ? -10'000 * fast : 10'000 * fast);
        }
        cluster.elapse_until(all_follow(3));
        cluster.elapse(1s);
        cluster.isolate(3);
        cluster.elapse_until(leads(2), 1s);
        cluster.elapse(1s);
        EXPECT_FALSE(cluster.has_failed());
    }
}

// A subscriber reads valid_until, leaves, and acts: "nobody is subscribed" is no reason to release at once.
TEST(AgainstADepartedSubscriber, ASubscriberThatHasLeftIsStillWaitedFor) {
    Cluster cluster{{.nodes = 3}};
    cluster.subscribe(3);
    cluster.elapse_until(all_follow(3));
    cluster.elapse(505ms);
    cluster.subscribe(3, false);
    const Time believed = cluster.announcement(3).valid_until.value();
    const Duration left = believed - cluster.announcement(3).clock;
    EXPECT_GT(left, 100ms);
    const TrueTime asked = cluster.now();
    cluster.stepdown(3);
    cluster.elapse_until(leads(2), 1s);
    EXPECT_GT(cluster.now() - asked, 50ms);
    EXPECT_FALSE(cluster.has_failed());
}

// The daemon restarts: its announcements are of another incarnation, and in order within it.
TEST(AgainstARestartedDaemon, AnnouncementsOfARestartedDaemonNameItsNewIncarnation) {
    Cluster cluster{{.nodes = 3}};
    cluster.elapse_until(all_follow(3));
    const Announcement before = cluster.announcement(1);
    cluster.kill(1);
    cluster.start(1);
    cluster.elapse(200ms);
    EXPECT_GT(cluster.announcement(1).incarnation, before.incarnation);
    EXPECT_EQ(cluster.announcement(1).leader_id, NodeId{3});
}

// A restarted voter, in quarantine, hears the claim of an old leader below the term it voted for before the crash.
TEST(AgainstAClaimBelowTheVote, ARestartedVoterDoesNotBindToAClaimBelowItsVote) {
    StageOptions options = witness();
    options.stored.elections = {{ElectionName{}, {6}, {{2}, {201}}}};
    options.in_quarantine = true;
    Stage stage{options};
    stage.peer(3).lead({5});
    EXPECT_EQ(stage.bound_to(), nobody);
}

// An old leader's hand-over is long over when its "I have let go, 2 is my heir" arrives: it leads again by then.
TEST(AgainstALateHandOverMessage, ALateWordOfAnEarlierHandOverFreesNobody) {
    Stage stage{{.self = 2}};
    stage.peer(3).lead({5});
    Heartbeat late = stage.peer(3).heartbeat;
    late.sent = stage.peer(3).next_sent();
    late.elections = {stage.peer(3).view};
    late.elections[0].stands = Stands::none;
    late.elections[0].heir = {2};
    stage.peer(3).lead({6});
    stage.hear(3, late);
    EXPECT_EQ(stage.bound_to(), NodeId{3});
    EXPECT_TRUE(stage.sent<VoteRequest>().empty());
}

// fsync of 60 to 90 ms with a campaign timeout of 50 ms and a single voter.
TEST(AgainstASlowDisk, ASingleVoterWithASlowDiskLeads) {
    for (const Duration latency : {Duration{60ms}, Duration{90ms}}) {
        Cluster cluster{{.nodes = 1, .write_latency = latency}};
        cluster.elapse_until(leads(1), 500ms);
        EXPECT_EQ(cluster.leaderships().at(0).term, Term{1});
    }
}

// Refusals count as failures: no storm of campaigns.
TEST(AgainstRepeatedRefusals, RefusalsEndInACoolDownNotInAStorm) {
    Stage stage{{.self = 3, .in_quarantine = true}};
    stage.silence();
    stage.peer(1).answers = stage.peer(2).answers = Verdict::voted;
    stage.elapse(600ms);
    EXPECT_LE(stage.election().campaigns, 4U);
    EXPECT_GE(stage.decisions(Rule::cool_down), 1U);
}

// A stale claim of the better-ranked old leader does not make its heir let go.
TEST(AgainstAStaleClaim, AStaleClaimOfTheOldLeaderDoesNotStopItsHeir) {
    Stage stage{{.self = 2}};
    stage.peer(1).answers = stage.peer(3).answers = std::nullopt;
    stage.peer(3).lead({5});
    stage.peer(3).let_go(2);
    ASSERT_EQ(stage.role(), RoleName::candidate);
    stage.peer(3).restart();  // So that its words are news.
    stage.peer(3).lead({5});
    EXPECT_EQ(stage.role(), RoleName::candidate);
}

// Hand-overs back and forth under lost and held messages: no rule of their own is needed for safety.
TEST(AgainstHeldMessages, HandOversWithHeldMessagesNeverMakeTwoLeaders) {
    for (int held = 0; held < 24; ++held) {
        Cluster cluster{{.nodes = 3}};
        for (const Id node : cluster.nodes()) {
            cluster.subscribe(node, held % 2 == 0);
        }
        cluster.elapse_until(all_follow(3));
        cluster.elapse(Duration{13ms} * held);
        const Id from = static_cast<Id>(1 + held % 3);
        const Id to = static_cast<Id>(1 + (held + 1) % 3);
        const Channel channel = held % 4 < 2 ? Channel::votes : Channel::heartbeats;
        cluster.hold(from, to, channel);
        cluster.transfer(3, 1, 1s);
        cluster.elapse(Duration{7ms} * held);
        cluster.release(from, to, channel);
        cluster.elapse(3s);
        EXPECT_TRUE(somebody_leads().holds(cluster)) << cluster.story().all();
        ASSERT_FALSE(cluster.has_failed());
    }
}

// A restored backup: its incarnation is new and higher, its votes are old.
TEST(AgainstARestoredBackup, ARestoredBackupIsNewStateUntilItHasHeardEnough) {
    Cluster cluster{{.nodes = 3}};
    const Durable backup = cluster.disk(1);
    cluster.elapse_until(all_follow(3));
    const Term voted = cluster.disk(1).elections.at(0).term;
    cluster.elapse(10ms);  // The others have heard of it.
    cluster.kill(1);
    cluster.restore(1, backup);
    cluster.start(1);
    cluster.elapse(150ms);
    EXPECT_TRUE(cluster.status(1).new_state) << "the others know that it has voted";
    cluster.elapse(2s);
    EXPECT_FALSE(cluster.status(1).new_state);
    EXPECT_GE(cluster.disk(1).floor, voted);
    cluster.kill(3);
    cluster.elapse_until(leads(2), 1s);
}

}  // namespace
}  // namespace bellwether::tests
