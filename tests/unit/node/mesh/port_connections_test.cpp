// In real time, with real sockets on loopback: the limits of the port for workers.
#include "node/mesh/port_connections.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <thread>
#include <vector>

#include "node/mesh/worker_port.hpp"
#include "node/os/clock.hpp"
#include "node/os/poller.hpp"
#include "tests/support/served_port.hpp"

namespace bellwether::node {
namespace {

using protocol::Admission;
using tests::worker_heartbeat_of;

using PortConnectionsInRealTime = tests::ServedPort;

TEST_F(PortConnectionsInRealTime, AFullPortKeepsItsWorkersAndStillTellsEachNewOneThatItIsFull) {
    start();
    const auto admitted = dial();
    const auto broken = dial();
    const auto renewed = dial();
    join(*broken, 2);
    std::vector<std::unique_ptr<tests::MockWorker>> surplus;
    const std::size_t limit = connections_for_workers(config.workers->max);
    for (std::uint64_t life = 100; surplus.size() < limit + 10; ++life) {
        join(*admitted, 1);
        join(*renewed, 2);
        join(*surplus.emplace_back(dial()), life, Admission::full);
    }

    EXPECT_TRUE(cuts(*broken));
    const auto open = [&] { return std::ranges::count(surplus, false, &tests::MockWorker::is_cut); };
    EXPECT_TRUE(turn_until([&] { return open() == static_cast<std::ptrdiff_t>(limit) - 2; })) << open();
    join(*admitted, 1);
    join(*renewed, 2);
}

TEST_F(PortConnectionsInRealTime, AWorkerThatSendsTooMuchGetsAPartOfEachTurnAndIsCutInTheEnd) {
    start();
    const auto loud = dial();
    const auto quiet = dial();
    const protocol::VoteRequest request =
        tests::request_of(protocol::worker_id);  // A heartbeat would replace the last.
    join(*loud, request.incarnation.value);
    const protocol::Route route = join(*quiet, 2);
    const auto frame = tests::frame_of(request);
    std::size_t most_in_a_turn = 0;
    std::size_t passed = 0;
    const protocol::Time begin = clock_now();
    EXPECT_TRUE(turn_until([&] {
        most_in_a_turn = std::max(most_in_a_turn, delivered.size());
        passed += std::exchange(delivered, {}).size();
        for (std::size_t i = 0; i < 3 * WorkerPort::messages_per_turn / 2; ++i) loud->send_frame(frame);
        return loud->is_cut();
    }));
    const auto seconds = static_cast<std::size_t>(std::chrono::ceil<std::chrono::seconds>(clock_now() - begin).count());
    EXPECT_EQ(most_in_a_turn, WorkerPort::messages_per_turn);
    EXPECT_LE(passed, PortBudget::messages_at_once + seconds * PortBudget::messages_per_second);
    EXPECT_GT(counted("worker_messages_over_budget"), 0U);
    quiet->send(worker_heartbeat_of(2));
    EXPECT_TRUE(turn_until([&] { return std::ranges::count(delivered, route, &protocol::Received::route) > 0; }));
}

TEST_F(PortConnectionsInRealTime, AnswersToAWorkerThatDoesNotReadAreDroppedAndReachItAgainWhenItDoes) {
    start();
    const auto slow = dial();
    const protocol::Route route = join(*slow, 1);
    const protocol::WorkerAnswer large{.heartbeat = tests::long_heartbeat_of(tests::one, 1, 900)};
    const std::size_t size = tests::frame_of(large).size();
    std::size_t sent = 0;
    for (; counted("worker_sends_dropped") == 0; ++sent) voter->send(protocol::worker_id, large, route);
    EXPECT_LT(sent, protocol::max_elections) << "its bytes limit the queue, before the number of its messages does";
    EXPECT_GT(sent * size, PortSocket::max_unsent_bytes);

    std::size_t read = 0;
    EXPECT_TRUE(tests::eventually([&] {
        while (slow->next_frame()) ++read;
        return read == sent - 1;
    }));
    join(*slow, 1);
}

TEST_F(PortConnectionsInRealTime, ASilentWorkerIsCutButNotBecauseTheVoterWasPaused) {
    using namespace std::chrono_literals;
    LinkWaits waits = tests::patient_waits;
    waits.silence = 5s;
    WorkerPort port{config, waits};
    const KeyPair own = tests::pair_of(keys.front());
    port.apply(config, self(), &own);
    const auto silent = dial();
    const auto alive = dial();
    protocol::Time now = clock_now();
    const auto hear = [&](tests::MockWorker& worker, std::uint64_t life) {
        worker.send(worker_heartbeat_of(life));
        bool is_heard = false;
        return tests::eventually([&] {
            (void)port.receive(now);
            port.deliver([&](const protocol::Event&) { is_heard = true; });
            return is_heard;
        });
    };
    const auto silent_ones = [&] {
        std::vector<protocol::Counter> counters;
        port.append_counters(counters);
        return tests::value_of(counters, "worker_connections_silent");
    };
    ASSERT_TRUE(hear(*silent, 1));
    now += 1h;
    for (int second = 0; second < 5; ++second, now += 1s) ASSERT_TRUE(hear(*alive, 2));
    EXPECT_EQ(silent_ones(), 0U);
    ASSERT_TRUE(hear(*alive, 2));
    EXPECT_EQ(silent_ones(), 1U);
    EXPECT_TRUE(tests::eventually([&] { return silent->is_cut(); }));
    EXPECT_FALSE(alive->is_cut());
}

TEST_F(PortConnectionsInRealTime, AmongManyWorkersThePortRestsAfterAHeartbeatButNotAfterAdvice) {
    using namespace std::chrono_literals;
    config.workers->max = 256;
    const EventFd any;  // A poller needs a descriptor while the port rests.
    Poller poller;
    poller.watch(any.fd());
    WorkerPort port{config, tests::patient_waits};
    const KeyPair own = tests::pair_of(keys.front());
    port.apply(config, self(), &own);
    port.watch_with(poller);
    protocol::Time now = clock_now();
    protocol::Route route;
    const auto hear = [&](tests::MockWorker& worker, std::uint64_t life) {
        worker.send(worker_heartbeat_of(life));
        route = {};
        if (port.deadline() != protocol::never) now = port.deadline();
        return tests::eventually([&] {
            poller.wait(true);
            (void)port.receive(now);
            port.deliver([&](const protocol::Event& event) { route = std::get<protocol::Received>(event).route; });
            return route != protocol::Route{};
        });
    };
    std::vector<std::unique_ptr<tests::MockWorker>> workers;
    for (std::uint64_t life = 1; life <= 64; ++life) {
        EXPECT_EQ(port.deadline(), protocol::never);
        ASSERT_TRUE(hear(*workers.emplace_back(dial()), life));
    }
    EXPECT_LE(port.deadline(), now + 10ms);
    ASSERT_TRUE(hear(*workers.back(), 64));

    const protocol::WorkerAnswer answer{.heartbeat = tests::heartbeat_of(tests::one)};
    port.send(answer, route);
    EXPECT_NE(port.deadline(), protocol::never);
    port.send(answer, route);
    EXPECT_EQ(port.deadline(), protocol::never);
    ASSERT_TRUE(hear(*workers.back(), 64));
    EXPECT_EQ(port.deadline(), protocol::never);
}

}  // namespace
}  // namespace bellwether::node
