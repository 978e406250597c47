// A mesh that is well, and each thing that can be wrong in it.
#include "tools/cli/status/summary.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::cli {
namespace {

using namespace std::chrono_literals;
using protocol::seen_mesh;
using protocol::seen_peer;
using protocol::Severity;
using protocol::Status;
using ::testing::HasSubstr;
using ::testing::Not;

protocol::Summary summary_of_one(const Status& status, const std::vector<protocol::Counter>& counters = {}) {
    const Status seen = as_received(status, counters);
    const auto forecast = forecast_of(seen);
    return summary_of({{status.name, StatusReply{seen}}}, &*forecast);
}

std::string shown(const Status& status) { return headline(status.cluster, summary_of_one(status), {}, false); }

TEST(ASummary, OfAMeshThatIsWellIsOneLine) {
    EXPECT_EQ(shown(seen_mesh()),
              "the mesh \"demo\" is well: alpha leads, 3 of 3 voters are up, failure tolerance 1\n");
    const Verdict found = verdict("demo", summary_of_one(seen_mesh()));
    EXPECT_EQ(found.exit_status, 0);
    EXPECT_EQ(found.line,
              "OK - demo: alpha leads, 3 of 3 voters are up, failure tolerance 1 | voters_up=3 voters=3 "
              "survivable_failures=1");
}

TEST(ASummary, NamesASilentPeerWithTheReason) {
    Status status = seen_mesh();
    status.linked = 2;
    status.peers[1].heard_ago = 90s;
    status.peers[1].link_up = false;
    status.peers[1].hindrance = "cannot reach tcp://c:7101 (heartbeats): connection refused";
    status.peers[0].hears = {{1}};
    EXPECT_EQ(
        shown(status),
        "the mesh \"demo\" is degraded: alpha leads, 2 of 3 voters are up, failure tolerance 0\n"
        "- charlie has been silent for 1.5 min:\n  cannot reach tcp://c:7101 (heartbeats, connection refused)\n"
        "  > start the daemon of charlie; if it runs, check the route to it, and that no firewall rejects its ports\n");
    const Verdict found = verdict("demo", summary_of_one(status));
    EXPECT_EQ(found.exit_status, 1);
    EXPECT_THAT(found.line, HasSubstr("WARNING - demo: charlie has been silent for 1.5 min"));
    status.peers[0].hears = {{1}, {3}};
    EXPECT_THAT(shown(status), HasSubstr("silent for 1.5 min, though bravo hears it:\n  cannot"));
    status.peers[1].leaving = true;
    EXPECT_THAT(shown(status), HasSubstr("charlie was shut down 1.5 min ago"));
}

TEST(ASummary, BlamesNoConnectionForANodeThatShutsDown) {
    Status status = seen_mesh();
    status.peers[1].leaving = true;
    status.peers[1].link_up = false;
    status.peers[1].hindrance = "cannot reach tcp://c:7101 (heartbeats): connection refused";
    status.peers[0].hears = {{1}};
    EXPECT_EQ(shown(status),
              "the mesh \"demo\" is degraded: alpha leads, 3 of 3 voters are up, failure tolerance 0\n"
              "- charlie is shutting down\n"
              "  > wait until the daemon of charlie has exited; unless it restarts, start it then\n");
}

TEST(ASummary, SaysHowFarAChangeOfTheVotersIs) {
    Status status = seen_mesh();
    status.voter_list = {{1}, {2}, {3}};
    status.change = "adds delta";
    status.peers.push_back(seen_peer(4, "delta", {}));
    status.peers.back().voter = status.peers.back().votes = status.peers.back().same_membership = false;
    EXPECT_EQ(shown(status),
              "the mesh \"demo\" is well: alpha leads, 3 of 3 voters are up, failure tolerance 1\n"
              "- the voters change:\n  adds delta\n");
    status.peers[1].name = "node 3";
    status.peers[1].is_unlisted = true;
    EXPECT_THAT(shown(status), HasSubstr("\n- the configuration of alpha lacks voters of the mesh\n  > restore the old "
                                         "file and reload; or, if they are meant to go, write node 3 into it "
                                         "with role = \"observer\", until the change is done\n"));
}

TEST(ASummary, LacksALeaderWithoutAMajority) {
    Status status = seen_mesh();
    status.linked = 1;
    status.quorum_linked = false;
    status.elections[0] = {};
    for (protocol::PeerStatus& peer : status.peers) peer.heard_ago = 2s;
    EXPECT_THAT(shown(status),
                HasSubstr("the mesh \"demo\" lacks a leader: no node leads, 1 of 3 voters is up, but a majority is 2\n"
                          "- alpha reaches no majority:\n  1 of 3 voters can vote, and 2 are needed\n"));
    EXPECT_EQ(verdict("demo", summary_of_one(status)).exit_status, 2);
}

TEST(ASummary, LacksNoLeaderIfOnlyThisNodeIsNotHeard) {
    Status status = seen_mesh();
    status.elections[0].leader = {2};
    status.linked = 1;
    status.quorum_linked = false;
    EXPECT_THAT(shown(status), HasSubstr("the mesh \"demo\" is degraded: bravo leads, 3 of 3 voters are up"));
    EXPECT_THAT(shown(status), HasSubstr("- alpha reaches no majority:\n  1 of 3 voters can vote, and 2 are needed\n"));
}

TEST(ASummary, OfAMeshThatIsWellCallsAHandOverNoLack) {
    Status status = seen_mesh();
    status.elections[0].leader = protocol::nobody;
    status.elections[0].was_let_go = true;
    status.elections[0].unchanged_for = 5ms;
    EXPECT_THAT(shown(status), HasSubstr("the mesh \"demo\" is well: the next leader of \"default\" is being chosen"));
}

TEST(ASummary, DoesNotBlameALockBetweenTwoHoldersForOtherTrouble) {
    Status status = seen_mesh();
    status.peers[1].draining = true;
    status.elections.push_back({.name = *protocol::ElectionName::parse("till"),
                                .candidate = protocol::Candidacy::session,
                                .candidates = {{2}},
                                .without_leader_for = 5ms});
    EXPECT_THAT(shown(status), HasSubstr("is degraded: the next leader of \"till\" is being chosen"));
    status.elections[0].leader = protocol::nobody;
    EXPECT_THAT(shown(status), HasSubstr(": no node leads \"default\", "));
    status.elections[1].without_leader_for = 5s;
    EXPECT_THAT(shown(status), HasSubstr(": no node leads \"default\" and \"till\", "));
    status.elections[1].without_leader_for = 5ms;
    status.quorum_linked = false;
    EXPECT_THAT(shown(status), HasSubstr(": no node leads \"default\" and \"till\", "));
}

TEST(ASummary, SaysWhyAnElectionHasNoLeader) {
    Status status = seen_mesh();
    status.elections[0] = {};
    status.elections[0].hindrance = "it is drained";
    status.elections[0].candidates = {{2}};
    EXPECT_THAT(shown(status), HasSubstr("- \"default\" has no leader:\n  alpha says that it is drained\n"));
}

TEST(ASummary, RemarksThatThisNodeStaysOut) {
    Status status = seen_mesh();
    status.elections[0].stays_out = 10min;
    EXPECT_THAT(shown(status), Not(HasSubstr("stays out"))) << "it leads, as no other node could";
    status.elections[0].leader = {2};
    EXPECT_EQ(summary_of_one(status).severity, Severity::info);
    EXPECT_THAT(shown(status), HasSubstr("- alpha stepped down from \"default\", and stays out for 10 min more\n"));
}

TEST(ASummary, DoesNotMissALeaderWhereNoProcessStands) {
    Status status = seen_mesh();
    status.elections.emplace_back();
    status.elections[1].candidate = protocol::Candidacy::session;
    EXPECT_EQ(summary_of_one(status).severity, Severity::info);
}

// A node without a majority does not know the candidates, but it knows its own processes.
TEST(ASummary, MissesALeaderWhereAProcessOfThisHostStands) {
    Status status = seen_mesh();
    status.elections.emplace_back();
    status.elections[1].candidate = protocol::Candidacy::session;
    status.elections[1].sessions = 1;
    EXPECT_EQ(summary_of_one(status).severity, Severity::critical);
}

TEST(ASummary, NamesWhatEachLeaderLeads) {
    Status status = seen_mesh();
    status.elections.push_back(status.elections[0]);
    status.elections[1].name = *protocol::ElectionName::parse("jobs");
    EXPECT_THAT(shown(status), HasSubstr(R"(alpha leads "default" and "jobs", 3)"));
    status.elections[1].leader = status.peers[0].id;
    EXPECT_THAT(shown(status), HasSubstr(R"(alpha leads "default"; bravo leads "jobs"; 3)"));
}

TEST(ASummary, GivesTheHeadlineOfAFindingALineOfItsOwn) {
    EXPECT_EQ(finding_lines({{"job_died", "it fails (on a: twice): the check says: no", "mend it"}}, {}, false),
              "- it fails (on a: twice):\n  the check says: no\n  > mend it\n");
}

// No other node answers the second daemon of a node, so it also finds much that follows from that.
TEST(ASummary, NamesTheSecondDaemonOfANodeFirst) {
    Status status = seen_mesh();
    status.linked = 0;
    status.quorum_linked = false;
    status.namesakes = {"10.0.0.1", "10.0.0.9"};
    EXPECT_THAT(
        shown(status),
        HasSubstr("failure tolerance 1\n- two daemons run as alpha, on 10.0.0.1 and 10.0.0.9\n  > a stop interrupts"));
}

TEST(ASummary, OfAMeshWhoseTokenHasFallenMissesNoLeader) {
    Status status = seen_mesh();
    status.elections[0].fallen_from = {15001};
    EXPECT_THAT(shown(status), HasSubstr("the mesh \"demo\" is in danger: alpha leads"));
    EXPECT_EQ(verdict("demo", summary_of_one(status)).exit_status, 2);
}

TEST(ASummary, NamesTheOnlyNodeThatMayLead) {
    Status status = seen_mesh();
    status.elections[0].candidates = {{1}};
    EXPECT_THAT(shown(status), HasSubstr("failure tolerance 0\n- only alpha may lead \"default\"\n"));
}

TEST(ASummary, NamesNodesThatDoNotHearEachOther) {
    Status status = seen_mesh();
    status.peers[0].hears = {};
    status.peers[0].link_up = false;
    EXPECT_THAT(shown(status), HasSubstr("- bravo does not hear alpha and charlie\n"));
}

TEST(ASummary, NamesWhatDiffersAndWhatDoesNotVote) {
    Status status = seen_mesh();
    status.peers[0].same_config = false;
    status.peers[1].same_membership = false;
    EXPECT_THAT(shown(status), HasSubstr("- bravo has other settings than alpha\n"));
    EXPECT_THAT(shown(status), HasSubstr("- charlie has another list of voters than alpha\n"));
    status = seen_mesh();
    status.peers[0].new_state = true;
    status.peers[0].votes = false;
    EXPECT_THAT(
        shown(status),
        HasSubstr("bravo does not vote:\n  it has no stored state, so it must first hear 2 voters with stored state"));
    status.voters = status.quorum = 1;
    EXPECT_THAT(shown(status), HasSubstr("bravo does not vote:\n  it has no stored state, and is still joining"));
}

TEST(ASummary, SaysWhatTheFirstNodeOfANewMeshWaitsFor) {
    Status status = seen_mesh();
    status.votes = status.quorum_linked = false;
    status.new_state = true;
    status.linked = 0;
    status.elections[0] = {};
    for (protocol::PeerStatus& peer : status.peers) peer.heard_ago.reset();
    EXPECT_THAT(shown(status),
                HasSubstr("- alpha does not vote:\n  it has no stored state, so it must first hear 2 voters with "
                          "stored state, or any 1 if this is the first start of the mesh\n"));
    status.peers[0].heard_ago = 12ms;
    EXPECT_THAT(shown(status), HasSubstr("must first hear 2 voters with stored state\n"));
}

TEST(ASummary, HasWhatANodeSaysOfItself) {
    Status status = seen_mesh();
    status.draining = true;
    status.clock_alarms = 2;
    EXPECT_THAT(shown(status), HasSubstr("- the drain of alpha is not done:\n"));
    EXPECT_THAT(shown(status), HasSubstr("- a clock is wrong:\n  alpha has lost its lease 2 times"));
    status = seen_mesh();
    status.quarantine_left = 200ms;
    status.votes = false;
    EXPECT_THAT(shown(status),
                HasSubstr("the mesh \"demo\" is well: alpha leads, 3 of 3 voters run, but alpha cannot vote yet\n"));
    EXPECT_THAT(shown(status), HasSubstr("- alpha has just started, and votes in 200 ms\n"));
}

TEST(ASummary, IsNotOkWhileAVoterCannotVoteYet) {
    Status own = seen_mesh();
    own.quarantine_left = 200ms;
    own.votes = false;
    Status other = seen_mesh();
    other.peers.front().quarantine = true;
    other.peers.front().votes = false;
    for (const auto& [status, name] : {std::pair{own, "alpha"}, std::pair{other, "bravo"}}) {
        const Verdict found = verdict("demo", summary_of_one(status));
        EXPECT_EQ(found.exit_status, 1);
        EXPECT_THAT(found.line, HasSubstr("WARNING - demo: " + std::string{name} + " cannot vote yet; "));
    }
}

TEST(ASummary, RemarksThatAHeartbeatTakesSeveralPackets) {
    EXPECT_TRUE(summary_of_one(seen_mesh(), {{"heartbeat_bytes", 1166}}).findings.empty());
    const protocol::Summary summary = summary_of_one(seen_mesh(), {{"heartbeat_bytes", 2375}});
    ASSERT_EQ(summary.findings.size(), 1U);
    EXPECT_THAT(summary.findings[0].sentence, HasSubstr("takes 3 packets of up to 1,280 bytes"));
    EXPECT_EQ(verdict("demo", summary).exit_status, 0);
}

TEST(ASummary, NamesTheSettingsThatWaitForARestart) {
    Status status = seen_mesh();
    status.waiting_for_restart = {"timing.lease", "http.listen"};
    EXPECT_THAT(shown(status), HasSubstr("the mesh \"demo\" is degraded"));
    EXPECT_THAT(shown(status),
                HasSubstr("- alpha has new settings that wait for a restart:\n  timing.lease and http.listen\n"));
}

TEST(ASummary, OfAnObserverThatIsWellIsWell) {
    Status status = seen_mesh();
    status.self = {9};
    status.name = "watcher";
    status.voter = status.votes = status.quorum_linked = false;
    status.linked = 0;
    status.elections[0].hindrance = "it is an observer";
    status.peers.push_back(seen_peer(1, "alpha", {{2}, {3}}));
    for (protocol::PeerStatus& peer : status.peers) peer.link_up = false;  // No node hears an observer.
    EXPECT_EQ(shown(status), "the mesh \"demo\" is well: alpha leads, 3 of 3 voters are up, failure tolerance 1\n");
}

TEST(ASummary, ShowsTheWorstFirstAndNotTooMany) {
    Status status = seen_mesh();
    for (std::uint16_t id = 4; id < 20; ++id) {
        status.peers.push_back(seen_peer(id, "n" + std::to_string(id), {{1}, {2}, {3}}));
        status.peers.back().heard_ago = id * 10s;
    }
    status.elections.emplace_back().candidates = {{1}, {2}};
    const std::string text = shown(status);
    EXPECT_THAT(text, HasSubstr("no node leads \"default\", 3 of 3 voters are up, failure tolerance 1\n"
                                "- \"default\" has no leader\n"));
    EXPECT_THAT(text, HasSubstr("\n- n4 has been silent"));
    EXPECT_THAT(text, HasSubstr("\n- and 9 more; status --verbose shows all\n"));
    EXPECT_THAT(headline("demo", summary_of_one(status), {}, true), Not(HasSubstr("--verbose")));
    EXPECT_THAT(verdict("demo", summary_of_one(status)).line,
                HasSubstr("demo: \"default\" has no leader; 16 more findings; no node leads \"default\""));
}

TEST(ASummary, ComparesWhatSeveralNodesSay) {
    Status other = seen_mesh();
    other.name = "bravo";
    other.elections[0].leader = {3};
    const auto found = summary_of({{"alpha", StatusReply{seen_mesh()}}, {"bravo", StatusReply{other}}}, nullptr);
    ASSERT_EQ(found.findings.size(), 1U);
    EXPECT_EQ(found.findings[0].sentence, "bravo says that charlie leads \"default\"");
}

TEST(ASummary, FitsTheScreenAndHasItsColours) {
    const Screen narrow{.width = 40, .has_colours = true};
    EXPECT_EQ(
        headline("demo", summary_of_one(seen_mesh()), narrow, false),
        "\x1b[32mthe mesh \"demo\" is well\x1b[0m: alpha leads,\n  3 of 3 voters are up, failure\n  tolerance 1\n");
}

TEST(ASummary, OfNoAnswerIsCriticalUnlessItIsForbidden) {
    EXPECT_EQ(verdict(client::NoReply{client::NoReply::Why::no_daemon, "no daemon"}).line, "CRITICAL - no daemon");
    EXPECT_EQ(verdict(client::NoReply{client::NoReply::Why::forbidden, "no"}).exit_status, 3);
}

}  // namespace
}  // namespace bellwether::cli
