// In real time, with real sockets on loopback: what the port for workers passes on, and when it is open.
#include "node/mesh/worker_port.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <stdexcept>
#include <string>
#include <vector>

#include "node/mesh/tcp_port.hpp"
#include "tests/support/served_port.hpp"

namespace bellwether::node {
namespace {

using protocol::worker_id;
using ::testing::HasSubstr;
using tests::worker_heartbeat_of;

class WorkerPortInRealTime : public tests::ServedPort {
protected:
    static bool is_free(const Endpoint& endpoint) {
        try {
            const TcpPort port{endpoint, "a test"};
            return true;
        } catch (const std::runtime_error&) {
            return false;
        }
    }

    // The threads of ZeroMQ contexts, the ZAP handlers and the limiters are among them.
    static std::ptrdiff_t threads() {
        const std::filesystem::directory_iterator tasks{"/proc/self/task"};
        return std::distance(begin(tasks), end(tasks));
    }

    protocol::RosterAnswer ask_for_roster(tests::MockWorker& worker, const std::string& cluster,
                                          protocol::RosterDigest known = {}) {
        std::vector<std::byte> frame;
        protocol::write_question(cluster, {known}, frame);
        worker.send_frame(frame);
        protocol::RosterAnswer answer;
        EXPECT_TRUE(turn_until([&] {
            const auto reply = worker.next_frame();
            return reply && protocol::read_answer(*reply, answer) == protocol::DecodeError::none;
        }));
        return answer;
    }
};

TEST_F(WorkerPortInRealTime, PassesOnTheThreeMessagesOfAWorkerAndSendsAnswersBackByTheirRoute) {
    start();
    const auto worker = dial();
    const auto other = dial();
    const protocol::Request question{.sender = worker_id, .incarnation = {7}, .kind = protocol::RequestKind::metadata};
    const protocol::Route route = join(*worker, 7);
    EXPECT_NE(join(*other, 8), route);
    for (const auto& message :
         std::vector<protocol::Message>{worker_heartbeat_of(7), tests::request_of(worker_id), question}) {
        const protocol::Received received = pass(*worker, message);
        EXPECT_EQ(received.from, worker_id);
        EXPECT_EQ(received.route, route);
        EXPECT_TRUE(received.message == message);
    }
    voter->send(worker_id, tests::reply_of(tests::one), route);
    EXPECT_TRUE(tests::eventually([&] { return worker->next() == protocol::Message{tests::reply_of(tests::one)}; }));
    EXPECT_FALSE(other->next_frame());
}

TEST_F(WorkerPortInRealTime, ARouteOfTheVotePortIsNoneOfThisPort) {
    start();
    const auto peer = dial(keys.back(), self().vote);
    EXPECT_FALSE(WorkerPort::has(pass(*peer, tests::request_of(tests::two)).route));
    EXPECT_TRUE(WorkerPort::has(pass(*dial(), worker_heartbeat_of(7)).route));
}

TEST_F(WorkerPortInRealTime, PassesOnNothingElse) {
    start();
    const auto worker = dial();
    const protocol::Request transfer{
        .sender = worker_id, .incarnation = {7}, .kind = protocol::RequestKind::transfer, .target = tests::one};
    worker->send(tests::heartbeat_of(worker_id));
    worker->send(tests::reply_of(worker_id));
    worker->send(transfer);
    worker->send(protocol::WorkerAnswer{.heartbeat = tests::heartbeat_of(tests::two)});
    worker->send(worker_heartbeat_of(7), "another");
    EXPECT_TRUE(counts("worker_frames_refused_cluster"));
    EXPECT_EQ(counted("worker_messages_misplaced"), 4U);
    EXPECT_TRUE(delivered.empty());
}

TEST_F(WorkerPortInRealTime, CutsAConnectionThatSpeaksAsAVoterOrForASecondLifeOrInSeveralParts) {
    start();
    const auto forger = dial();
    forger->send(tests::request_of(tests::two));
    EXPECT_TRUE(cuts(*forger));
    EXPECT_EQ(counted("worker_sender_forged"), 1U);

    const auto reborn = dial();
    join(*reborn, 7);
    reborn->send(worker_heartbeat_of(8));
    EXPECT_TRUE(cuts(*reborn));

    const auto splitter = dial();
    splitter->send_frame({}, zmq::send_flags::sndmore);
    splitter->send(worker_heartbeat_of(9));
    EXPECT_TRUE(cuts(*splitter));
    EXPECT_EQ(counted("worker_parts_refused"), 1U);
    EXPECT_TRUE(delivered.empty());
}

TEST_F(WorkerPortInRealTime, EachPortRefusesTheKeysOfTheOthers) {
    start();
    EXPECT_TRUE(cuts(*dial(keys.back())));
    EXPECT_TRUE(cuts(*dial(tests::new_keys())));
    EXPECT_TRUE(counts("worker_keys_refused", 2));
    EXPECT_EQ(counted("keys_refused"), 0U);
    EXPECT_TRUE(cuts(*dial(workers_key, self().vote)));
    EXPECT_TRUE(cuts(*dial(workers_key, self().heartbeat)));
    EXPECT_TRUE(counts("keys_refused", 2));
}

TEST_F(WorkerPortInRealTime, TellsTheRosterAlsoToAWorkerOfAnotherClusterAndAfterAReloadTheNewOne) {
    start();
    protocol::Heartbeat heartbeat = tests::heartbeat_of(tests::one);
    heartbeat.mesh = {99};
    voter->publish(heartbeat);
    const auto worker = dial();
    const protocol::RosterAnswer first = ask_for_roster(*worker, "another");
    ASSERT_TRUE(first.roster);
    EXPECT_EQ(first.roster->cluster, "test");
    EXPECT_EQ(first.sender, tests::one);
    EXPECT_EQ(first.mesh, heartbeat.mesh);
    EXPECT_FALSE(ask_for_roster(*worker, "test", first.digest).roster);

    config.departing = {config.nodes.back()};
    config.departing.front().role = Role::observer;
    config.departing.front().workers.port = tests::free_port();
    config.present_voters = {tests::one, tests::two};
    config.nodes.pop_back();
    reload();
    const protocol::RosterAnswer second = ask_for_roster(*worker, "test", first.digest);
    ASSERT_TRUE(second.roster);
    EXPECT_EQ(second.roster->voters.back().port, config.departing.front().workers.port);
    EXPECT_TRUE(delivered.empty());
}

TEST_F(WorkerPortInRealTime, AMeshWithoutWorkersHasNoPortThreadOrCounterForThemUntilAReload) {
    const Workers workers = *std::exchange(config.workers, std::nullopt);
    start();
    const std::ptrdiff_t threads_before = threads();
    reload();
    EXPECT_EQ(threads(), threads_before);
    EXPECT_TRUE(is_free(self().workers));
    EXPECT_FALSE(voter->listens_for_workers());
    for (const protocol::Counter& counter : voter->counters()) EXPECT_FALSE(counter.name.starts_with("worker_"));

    config.workers = workers;
    reload();
    // The I/O thread and the reaper of the context, the ZAP handler and the limiter.
    EXPECT_EQ(threads(), threads_before + 4);
    const auto worker = dial();
    const protocol::Route route = join(*worker, 7);

    config.workers.reset();
    reload();
    EXPECT_TRUE(cuts(*worker));
    EXPECT_FALSE(voter->listens_for_workers());
    EXPECT_TRUE(tests::eventually([&] { return is_free(self().workers); }));
    EXPECT_TRUE(turn_until([&] {
        voter->send(worker_id, tests::reply_of(tests::one), route);
        return counted("worker_sends_dropped") > 0;
    }));

    config.workers = workers;
    reload();
    join(*dial(), 7);
}

TEST_F(WorkerPortInRealTime, AnObserverOpensNoPort) {
    self().role = Role::observer;
    start();
    reload();
    EXPECT_TRUE(is_free(self().workers));
}

TEST_F(WorkerPortInRealTime, AReloadCutsTheConnectionsOfARemovedKeyAndNoOthers) {
    start();
    const tests::Keys next_key = tests::new_keys();
    const auto old_worker = dial();
    join(*old_worker, 7);
    config.workers->public_keys.push_back(next_key.public_key);
    reload();
    const auto new_worker = dial(next_key);
    const protocol::Route route = join(*new_worker, 8);
    join(*old_worker, 7);

    config.workers->public_keys = {next_key.public_key};
    reload();
    EXPECT_TRUE(cuts(*old_worker));
    EXPECT_TRUE(cuts(*dial()));
    EXPECT_EQ(join(*new_worker, 8), route);
}

TEST_F(WorkerPortInRealTime, AReloadMovesThePortAndChangesTheKeyOfTheVoter) {
    start();
    const auto first = dial();
    join(*first, 7);
    self().workers.port = tests::free_port();
    reload();
    EXPECT_TRUE(cuts(*first));
    const auto second = dial();
    join(*second, 7);

    keys.front() = tests::new_keys();
    self().public_keys = {keys.front().public_key};
    reload();
    EXPECT_TRUE(cuts(*second));
    join(*dial(), 7);
}

TEST_F(WorkerPortInRealTime, APortThatIsTakenIsAnErrorAndLaterATrouble) {
    const TcpPort taken{{"127.0.0.1", tests::free_port()}, "a test"};
    const std::string complaint = "cannot listen on " + taken.endpoint().str() + " for workers: the port is taken";
    NodeConfig moved = self();
    moved.workers = taken.endpoint();
    const KeyPair own = tests::pair_of(keys.front());
    EXPECT_THAT([&] { WorkerPort(config, tests::patient_waits).apply(config, moved, &own); },
                ::testing::ThrowsMessage<std::runtime_error>(HasSubstr(complaint)));

    start();
    const auto worker = dial();
    voter->change_nodes(config, moved, &own);
    ASSERT_EQ(voter->troubles().size(), 1U);
    EXPECT_THAT(voter->troubles().front().text, HasSubstr(complaint));
    join(*worker, 7);
    reload();
    EXPECT_TRUE(voter->troubles().empty());
}

}  // namespace
}  // namespace bellwether::node
