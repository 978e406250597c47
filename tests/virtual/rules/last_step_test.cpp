// docs/internals/rules.md 17.20 and 19.17: the last step of a leader does not run beside the next one.
#include <gtest/gtest.h>

#include "tests/virtual/mesh/work_on_a_host.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

class AfterALostLease : public WorkOnAHost {
protected:
    AfterALostLease() : WorkOnAHost{{.params = {.lease = 1s}}} {}

    void wait_for_end_of(SessionId leader) {
        mesh.elapse_until({"its lease has ended", [leader](const Cluster& all) { return !all.acts(leader); }});
    }
    Duration time_until_grant(SessionId next) {
        const TrueTime from = mesh.now();
        mesh.elapse_until(acts(next));
        return mesh.now() - from;
    }
    // From the end of the lease of a leader that is cut off.
    Duration gap_before(const ProcessOptions& work) {
        const SessionId leader = begin(work);
        const SessionId next = rival(work);
        mesh.isolate(host);
        wait_for_end_of(leader);
        return time_until_grant(next);
    }

    const ProcessOptions lock{.is_lock = true};
    const ProcessOptions package{.is_service = true, .is_of_package = true};
};
INSTANTIATE_TEST_SUITE_P(On, AfterALostLease, on_voters_and_workers, name_of_hosts);

TEST_P(AfterALostLease, TheServiceOfAPackageGetsItsTokenHalfASecondLater) {
    const Duration gap = gap_before(package);
    EXPECT_GE(gap, 500ms);
    EXPECT_LE(gap, 600ms);
}

TEST_P(AfterALostLease, AServiceInCppGetsItsTokenHalfASecondLater) {
    EXPECT_GE(gap_before({.is_service = true, .is_of_library = true}), 500ms);
}

TEST_P(AfterALostLease, TheNextRunOfAScheduledJobBeginsHalfASecondLater) {
    const ProcessOptions job{.election = "backups", .call = Call{.per = 1s, .takes = 1min, .wait = 1min}};
    const SessionId leader = begin(job);
    mesh.elapse(2s);
    const SessionId next = rival(job);
    mesh.isolate(host);
    wait_for_end_of(leader);
    EXPECT_GE(time_until_grant(next), 500ms);
}

TEST_P(AfterALostLease, ALockIsGrantedHalfASecondLater) { EXPECT_GE(gap_before(lock), 500ms); }

TEST_P(AfterALostLease, AServiceUnderRunDoesNotWait) { EXPECT_LE(gap_before({.is_service = true}), 200ms); }

// A worker learns of an election only when a process of its own joins.
TEST_P(AfterALostLease, AHostThatNeverHeardTheLeaderWaitsToo) {
    const SessionId holder = begin(lock);
    mesh.isolate(host);
    wait_for_end_of(holder);
    mesh.elapse(100ms);
    const Id late = mesh.add_worker("late");
    EXPECT_GE(time_until_grant(mesh.campaign(late, lock)), 400ms);
}

// The voters go on hearing the leader, so their promises never run out.
TEST_P(AfterALostLease, TheNextHolderAlsoWaitsIfTheLeaderReportsTheLoss) {
    const SessionId holder = begin(lock);
    const SessionId next = rival(lock);
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        if (voter != host) mesh.cut_one_way(voter, host);
    }
    wait_for_end_of(holder);
    EXPECT_GE(time_until_grant(next), 500ms);
}

TEST_P(AfterALostLease, ALockThatHasLongBeenFreeIsGrantedAtOnce) {
    begin(lock);
    mesh.kill(host);
    mesh.elapse(1600ms);
    EXPECT_LE(time_until_grant(mesh.campaign(other, lock)), 100ms);
}

class AfterALeaderThatLetsGo : public AfterALostLease {};
INSTANTIATE_TEST_SUITE_P(On, AfterALeaderThatLetsGo, on_voters_and_workers, name_of_hosts);

TEST_P(AfterALeaderThatLetsGo, ALockThatWasReleasedIsGrantedAtOnce) {
    const SessionId holder = begin(lock);
    const SessionId next = rival(lock);
    mesh.resign(holder);
    EXPECT_LE(time_until_grant(next), 100ms);
}

TEST_P(AfterALeaderThatLetsGo, APlannedMoveDoesNotWait) {
    begin(package);
    const SessionId next = rival(package);
    mesh.elapse(1s);
    mesh.drain(host);
    EXPECT_LE(time_until_grant(next), 100ms);
}

class ADrainedHost : public AfterALostLease {};
INSTANTIATE_TEST_SUITE_P(On, ADrainedHost, on_voters_and_workers, name_of_hosts);

TEST_P(ADrainedHost, GrantsALockOnlyWhileAServiceIsInItsLastStep) {
    begin({.stops_after = 3s, .is_service = true, .is_of_package = true});
    const SessionId standby = rival(package);
    mesh.elapse(1s);
    mesh.drain(host);
    mesh.elapse(1s);
    mesh.resign(begin({.election = "stock", .is_lock = true}));
    mesh.elapse_until(acts(standby));
    mesh.elapse_without(acts(mesh.campaign(host, {.election = "stock", .is_lock = true})), 3s);
}

}  // namespace
}  // namespace bellwether::tests
