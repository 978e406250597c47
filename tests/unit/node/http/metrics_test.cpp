#include "node/http/metrics.hpp"

#include <chrono>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

std::string metrics_of_a_leader() {
    protocol::Status status{.cluster = "demo", .self = {1}, .name = "a", .voter = true, .lease = 300ms};
    status.elections.push_back({.role = protocol::RoleName::leader, .term = {7}, .leader = {1}});
    status.peers.push_back({.id = {2}, .name = "b", .heard_ago = 20ms, .link_up = true, .round_trip = 1500us});
    status.peers.push_back({.id = {3}, .name = "c"});
    protocol::Change newest{.leader = "a", .unix_ms = 1'500, .gap = 281ms};
    protocol::Change older{.leader = "b", .unix_ms = 1'000, .gap = 5s};
    status.counters = {{"store_writes", 4}, {"store_writing_us", 6'000}};
    status.version = "1.2";
    return metrics_of({.status = status, .leader_changes = {}, .changes = {newest, older}});
}

TEST(Metrics, SayWhoLeadsAndHowLongThereWasNoLeader) {
    const std::string text = metrics_of_a_leader();
    EXPECT_THAT(text, HasSubstr("bellwether_node_info{mesh=\"demo\",node=\"a\",version=\"1.2\"} 1\n"));
    EXPECT_THAT(text, HasSubstr("bellwether_is_leader{election=\"default\"} 1\n"));
    EXPECT_THAT(text, HasSubstr("bellwether_leader_info{election=\"default\",leader=\"a\"} 1\n"));
    EXPECT_THAT(text, HasSubstr("bellwether_term{election=\"default\"} 7\n"));
    EXPECT_THAT(text, HasSubstr("bellwether_last_gap_seconds{election=\"default\"} 0.281\n"));
    EXPECT_THAT(text, ::testing::Not(HasSubstr("bellwether_last_gap_seconds{election=\"default\"} 5\n")));
}

TEST(Metrics, CountWorkersAndAWorkerHasNoSampleThatWouldFireAnAlertOfTheMesh) {
    EXPECT_THAT(metrics_of_a_leader(), ::testing::Not(HasSubstr("worker")));
    protocol::Status status = protocol::seen_with_workers();
    status.workers.named.push_back({.id = {65533}, .name = "web-7", .misses = {{2}}});
    status.jobs.push_back({.host = "web-9"});
    status.counters = {{"worker_keys_refused", 5}};
    const std::string of_voter = metrics_of({.status = status, .leader_changes = {}, .changes = {}});
    EXPECT_THAT(of_voter, HasSubstr("\nbellwether_workers 200\n"));
    EXPECT_THAT(of_voter, HasSubstr("\nbellwether_worker_refusals_total{kind=\"keys_refused\"} 5\n"));
    EXPECT_THAT(of_voter, HasSubstr("\nbellwether_workers_missing_a_voter 1\n"));
    EXPECT_THAT(of_voter, HasSubstr("bellwether_ready_workers{election=\"indexer\"} 199\n"));
    EXPECT_THAT(of_voter, HasSubstr("bellwether_leader_info{election=\"indexer\",leader=\"a worker\"} 1\n"));
    EXPECT_THAT(of_voter, ::testing::Not(HasSubstr("web-")));

    const std::string of_worker =
        metrics_of({.status = protocol::seen_by_worker(), .leader_changes = {}, .changes = {}});
    EXPECT_THAT(of_worker, HasSubstr("\nbellwether_ready 1\n"));
    EXPECT_THAT(of_worker, ::testing::Not(HasSubstr("survivable_failures")));
    EXPECT_THAT(of_worker, ::testing::Not(HasSubstr("peer_linked{")));
}

TEST(Metrics, HaveNoSampleForWhatIsNotKnown) {
    const std::string text = metrics_of_a_leader();
    EXPECT_THAT(text, HasSubstr("bellwether_peer_round_trip_seconds{peer=\"b\"} 0.0015\n"));
    EXPECT_THAT(text, ::testing::Not(HasSubstr("bellwether_peer_round_trip_seconds{peer=\"c\"}")));
    EXPECT_THAT(text, HasSubstr("bellwether_peer_linked{peer=\"c\"} 0\n"));
}

TEST(Metrics, OfAnObserverMissNoLink) {
    protocol::Status status;
    status.peers.push_back({.id = {2}, .name = "b", .heard_ago = 20ms});
    const std::string text = metrics_of({.status = status, .leader_changes = {}, .changes = {}});
    EXPECT_THAT(text, HasSubstr("bellwether_peer_silence_seconds{peer=\"b\"} 0.02\n"));
    EXPECT_THAT(text, ::testing::Not(HasSubstr("bellwether_peer_linked{")));
}

TEST(Metrics, CountEachReasonFromZero) {
    EXPECT_THAT(metrics_of_a_leader(), HasSubstr("leader_changes_total{election=\"default\",reason=\"health\"} 0\n"));
}

TEST(Metrics, AddUpTimes) {
    EXPECT_THAT(metrics_of_a_leader(),
                HasSubstr("bellwether_commit_seconds_sum 0.006\nbellwether_commit_seconds_count 4\n"));
}

TEST(Exposition, KeepsTheTextOfALabelText) {
    Exposition exposition;
    exposition.begin("x", "gauge", "Help.");
    exposition.add({{"a", "\"}\n\\"}, {"b", ""}}, 1.5);
    EXPECT_EQ(std::move(exposition).text(),
              "# HELP bellwether_x Help.\n# TYPE bellwether_x gauge\nbellwether_x{a=\"\\\"}\\n\\\\\",b=\"\"} 1.5\n");
}

}  // namespace
}  // namespace bellwether::node
