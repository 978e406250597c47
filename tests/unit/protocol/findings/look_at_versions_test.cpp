#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/base/oldest_peer.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

void make_too_old(PeerStatus& peer, const std::string& version) {
    peer = {.id = peer.id, .name = peer.name, .voter = true, .version = version, .link_fault = LinkFault::too_old};
}

Status beside_two_old_voters() {
    Status status = seen_mesh();
    make_too_old(status.peers[0], "0.11.0");
    make_too_old(status.peers[1], "");
    status.linked = 1;
    status.quorum_linked = false;
    status.elections = {{}};
    return status;
}

TEST(LookingAtVersions, NamesAnOldVoterOnceAndDoesNotCallItSilent) {
    Status status = seen_mesh();
    make_too_old(status.peers[1], "0.8.0");
    const Findings found = findings(as_received(status));
    EXPECT_EQ(found.front().sentence, "charlie (version 0.8.0) is too old: this version works only with " +
                                          std::string{oldest_peer} + " or later");
    EXPECT_EQ(found.front().severity, Severity::warning);
    EXPECT_THAT(codes_found(status), ::testing::Not(::testing::HasSubstr("node_silent")));
}

TEST(LookingAtVersions, TheLackOfAMajorityFollowsFromOldVoters) {
    const Status status = beside_two_old_voters();
    EXPECT_EQ(codes_found(status), "critical version_too_old, critical no_majority");
    EXPECT_EQ(findings(status).back().remedy, remedy_for_old_voters());
    const Findings told = for_people(findings(status));
    ASSERT_EQ(told.size(), 1U);
    EXPECT_EQ(told.front().sentence, "bravo (version 0.11.0) and charlie (no version) are too old: " +
                                         why_it_is_too_old() + "; so alpha reaches no majority");
}

TEST(LookingAtVersions, AMajorityThatIsMissingAnywayKeepsItsOwnRemedy) {
    Status status = beside_two_old_voters();
    status.voters = 7;
    status.quorum = 4;
    EXPECT_EQ(codes_found(status), "critical no_majority, warning version_too_old");
    EXPECT_THAT(findings(status).front().remedy, ::testing::HasSubstr("start the missing voters"));
}

TEST(LookingAtVersions, AnOldWorkerIsToldOnceThoughEachVoterReportsIt) {
    Status status = seen_with_workers();
    status.report.troubles = {{"worker_too_old", "w1 (version 0.8.0)"}};
    for (PeerStatus& peer : status.peers) peer.report = status.report;
    EXPECT_EQ(std::ranges::count(findings(status), "worker_too_old", &Finding::code), 1);
}

}  // namespace
}  // namespace bellwether::protocol
