// In real time, against a voter's real port on loopback.
#include "node/workers/dialer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/support/served_port.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::LinkFault;

class DialerInRealTime : public tests::ServedPort {
protected:
    DialerInRealTime() { config.params.lease = protocol::max_lease; }  // An answer may take two leases.

    [[nodiscard]] protocol::RosterVoter place() {
        return {first, "n1", {}, "127.0.0.1", self().workers.port, self().public_keys};
    }

    void dial_at(const protocol::RosterVoter& entry) { dial_at(entry, workers_key, config.cluster); }
    void dial_at(const protocol::RosterVoter& entry, const tests::Keys& key, const std::string& cluster) {
        rosters.emplace(std::vector{entry}, std::vector<protocol::RosterVoter>{});
        dialer.emplace(workers_context, cluster, tests::pair_of(key), *rosters, /*ask_every=*/1h);
    }

    // Turns of both loops.
    [[nodiscard]] bool until(const auto& condition) {
        const auto turn = [&] {
            dialer->receive();
            (void)dialer->deliver([&](const protocol::Event& event) { events.push_back(event); });
            return condition();
        };
        return voter ? turn_until(turn) : tests::eventually(turn);
    }
    [[nodiscard]] bool opens() {
        return until([&] { return dialer->take_opened(); });
    }
    [[nodiscard]] bool has_obstacle(const std::string& words) {
        return until([&] { return dialer->obstacle(first).text.contains(words); });
    }
    [[nodiscard]] bool link_goes_down() {
        events.clear();
        return until([&] { return !events.empty() && std::holds_alternative<protocol::LinkDown>(events.back()); });
    }

    // A heartbeat, and this answer to it.
    void exchange(const protocol::WorkerAnswer& answer) {
        delivered.clear();
        events.clear();
        dialer->send(first, tests::worker_heartbeat_of(9), clock_now());
        ASSERT_TRUE(until([&] { return !delivered.empty(); }));
        voter->send(protocol::worker_id, answer, delivered.front().route);
        ASSERT_TRUE(until([&] { return !events.empty(); }));
        EXPECT_EQ(std::get<protocol::Received>(events.front()).from, first);
        EXPECT_EQ(std::get<protocol::Received>(events.front()).message, protocol::Message{answer});
    }

    const protocol::NodeId first{1};
    std::optional<Rosters> rosters;
    std::optional<Dialer> dialer;
    std::vector<protocol::Event> events;
};

TEST_F(DialerInRealTime, WaitsForAVoterAndLearnsTheOthersFromIt) {
    dial_at(place());
    dialer->send(first, tests::worker_heartbeat_of(8), clock_now());
    start();
    ASSERT_TRUE(opens());
    EXPECT_EQ(dialer->places().size(), 2U);
    exchange({.heartbeat = tests::heartbeat_of(first)});
    EXPECT_EQ(delivered.size(), 1U);  // Not what was sent before the voter was up.
}

TEST_F(DialerInRealTime, ComesBackAfterARestartOfTheVoter) {
    start();
    dial_at(place());
    ASSERT_TRUE(opens());
    voter.reset();
    voters_context = zmq::context_t{};
    ASSERT_TRUE(link_goes_down());
    start();
    ASSERT_TRUE(opens());
    exchange({.heartbeat = tests::heartbeat_of(first)});
}

TEST_F(DialerInRealTime, ReplacesAConnectionOnWhichNoAnswerComes) {
    config.params.lease = 300ms;
    start();
    dial_at(place());
    ASSERT_TRUE(opens());
    // More than one heartbeat, as from a worker: the first may be lost with a connection that breaks on a slow host.
    protocol::Time next_heartbeat = clock_now();
    const auto silent = [&] { return tests::value_of(dialer->counters(), "connections_silent"); };
    const auto silent_before = silent();
    ASSERT_TRUE(until([&] {
        if (clock_now() >= next_heartbeat) {
            dialer->send(first, tests::worker_heartbeat_of(9), clock_now());
            next_heartbeat = clock_now() + 100ms;
        }
        if (silent() == silent_before) events.clear();
        return silent() != silent_before;
    }));
    EXPECT_EQ(silent(), silent_before + 1);
    const auto is_down = [](const protocol::Event& event) { return std::holds_alternative<protocol::LinkDown>(event); };
    ASSERT_TRUE(until([&] { return std::ranges::any_of(events, is_down); }));
    EXPECT_TRUE(opens());
}

TEST_F(DialerInRealTime, AsksAgainWhenAHeartbeatShowsAnotherFile) {
    start();
    dial_at(place());
    ASSERT_TRUE(opens());
    protocol::WorkerAnswer answer{.heartbeat = tests::heartbeat_of(first)};
    exchange(answer);
    config.election.preempt_delay = 7s;
    reload();
    ++answer.heartbeat.config_hash;
    exchange(answer);
    ASSERT_TRUE(until([&] { return rosters->followed().roster->elections.front().second.preempt_delay == 7s; }));
}

TEST_F(DialerInRealTime, NamesAKeyThatIsRefusedAndTakesAnother) {
    start();
    dial_at(place(), tests::new_keys(), config.cluster);
    ASSERT_TRUE(has_obstacle("refuses the key of this worker"));
    EXPECT_EQ(dialer->obstacle(first).fault, LinkFault::refuses_key);
    dialer->change_key(tests::pair_of(workers_key));
    ASSERT_TRUE(opens());
    EXPECT_EQ(dialer->obstacle(first).fault, LinkFault::none);
}

TEST_F(DialerInRealTime, NamesAVoterWithAnotherKey) {
    start();
    protocol::RosterVoter entry = place();
    entry.public_keys = {tests::new_keys().public_key};
    dial_at(entry);
    ASSERT_TRUE(has_obstacle("has another key"));
    EXPECT_EQ(dialer->obstacle(first).fault, LinkFault::wrong_key);
}

TEST_F(DialerInRealTime, NamesTheClusterOfAVoterAndTakesNothingFromIt) {
    start();
    dial_at(place(), workers_key, "other");
    EXPECT_TRUE(has_obstacle(R"(is of the cluster "test", and this worker of "other")"));
    EXPECT_FALSE(dialer->is_open(first));
    EXPECT_EQ(rosters->followed().roster, nullptr);
}

TEST_F(DialerInRealTime, NamesAVoterThatHasAnotherId) {
    start();
    protocol::RosterVoter entry = place();
    entry.id = {5};
    dial_at(entry);
    EXPECT_TRUE(until([&] { return dialer->obstacle({5}).text == "has the id 1, and this worker knows it as 5"; }));
    EXPECT_FALSE(dialer->is_open({5}));
}

TEST_F(DialerInRealTime, NamesAVoterThatIsFullOrOfAnotherMesh) {
    start();
    dial_at(place());
    ASSERT_TRUE(opens());
    protocol::WorkerAnswer answer{.heartbeat = tests::heartbeat_of(first), .admission = protocol::Admission::full};
    exchange(answer);
    EXPECT_THAT(dialer->obstacle(first).remedy, ::testing::HasSubstr("workers.max"));

    rosters->set_mesh({3});
    answer.heartbeat.mesh = {4};
    voter->publish(answer.heartbeat);
    exchange(answer);
    EXPECT_TRUE(has_obstacle("is of another mesh"));
}

}  // namespace
}  // namespace bellwether::node
