// docs/internals/rules.md 21.15 to 21.17: an operator on a voter moves work to and from workers, and lists them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/core/listing.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/workers/names.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// `first` leads. Of the others, the voters would advise `third`, which has started last.
class OrdersToWorkers : public ::testing::Test {
protected:
    OrdersToWorkers() { mesh.elapse(1s); }

    std::uint64_t order(Id at, CommandKind kind, const std::string& worker, Duration hold = 1min,
                        const std::string& election = "default") {
        return mesh.command(at,
                            {.kind = kind, .election = *ElectionName::parse(election), .hold = hold, .worker = worker});
    }
    Answer outcome(std::uint64_t command, Duration within = 150ms) {
        mesh.elapse_until(is_answered(command), within);
        return mesh.answer(command).value_or(Answer{});
    }
    Answer transfer(Id at, const std::string& worker, Duration hold = 1min, const std::string& election = "default") {
        return outcome(order(at, CommandKind::transfer, worker, hold, election));
    }
    std::vector<ListedWorker> listed(Id at = 1) { return mesh.host(at).machine->workers({mesh.status(at).now}); }
    std::string suffixed(const std::string& name, Id host) {
        return with_suffix(name, mesh.instance(host).incarnation);
    }

    // It leads the election "slow", and needs 2 s to stop.
    Working join_slow_leader() {
        const Working slow = mesh.join("slow", {.election = "slow", .stops_after = 2s, .grace = 5s});
        (void)mesh.campaign(second.host, {.election = "slow"});
        (void)mesh.campaign(third.host, {.election = "slow"});
        mesh.elapse(200ms);
        return slow;
    }

    WorkerMesh mesh;
    const Working first = mesh.join("first");
    const Working second = mesh.join("second");
    const Working third = mesh.join("third");
};

// --- 21.16 ---

TEST_F(OrdersToWorkers, ATransferOnAnyVoterMovesAServiceToTheNamedWorker) {
    EXPECT_EQ(transfer(2, "second").text, "second leads");
    EXPECT_TRUE(mesh.acts(second.session));
    EXPECT_EQ(mesh.announcement(1).reason, Reason::transfer);
    EXPECT_TRUE(transfer(3, "first").done);
    EXPECT_TRUE(mesh.acts(first.session));
    EXPECT_EQ(mesh.leaderships().size(), 3U);
}

TEST_F(OrdersToWorkers, ATransferMovesItToAVoterAndBack) {
    const SessionId on_voter = mesh.campaign(1);
    (void)mesh.campaign(3);
    mesh.elapse(200ms);
    EXPECT_EQ(outcome(mesh.transfer(2, 1)).text, "n1 leads");
    mesh.elapse_undisturbed({1, on_voter}, 10s);
    EXPECT_EQ(transfer(2, "second").text, "second leads");
    EXPECT_TRUE(outcome(mesh.transfer(1, 1)).done);
    mesh.elapse(200ms);
    EXPECT_EQ(transfer(1, "first").text, "first leads");
    EXPECT_EQ(mesh.leaderships().size(), 5U);
}

TEST_F(OrdersToWorkers, AVoterThatStepsDownMayNameAWorker) {
    (void)mesh.campaign(1);
    mesh.elapse(200ms);
    ASSERT_TRUE(outcome(mesh.transfer(1, 1)).done);
    mesh.elapse(200ms);
    EXPECT_EQ(outcome(order(1, CommandKind::stepdown, "second")).text, "second leads");
    EXPECT_EQ(mesh.announcement(1).reason, Reason::stepdown);
}

TEST_F(OrdersToWorkers, TheNamedWorkerGoesBeforeAVoterOfAHigherPriority) {
    const Working low = mesh.join("low", {.priority = 1});
    (void)mesh.campaign(3);
    mesh.elapse(200ms);
    EXPECT_TRUE(transfer(1, "low").done);
    EXPECT_TRUE(mesh.acts(low.session));
}

TEST_F(OrdersToWorkers, IfTheNamedWorkerDiesInTheHandOverTheUsualAdviceHoldsAndTheOperatorIsTold) {
    (void)join_slow_leader();
    const std::uint64_t command = order(1, CommandKind::transfer, "second", 1min, "slow");
    mesh.elapse(500ms);
    mesh.kill(second.host);
    const Answer answer = outcome(command, 1600ms);
    EXPECT_EQ(answer.reason, "unable");
    EXPECT_EQ(answer.text, "slow leads");
}

// --- 21.17 ---

TEST_F(OrdersToWorkers, TheHoldKeepsPreemptionAwayAlsoFromTheNextWorker) {
    const Working low = mesh.join("low", {.priority = 1});
    ASSERT_TRUE(transfer(1, "low", 20s).done);
    mesh.elapse_undisturbed(low, 10s);
    EXPECT_NEAR(std::chrono::duration<double>{mesh.election(2).hold_left}.count(), 10, 1);
    mesh.kill(low.host);
    mesh.elapse_until(acts(third.session), 400ms);
    EXPECT_NEAR(std::chrono::duration<double>{mesh.election(third.host).hold_left}.count(), 10, 2);
}

TEST_F(OrdersToWorkers, AfterTheHoldAHigherPriorityTakesOver) {
    const Working low = mesh.join("low", {.priority = 1});
    ASSERT_TRUE(transfer(1, "low", 20s).done);
    mesh.elapse_undisturbed(low, 19s);
    mesh.elapse_until(acts(third.session), 2s);
}

TEST_F(OrdersToWorkers, ATransferToTheLeaderSetsItsHoldWhichCostsOneListASecond) {
    EXPECT_THAT(transfer(1, "first").text, HasSubstr("first leads already"));
    mesh.elapse(200ms);
    mesh.forget_letters();
    mesh.elapse(10s);
    EXPECT_LE(std::ranges::count(mesh.letters<WorkerHeartbeat>(first.host, 1), Sent{}, &WorkerHeartbeat::list_since),
              10);
    EXPECT_EQ(std::ranges::count(mesh.letters<WorkerAnswer>(1, second.host), Sent{}, &WorkerAnswer::list_since), 0);
    EXPECT_NEAR(std::chrono::duration<double>{mesh.election(1).hold_left}.count(), 50, 1);
}

// --- 21.15 ---

TEST_F(OrdersToWorkers, ADrainIsAnsweredWhenTheWorkHasMovedAndLastsUntilTheUndrain) {
    const Working slow = join_slow_leader();
    EXPECT_EQ(mesh.election(1, "slow").handover_time, mesh.election(slow.host, "slow").handover_time);
    const Answer answer = outcome(order(2, CommandKind::drain, "slow"), 2200ms);
    EXPECT_EQ(answer.text, "slow: drained: this node leads nothing");
    EXPECT_EQ(mesh.announcement(1, "slow").leader, "third");
    EXPECT_EQ(transfer(1, "slow", 1min, "slow").text, "slow is drained");
    EXPECT_TRUE(outcome(order(3, CommandKind::undrain, "slow")).done);
    EXPECT_FALSE(mesh.status(slow.host).draining);
}

TEST_F(OrdersToWorkers, ADrainIsRefusedAsOnTheWorkerItself) {
    (void)mesh.campaign(second.host, {.election = "alone"});
    mesh.elapse(200ms);
    EXPECT_EQ(outcome(order(1, CommandKind::drain, "second")).reason, "no_heir");
    EXPECT_EQ(outcome(mesh.command(1, {.kind = CommandKind::drain, .keep = true, .worker = "first"})).reason,
              "bad_request");
}

TEST_F(OrdersToWorkers, AnOrderOrOutcomeThatIsLostIsRepeatedAndCarriedOutOnce) {
    mesh.cut_one_way(1, first.host);
    const std::uint64_t command = order(1, CommandKind::transfer, "second");
    mesh.elapse(10ms);
    mesh.heal();
    mesh.elapse(130ms);
    mesh.cut_one_way(first.host, 1);
    mesh.elapse_until(acts(second.session), 100ms);
    mesh.elapse(60ms);
    mesh.heal();
    EXPECT_FALSE(mesh.answer(command));
    EXPECT_EQ(outcome(command, 200ms).text, "second leads");
}

TEST_F(OrdersToWorkers, AnOrderToAWorkerThatDiesEndsWithinALease) {
    const Working slow = join_slow_leader();
    const std::uint64_t command = order(1, CommandKind::drain, "slow");
    mesh.elapse(500ms);
    mesh.kill(slow.host);
    const Answer answer = outcome(command, 320ms);
    EXPECT_EQ(answer.reason, "worker_lost");
    EXPECT_THAT(answer.text, HasSubstr("the worker slow has fallen silent"));
}

TEST_F(OrdersToWorkers, AWorkerThatHasStoodStillDropsTheOrderThatWasGivenUp) {
    mesh.pause(second.host);
    EXPECT_EQ(outcome(order(1, CommandKind::drain, "second"), 320ms).reason, "worker_lost");
    mesh.resume(second.host);
    mesh.elapse(1s);
    EXPECT_FALSE(mesh.status(second.host).draining);
}

TEST_F(OrdersToWorkers, AVoterThatAWorkerDoesNotHearSaysSo) {
    mesh.cut_one_way(1, second.host);
    EXPECT_THAT(outcome(order(1, CommandKind::drain, "second"), 500ms).text, HasSubstr("ask on another one"));
    mesh.cut(1, first.host);
    mesh.elapse(500ms);
    EXPECT_THAT(transfer(1, "third").text, HasSubstr("the worker first leads, and has no connection to this node"));
}

TEST_F(OrdersToWorkers, ALeaderThatServesNoWorkersIsNotAsked) {
    mesh.change(3, [](protocol::Setup& setup) { setup.max_workers = 0; });
    (void)mesh.campaign(3, {.election = "old"});
    mesh.elapse(200ms);
    (void)mesh.campaign(first.host, {.election = "old"});
    mesh.elapse(200ms);
    EXPECT_THAT(transfer(1, "first", 1min, "old").text, HasSubstr("n3 leads, and serves no workers"));
    EXPECT_THAT(transfer(3, "first").text, HasSubstr("run this command on a voter that serves workers"));
}

TEST_F(OrdersToWorkers, AWorkerThatCannotLeadIsRefusedWithItsReason) {
    (void)mesh.add_worker("idle");
    mesh.check(second.host, Health::fails);
    mesh.elapse(200ms);
    EXPECT_EQ(transfer(1, "idle").text, "idle has no process that could lead default");
    EXPECT_EQ(transfer(1, "second").text, "second fails its check");
    EXPECT_EQ(transfer(1, "fourth").reason, "unknown_node");
    EXPECT_EQ(outcome(mesh.transfer(1, 2)).reason, "not_eligible");
    mesh.elapse_undisturbed(first, 1s);
}

TEST_F(OrdersToWorkers, NamesakesNeedTheirSuffixAndANodeKeepsItsName) {
    const Working namesake = mesh.join("second");
    const Working like_a_node = mesh.join("n2");
    const Answer refusal = transfer(1, "second");
    EXPECT_EQ(refusal.reason, "ambiguous");
    EXPECT_THAT(refusal.text, HasSubstr(suffixed("second", second.host)));
    EXPECT_THAT(refusal.text, HasSubstr(suffixed("second", namesake.host)));
    EXPECT_TRUE(transfer(1, suffixed("second", second.host)).done);
    EXPECT_TRUE(mesh.acts(second.session));
    EXPECT_THAT(outcome(order(1, CommandKind::drain, "n2")).text, HasSubstr(suffixed("n2", like_a_node.host)));
    EXPECT_THAT(outcome(order(1, CommandKind::drain, "n1")).text, HasSubstr("n1 is a node"));
    EXPECT_FALSE(mesh.status(1).draining);
}

TEST_F(OrdersToWorkers, TheKeyOfTheWorkersGivesNoOrderAndAnswersNoneOfAnotherWorker) {
    EXPECT_EQ(transfer(second.host, "third").reason, "not_eligible");
    EXPECT_EQ(outcome(order(second.host, CommandKind::drain, "first")).reason, "not_eligible");
    mesh.say(1, mesh.made_up_heartbeat());
    for (const RequestKind kind : {RequestKind::transfer, RequestKind::drain}) {
        mesh.say(
            1,
            Request{.sender = worker_id, .incarnation{WorkerMesh::made_up}, .kind = kind, .target{1}, .hold_ms = 9000});
    }
    EXPECT_EQ(mesh.status(1).refused_messages, 2U);
    mesh.elapse_undisturbed(first, 100ms);

    const std::uint64_t command = order(1, CommandKind::drain, "first");
    const auto sent = mesh.last<Request>(1, first.host);
    mesh.say(1, Response{.sender = worker_id, .request = sent.request, .incarnation = sent.incarnation, .done = true});
    EXPECT_FALSE(mesh.answer(command));
}

TEST_F(OrdersToWorkers, ANodeTakesNoOrderOfAnotherNode) {
    mesh.inject(
        1, {{2},
            Request{
                .sender{2}, .incarnation = mesh.instance(2).incarnation, .kind = RequestKind::drain, .hold_ms = 9000}});
    EXPECT_FALSE(mesh.status(1).draining);
    EXPECT_EQ(mesh.status(1).refused_messages, 1U);
}

TEST_F(OrdersToWorkers, TheListHasEachWorkerWithItsStateAndItsWork) {
    const Working namesake = mesh.join("third");
    (void)mesh.drain(second.host);
    mesh.check(second.host, Health::fails);
    mesh.cut(first.host, 3);
    mesh.elapse(1s);
    const std::vector<ListedWorker> all = listed();
    ASSERT_EQ(all.size(), 4U);
    EXPECT_EQ(all[0].name, "first");
    EXPECT_THAT(all[0].leads, ElementsAre(ElectionName{}));
    EXPECT_THAT(all[0].misses, ElementsAre("n3"));
    EXPECT_TRUE(all[1].draining && all[1].unfit && all[1].leads.empty());
    EXPECT_THAT((std::vector{all[2].name, all[3].name}),
                ::testing::UnorderedElementsAre(suffixed("third", third.host), suffixed("third", namesake.host)));
}

TEST(OrdersToManyWorkers, TheListHasAllOf4096AndTheStatusNone) {
    WorkerMesh mesh{{.keeps_story = false, .max_workers = 4096}};
    for (std::uint64_t life = 1; life <= 4096; ++life) {
        WorkerHeartbeat message = mesh.made_up_heartbeat();
        message.heartbeat.incarnation = {life};
        mesh.say(1, message);
    }
    EXPECT_TRUE(mesh.status(1).workers.named.empty());
    const std::vector<ListedWorker> all = mesh.host(1).machine->workers({mesh.status(1).now});
    ASSERT_EQ(all.size(), 4096U);
    EXPECT_THAT(to_json(encode_workers(1, all, 0)).value_or(""), HasSubstr(R"({"name":"made-up~1000","address":null)"));
}

// Each of the three workers owns two shards.
class OrdersForShards : public OrdersToWorkers {
protected:
    OrdersForShards() {
        for (const Working& worker : {first, second, third}) stand(worker.host);
        mesh.elapse(3s);
    }
    void stand(Id host) {
        for (int shard = 0; shard < 6; ++shard) {
            (void)mesh.campaign(host, {.election = "set-" + std::to_string(shard), .shards = 6});
        }
    }
    std::vector<std::uint16_t> shards_of(std::size_t place) { return listed().at(place).shards["set"]; }
    static std::string shard(std::uint16_t number) { return "set-" + std::to_string(number); }
};

TEST_F(OrdersForShards, HeldShardsAreNotSpreadUntilTheirHoldEnds) {
    for (std::uint16_t number = 0; number < 6; ++number) {
        const Answer answer = transfer(2, "second", 6s, shard(number));
        EXPECT_TRUE(answer.done) << answer.text;
        mesh.elapse(200ms);  // Meanwhile the voters spread those that are not held.
    }
    mesh.elapse(4s);
    EXPECT_EQ(shards_of(1).size(), 6U);
    mesh.elapse(5s);
    for (std::size_t place = 0; place < 3; ++place) EXPECT_EQ(shards_of(place).size(), 2U);
}

TEST_F(OrdersForShards, AShardStaysOnAVoterForItsHoldAndThenGoesToTheWorkers) {
    stand(1);
    mesh.elapse(1s);
    const Command to_voter{
        .kind = CommandKind::transfer, .election = *ElectionName::parse("set-3"), .target{1}, .hold = 6s};
    EXPECT_TRUE(outcome(mesh.command(2, to_voter)).done);
    mesh.elapse(5s);
    EXPECT_EQ(mesh.announcement(2, "set-3").leader, "n1");
    mesh.elapse(5s);
    EXPECT_EQ(mesh.announcement(2, "set-3").leader_id, worker_id);
}

TEST_F(OrdersForShards, ADrainHereOrThereMovesAllShardsOfAWorker) {
    EXPECT_TRUE(outcome(order(1, CommandKind::drain, "first")).done);
    EXPECT_TRUE(outcome(mesh.drain(second.host)).done);
    EXPECT_EQ(shards_of(2).size(), 6U);
    EXPECT_TRUE(outcome(order(1, CommandKind::undrain, "second")).done);
    mesh.elapse(5s);
    EXPECT_EQ(shards_of(1).size(), 3U);
}

TEST_F(OrdersForShards, AWorkerThatStepsDownFromAShardDoesNotGetItBackMeanwhile) {
    const std::string name = shard(shards_of(0).at(0));
    const Command stepdown{.kind = CommandKind::stepdown, .election = *ElectionName::parse(name), .hold = 1min};
    EXPECT_TRUE(outcome(mesh.command(first.host, stepdown)).done);
    mesh.elapse(8s);
    EXPECT_NE(mesh.announcement(1, name).leader, "first");
    EXPECT_EQ(shards_of(0).size(), 2U);
}

}  // namespace
}  // namespace bellwether::tests
