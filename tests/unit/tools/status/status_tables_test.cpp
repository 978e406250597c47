#include "tools/cli/status/status_tables.hpp"

#include <gtest/gtest.h>

#include <optional>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::cli {
namespace {

using namespace std::chrono_literals;
using protocol::seen_mesh;
using protocol::Status;

std::string elections_of(const Status& status) {
    const Status seen = as_received(status);
    const auto forecast = forecast_of(seen);
    return election_table(seen, &*forecast, {}, false);
}

TEST(StatusTables, SayWhichNodeLeadsAndWhichOneWouldNext) {
    EXPECT_EQ(elections_of(seen_mesh()),
              "ELECTION  LEADER  IF LEADER FAILS  TOKEN  REASON\n"
              "default   alpha   bravo            12000  elected\n");
}

TEST(StatusTables, SayThatAnElectionHasNoLeaderOrNoCandidate) {
    Status status = seen_mesh();
    status.elections[0] = {};
    protocol::ElectionStatus jobs;
    jobs.name = *protocol::ElectionName::parse("jobs");
    jobs.candidate = protocol::Candidacy::session;
    status.elections.push_back(jobs);
    EXPECT_EQ(elections_of(status),
              "ELECTION  LEADER  IF LEADER FAILS  TOKEN  REASON\n"
              "default   none    -                -      unknown\n"
              "jobs      -       -                -      no candidate\n");
}

TEST(StatusTables, LeaveAScheduledJobToItsOwnTableBetweenItsRuns) {
    Status status = seen_mesh();
    const auto report = *protocol::ElectionName::parse("report");
    status.elections.push_back({.name = report, .candidate = protocol::Candidacy::session});
    status.jobs.push_back({.election = report});
    EXPECT_EQ(elections_of(status), elections_of(seen_mesh()));
}

TEST(StatusTables, SayHowLongTheLeaderIsHeldAndToWhichNodeItHandsOver) {
    Status status = seen_mesh();
    status.elections[0].hold_left = 59min;
    EXPECT_NE(elections_of(status).find("elected, held for 59 min"), std::string::npos);
    status.elections[0].heir = {3};
    EXPECT_NE(elections_of(status).find("hands over to charlie"), std::string::npos);
    status.elections[0].lost_session_left = 15s;
    EXPECT_NE(elections_of(status).find("waits up to 15 s for the last deadline of its process"), std::string::npos);
}

TEST(StatusTables, AreShortWhereManyElectionsAreAsUsual) {
    Status status = seen_mesh();
    status.elections.assign(30, status.elections[0]);
    EXPECT_EQ(elections_of(status), "30 elections are as usual; --verbose shows all\n");
    status.elections[0].lost_session_left = 15s;
    EXPECT_NE(elections_of(status).find("waits up to 15 s"), std::string::npos);
    status.elections.emplace_back();
    EXPECT_NE(elections_of(status).find("default   none"), std::string::npos);
}

TEST(StatusTables, SayWhichNodesHearEachOther) {
    Status status = seen_mesh();
    status.peers[0].hears = {{1}};
    EXPECT_EQ(link_table(as_received(status), {}),
              "HEARS      1    2    3\n"
              "1 alpha    .    yes  yes\n"
              "2 bravo    yes  .    NO\n"
              "3 charlie  yes  yes  .\n");
}

TEST(StatusTables, ShowTheSameMatrixOnEveryNode) {
    Status status = seen_mesh();
    status.name = "zulu";
    status.self = {9};
    EXPECT_TRUE(link_table(as_received(status), {}).starts_with("HEARS      2    3    9\n"));
}

TEST(StatusTables, DoNotKnowWhatASilentPeerHears) {
    Status status = seen_mesh();
    status.peers[0].heard_ago = 400ms;
    status.peers[1].heard_ago = std::nullopt;
    EXPECT_EQ(link_table(as_received(status), {}),
              "HEARS      1  2   3\n"
              "1 alpha    .  NO  NO\n"
              "2 bravo    ?  .   ?\n"
              "3 charlie  ?  ?   .\n");
}

TEST(StatusTables, LeaveOutCountersThatAreZeroUnlessAsked) {
    const Status seen = as_received(seen_mesh(), {{"reconnects", 3}, {"sends_dropped", 0}});
    EXPECT_EQ(counter_table(seen, {}, false), "reconnects  3\n");
    EXPECT_EQ(counter_table(seen, {}, true), "reconnects        3\nsends_dropped     0\nrefused_messages  0\n");
}

TEST(StatusTables, BearAMapWithNothingInIt) {
    EXPECT_NO_THROW((void)details(Status{}, {}, true));
    EXPECT_NO_THROW((void)election_table(Status{}, nullptr, {}, true));
}

}  // namespace
}  // namespace bellwether::cli
