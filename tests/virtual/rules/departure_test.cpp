// docs/internals/rules.md, "Hand-over": when it fails, and how a leader is drained, shut down, and stays away after a
// step-down. A test a rule, in the order of the page.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/virtual/mesh/leading.hpp"
#include "tests/virtual/mesh/led_by_session.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// "`unable` [...]: the leader leads on"
TEST(AFailedHandOver, WhenTheHeirIsUnableTheLeaderLeadsOn) {
    Leading leading;
    leading.stage.command(CommandKind::transfer, 2);
    leading.answer(2, TransferStep::unable);
    EXPECT_EQ(leading.stage.role(), RoleName::leader);
    EXPECT_EQ(leading.answered().reason, "unable");
    leading.stage.elapse(1s);
    EXPECT_EQ(leading.stage.role(), RoleName::leader);
}

// A step-down that names nobody tries the next one.
TEST(AFailedHandOver, AStepDownWithoutATargetGoesToTheNextBest) {
    Leading leading;
    leading.stage.command(CommandKind::stepdown);
    leading.answer(2, TransferStep::unable);
    EXPECT_EQ(leading.asked(), (std::vector<NodeId>{{2}, {1}}));
}

// "does not answer within D and one campaign timeout"
TEST(AFailedHandOver, WithoutAnAnswerInTimeTheLeaderLeadsOn) {
    Leading leading;
    leading.stage.command(CommandKind::transfer, 2);
    leading.stage.elapse(350ms - 1us);
    EXPECT_TRUE(leading.stage.of<Answer>().empty());
    leading.stage.elapse(1us);
    EXPECT_EQ(leading.answered().reason, "unable");
    EXPECT_EQ(leading.stage.role(), RoleName::leader);
    leading.answer(2, TransferStep::ready);
    leading.stage.elapse(10ms);
    EXPECT_EQ(leading.stage.role(), RoleName::leader) << "too late";
}

// When the leader, being preempted, asks its heir, which is unable each time; in tenths of a second.
std::vector<long> tries(Leading& leading, Duration span) {
    std::vector<long> times;
    for (Duration t{}; t < span; t += 100ms) {
        leading.stage.mark();
        leading.stage.elapse(100ms);
        if (!leading.asked().empty()) {
            times.push_back(static_cast<long>(t / 100ms));
            leading.answer(3, TransferStep::unable);
        }
    }
    return times;
}

// "the next try towards that node waits twice as long (to 10 min)"
TEST(AFailedHandOver, TheNextTryTowardsThatNodeWaitsTwiceAsLong) {
    Leading leading{{.self = 2, .in_quarantine = true}};
    const auto times = tries(leading, 100s);
    ASSERT_GE(times.size(), 4U);
    const auto wait = [&](std::size_t i) { return times[i + 1] - times[i]; };
    EXPECT_NEAR(static_cast<double>(wait(1)), 2.0 * static_cast<double>(wait(0)), 4);
    EXPECT_NEAR(static_cast<double>(wait(2)), 4.0 * static_cast<double>(wait(0)), 8);
}

TEST(AFailedHandOver, NoWaitIsLongerThanTenMinutes) {
    Leading leading{{.self = 2, .in_quarantine = true}};
    const auto times = tries(leading, 1h);
    long longest = 0;
    for (std::size_t i = 1; i < times.size(); ++i) {
        longest = std::max(longest, times[i] - times[i - 1]);
    }
    EXPECT_NEAR(static_cast<double>(longest), 6000, 20);
}

// "A drain without an able heir keeps leading..."
TEST(Draining, WithoutAnAbleHeirItKeepsLeading) {
    Leading leading;
    leading.stage.peer(1).view.eligible = leading.stage.peer(2).view.eligible = Eligible::no;
    leading.stage.elapse(60ms);
    leading.stage.command(CommandKind::drain, 0, 60s);
    leading.stage.elapse(2s);
    EXPECT_EQ(leading.stage.role(), RoleName::leader);
    EXPECT_EQ(leading.answered().reason, "no_heir");
}

TEST(Draining, ADrainThatIsRefusedChangesNothing) {
    Cluster cluster{{.more_elections = {"backups"}}};
    for (const Id node : {Id{1}, Id{2}}) {
        cluster.change(node, [](protocol::Setup& setup) { setup.elections[1].second.priority = Priority{0}; });
    }
    cluster.elapse(1s);
    const auto drain = cluster.drain_for_good(3);
    cluster.elapse(1s);
    EXPECT_EQ(cluster.answer(drain).value().reason, "no_heir");
    EXPECT_FALSE(cluster.status(3).draining);
    EXPECT_FALSE(cluster.disk(3).drained);
    EXPECT_EQ(cluster.leaderships().size(), 2U) << "the election that has a successor stays, too";
}

TEST(Draining, ADrainWhoseHandOverFailsIsTakenBackBeforeItIsRefused) {
    Cluster cluster{{.priorities = {{1, 0}}}};
    cluster.elapse(1s);
    cluster.stall_disk(2);
    const auto drain = cluster.drain_for_good(3);
    cluster.elapse(100ms);
    ASSERT_TRUE(cluster.disk(3).drained);
    cluster.elapse_until(is_answered(drain));
    EXPECT_EQ(cluster.answer(drain).value().reason, "no_heir");
    EXPECT_FALSE(cluster.status(3).draining);
    EXPECT_FALSE(cluster.disk(3).drained);
}

TEST(ALeaderThatMustGo, HandsOverAsSoonAsSomebodyIsAble) {
    Leading leading;
    leading.stage.peer(1).view.eligible = leading.stage.peer(2).view.eligible = Eligible::no;
    leading.stage.elapse(60ms);
    leading.stage.step(Checked{{.health = Health::fails}});
    leading.stage.elapse(1s);
    ASSERT_TRUE(leading.asked().empty());
    leading.stage.peer(1).view.eligible = Eligible::yes;
    leading.stage.elapse(60ms);
    EXPECT_EQ(leading.asked(), (std::vector<NodeId>{{1}}));
}

TEST(Draining, EveryoneWhoAskedForItIsAnswered) {
    Leading leading;
    Stage& stage = leading.stage;
    const auto first = stage.command(CommandKind::drain, 0, 60s);
    const auto second = stage.command(CommandKind::drain, 0, 60s);
    leading.answer(2, TransferStep::unable);
    leading.answer(1, TransferStep::unable);
    stage.elapse(1s);
    EXPECT_EQ(leading.answer_to(first).reason, "no_heir");
    EXPECT_EQ(leading.answer_to(second).reason, "no_heir");
}

TEST(Draining, WhoWaitsForItIsToldThatItWasEnded) {
    Leading leading;
    const auto drain = leading.stage.command(CommandKind::drain, 0, 60s);
    (void)leading.stage.command(CommandKind::undrain);
    EXPECT_FALSE(leading.answer_to(drain).done);
    EXPECT_EQ(leading.answer_to(drain).reason, "undrained");
}

// The hold it would be given ends with the leadership.
TEST(ATransferToTheLeaderItself, IsRefusedWhileItHandsOver) {
    Leading leading;
    (void)leading.stage.command(CommandKind::stepdown);
    const auto transfer = leading.stage.command(CommandKind::transfer, 3);
    EXPECT_FALSE(leading.answer_to(transfer).done);
    EXPECT_EQ(leading.answer_to(transfer).reason, "busy");
}

// "...a shutdown does not."
TEST(ShuttingDown, WithoutAnAbleHeirItLetsGoAllTheSame) {
    Leading leading;
    Stage& stage = leading.stage;
    stage.peer(1).view.eligible = stage.peer(2).view.eligible = Eligible::no;
    stage.subscribe();
    stage.elapse(60ms);
    const Time believed = stage.of<Announce>().back().announcement.valid_until.value();
    stage.command(CommandKind::shutdown);
    stage.elapse(believed - stage.now() - 1us);
    EXPECT_EQ(stage.role(), RoleName::leader) << "but not while somebody here may believe";
    EXPECT_TRUE(stage.of<Left>().empty());
    stage.elapse(60ms);
    EXPECT_EQ(stage.role(), RoleName::follower);
    EXPECT_EQ(stage.of<Left>().size(), 1U);
    EXPECT_TRUE(stage.heartbeat().leaving);
}

TEST(ShuttingDown, WhenAllWhoAreAskedAreUnableItLetsGoAllTheSame) {
    Leading leading;
    leading.stage.command(CommandKind::shutdown);
    leading.answer(2, TransferStep::unable);
    leading.answer(1, TransferStep::unable);
    leading.stage.elapse(110ms);
    EXPECT_EQ(leading.stage.role(), RoleName::follower);
    EXPECT_EQ(leading.stage.of<Left>().size(), 1U);
}

TEST(ShuttingDown, ANodeThatLeadsNothingLeavesAtOnce) {
    Leading leading;
    leading.stage.peer(2).lead({9});
    leading.stage.command(CommandKind::shutdown);
    leading.stage.elapse(2ms);
    EXPECT_EQ(leading.stage.of<Left>().size(), 1U);
}

TEST(ShuttingDown, AnHeirIsWaitedFor) {
    Leading leading;
    leading.stage.command(CommandKind::shutdown);
    leading.answer(2, TransferStep::ready);
    leading.stage.elapse(10ms);
    EXPECT_EQ(leading.stage.shown().heir, NodeId{2}) << "in several heartbeats: one may be lost";
    EXPECT_TRUE(leading.stage.of<Left>().empty());
    leading.stage.peer(2).lead({2});
    EXPECT_EQ(leading.stage.of<Left>().size(), 1U);
}

// "A node that stepped down or was drained is not eligible for the time given with the command"
TEST(SteppingDown, TheNodeIsNotEligibleForTheTimeGiven) {
    Leading leading;
    Stage& stage = leading.stage;
    stage.command(CommandKind::stepdown, 0, 5s);
    leading.answer(2, TransferStep::ready);
    const Time let_go = stage.now();
    stage.peer(2).lead({2});
    stage.elapse(let_go + 5s - 1ms - stage.now());
    EXPECT_EQ(stage.election().eligible, Eligible::no);
    stage.elapse(2ms);
    EXPECT_EQ(stage.election().eligible, Eligible::yes);
}

TEST(SteppingDown, ThatHoldsAlsoIfAnotherThanTheHeirTookOver) {
    Leading leading;
    leading.stage.command(CommandKind::stepdown, 0, 5s);
    leading.answer(2, TransferStep::ready);
    leading.stage.peer(1).lead({2});
    leading.stage.elapse(1s);
    EXPECT_EQ(leading.stage.election().eligible, Eligible::no);
}

TEST(SteppingDown, IfNobodyTakesOverItStandsAgain) {
    Leading leading;
    leading.stage.command(CommandKind::stepdown, 0, 5s);
    leading.answer(2, TransferStep::ready);
    leading.stage.peer(1).support({});
    leading.stage.peer(2).support({});
    leading.stage.elapse(300ms);
    EXPECT_EQ(leading.stage.role(), RoleName::leader) << "a step-down must not leave the mesh without a leader";
}

// "Later in that time it campaigns all the same when it has heard no claim for 4 D, and hands over again..."
TEST(SteppingDown, TheNodeLeadsAgainWhileNoOtherIsLeft) {
    Cluster cluster{{.priorities = {{1, 0}}}};
    cluster.elapse_until(all_follow(3));
    cluster.stepdown(3);
    cluster.elapse_until(all_follow(2));
    cluster.elapse(5s);
    cluster.kill(2);
    cluster.elapse_until(all_follow(3), 2s);
    cluster.start(2);
    cluster.elapse_until(all_follow(2), 1s);
    cluster.elapse_without(leads(3), 20s);
}

// "A drained node leads nothing."
TEST(Draining, ADrainedNodeDoesNotLeadWhenNoOtherIsLeft) {
    Cluster cluster{{.priorities = {{1, 0}}}};
    cluster.elapse_until(all_follow(3));
    cluster.drain(3);
    cluster.elapse_until(all_follow(2));
    cluster.kill(2);
    cluster.elapse_without(leads(3), 5s);
    EXPECT_TRUE(cluster.election(3).hindrance.ends_with(" more, and no other connected node may lead"));
}

// "One that is to last over restarts is on disk before it is answered, and so is its end."
TEST(Draining, ADrainThatOutlastsRestartsIsOnDiskBeforeItIsAnswered) {
    Stage stage{witness()};
    stage.hold_disk();
    stage.mark();
    stage.step(Command{.id = 7, .kind = CommandKind::drain, .keep = true});
    stage.elapse(1s);
    EXPECT_TRUE(stage.of<Answer>().empty());
    stage.let_disk_go();
    stage.elapse(5ms);
    ASSERT_EQ(stage.of<Answer>().size(), 1U);
    EXPECT_TRUE(stage.of<Answer>()[0].done);
    EXPECT_TRUE(stage.disk().drained);
}

TEST(Draining, ADrainForGoodLastsOverRestartsUntilItIsEnded) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    cluster.elapse_until(is_answered(cluster.drain_for_good(3)));
    cluster.elapse_until(all_follow(2));
    cluster.drain(3, 1s);
    cluster.kill(3);
    cluster.start(3);
    cluster.elapse_without(leads(3), 1min);
    EXPECT_TRUE(cluster.status(3).stays_drained);
    cluster.elapse_until(is_answered(cluster.undrain(3)));
    cluster.kill(3);
    cluster.start(3);
    cluster.elapse_until(all_follow(3), 5s);
}

// "A leader whose check fails makes room as soon as another node is eligible, whatever the priorities."
TEST(TheCheck, ALeaderThatFailsItHandsOverWhateverItsPriority) {
    Cluster cluster{{.priorities = {{3, 1000}}}};
    cluster.elapse_until(all_follow(3));
    cluster.check(3, Health::fails);
    cluster.elapse_until(all_follow(2), 50ms);
    cluster.elapse_without(leads(3), 1min);
    cluster.kill(2);
    cluster.elapse_until(all_follow(1), 1s);
    cluster.check(3, Health::passes);
    cluster.elapse_until(all_follow(3), 3s);
}

TEST(TheCheck, ALeaderLeadsOnWhileItIsUnsure) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    cluster.check(3, Health::unsure);
    cluster.elapse_without(nobody_leads(), 1min);
    EXPECT_EQ(cluster.election(3).role, RoleName::leader);
}

TEST(TheCheck, ThatFailsOnAllHostsMovesNoLeader) {
    Cluster cluster;
    cluster.elapse_until(all_follow(3));
    cluster.check(2, Health::fails);
    cluster.check(1, Health::unsure);
    cluster.check(3, Health::fails);
    cluster.elapse(1min);
    EXPECT_EQ(cluster.leaderships().size(), 1U);
}

// "Where no other node leads, they campaign all the same..."
TEST(TheCheck, WhereItFailsOnAllHostsThatAreLeftTheBestOfThemLeads) {
    Cluster cluster{{.nodes = 5}};
    cluster.elapse_until(all_follow(5));
    for (Id node = 1; node <= 4; ++node) cluster.check(node, Health::fails);
    cluster.elapse(100ms);
    cluster.kill(5);
    cluster.elapse_until(all_follow(4), 1500ms);
    EXPECT_EQ(cluster.leaderships().size(), 2U) << "each waits for the better ones";
    cluster.check(1, Health::passes);
    cluster.elapse_until(all_follow(1), 100ms);
}

// "A candidate that is shut down lets go at once": its own vote may never be on disk.
TEST(ShuttingDown, ACandidateFreesItsVotersBeforeItLeaves) {
    Stage stage{best_of_three()};
    stage.hold_disk();
    stage.let_it_stand();
    ASSERT_EQ(stage.shown().stands, Stands::campaigning);
    stage.command(CommandKind::shutdown);
    stage.elapse(2ms);
    EXPECT_EQ(stage.shown().stands, Stands::none);
    EXPECT_EQ(stage.of<Left>().size(), 1U);
}

// "Asked again, it gives the process that leads no more time"
TEST(ShuttingDown, AskedAgainItExtendsTheProcessThatLeadsNoMore) {
    Led led{{.stops_after = std::nullopt}};
    led.cluster.shutdown(3);
    led.cluster.elapse_without(acts(led.heir), 2s);
    led.cluster.shutdown(3);
    led.cluster.elapse_until(acts(led.heir), 320ms);
    EXPECT_EQ(led.cluster.process(led.session).killed, 1U);
}

// "Where the host itself has failed, the others are told `health`"
TEST(ShuttingDown, ForAFailureOfTheHostTheReasonIsItsHealth) {
    Leading leading;
    leading.stage.step(Command{.kind = CommandKind::shutdown, .stop = StopKind::failure});
    leading.answer(2, TransferStep::ready);
    leading.stage.elapse(2ms);
    EXPECT_EQ(leading.stage.shown().heir, NodeId{2});
    EXPECT_EQ(leading.stage.shown().reason, Reason::health);
}

// 2.7: "[...] voters that say they vote and are not leaving"
TEST(ShuttingDown, WithoutAMajorityAfterItNoNodeFollows) {
    Led led{{}};
    led.cluster.kill(1);
    led.cluster.shutdown(3);
    led.cluster.elapse_without(acts(led.heir), 2s);
    EXPECT_FALSE(led.cluster.runs(3));
    EXPECT_FALSE(led.cluster.acts(led.session));
}

}  // namespace
}  // namespace bellwether::tests
