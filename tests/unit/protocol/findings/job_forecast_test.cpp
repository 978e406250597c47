#include "protocol/findings/job_forecast.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class AJobForecast : public testing::Test {
protected:
    static constexpr std::uint64_t noon = 1'800'000'000;
    static constexpr std::uint64_t minute = 60;

    AJobForecast() {
        status.jobs.push_back({.election = *ElectionName::parse("backups")});
        status.unix_s = noon;
        for (PeerStatus& peer : status.peers) peer.unix_s = noon;
    }

    Status status = seen_mesh();
};

TEST_F(AJobForecast, NeedsNoVoterInAMeshThatIsWellOrHasNoJobs) {
    status.peers[0].unix_s = 0;  // An old daemon.
    status.peers[1].unix_s += 5 * minute;
    EXPECT_THAT(why_jobs_need(status, "alpha"), IsEmpty());
    status.peers[1].report.troubles = {{"disk_full", ""}};
    status.jobs.clear();
    EXPECT_THAT(why_jobs_need(status, "alpha"), IsEmpty());
}

TEST_F(AJobForecast, IsCertainOfDisksAndNotOfClocks) {
    status.peers[1].unix_s += 7 * minute;
    EXPECT_FALSE(do_jobs_lack_disks(status, "alpha"));
    status.peers[0].report.troubles = {{"disk_fails", ""}};
    EXPECT_TRUE(do_jobs_lack_disks(status, "alpha"));
    EXPECT_TRUE(do_jobs_lack_majority(status));
    EXPECT_FALSE(do_jobs_lack_disks(status, ""));
}

TEST_F(AJobForecast, NeedsTheOtherVotersBesideABadDisk) {
    status.peers[1].report.troubles = {{"disk_full", ""}};
    for (const char* voter : {"alpha", "bravo"})
        EXPECT_THAT(why_jobs_need(status, voter), ElementsAre("the disk of charlie is full"));
    EXPECT_THAT(why_jobs_need(status, "charlie"), IsEmpty());
    status.peers[1].report.troubles = {{"disk_fails", ""}};
    EXPECT_THAT(why_jobs_need(status, "alpha"), ElementsAre("the disk of charlie cannot be written"));
}

TEST_F(AJobForecast, NamesTheClockThatDiffersFromTheMajority) {
    status.peers[0].unix_s -= 60 * minute;
    EXPECT_THAT(why_jobs_need(status, "alpha"), ElementsAre("the clock of bravo is 60 min behind that of charlie"));
    EXPECT_THAT(why_jobs_need(status, "bravo"), IsEmpty());
}

TEST_F(AJobForecast, NeedsTheVoterBetweenTwoClocksThatDisagree) {
    status.peers[0].unix_s -= 4 * minute;
    status.peers[1].unix_s += 4 * minute;
    EXPECT_THAT(why_jobs_need(status, "alpha"), ElementsAre("the clock of charlie is 8 min ahead of that of bravo"));
    EXPECT_THAT(why_jobs_need(status, "charlie"), IsEmpty());
}

TEST_F(AJobForecast, BlocksNoRepairIfTheJobsLackTheirMajorityAlready) {
    status.peers[0].unix_s -= 60 * minute;
    status.peers[1].report.troubles = {{"disk_full", ""}};
    for (const char* voter : {"alpha", "bravo", "charlie"}) EXPECT_THAT(why_jobs_need(status, voter), IsEmpty());
}

TEST_F(AJobForecast, OfFiveVotersBearsOneFullDiskUnlessAnotherVoterIsDown) {
    status.quorum = 3;
    status.peers.push_back(seen_peer(4, "delta", {}));
    status.peers.push_back(seen_peer(5, "echo", {}));
    status.peers[1].report.troubles = {{"disk_full", ""}};
    EXPECT_THAT(why_jobs_need(status, "alpha"), IsEmpty());
    status.peers[3].heard_ago.reset();
    EXPECT_THAT(why_jobs_need(status, "alpha"), ElementsAre("the disk of charlie is full"));
}

}  // namespace
}  // namespace bellwether::protocol
