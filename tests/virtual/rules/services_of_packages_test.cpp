// docs/internals/rules.md 16.5 and 25.8: a package's service is missed and moved without a line in the file.
#include <gtest/gtest.h>

#include "tests/virtual/mesh/work_on_a_host.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

class AServiceOfAPackage : public WorkOnAHost {
protected:
    AServiceOfAPackage() : WorkOnAHost{{.keeps_story = false}} {}

    // What a voter without work knows of the service, once the mesh is quiet.
    [[nodiscard]] Service known_service() {
        mesh.elapse(3s);
        const Status status = mesh.status(1);
        return status.find(*ElectionName::parse("mail"))->service;
    }
    // Two processes of one host fail in turn. Returns whether a rival on the other host then leads.
    [[nodiscard]] bool moves_after_two_failures(const ProcessOptions& work) {
        const SessionId first = begin(work);
        const SessionId second = mesh.campaign(host, work);
        mesh.campaign(host, work);
        const SessionId standby = rival(work);
        mesh.resign(first, {.exit_status = 1});
        mesh.elapse_until(acts(second));
        mesh.resign(second, {.exit_status = 1});
        mesh.elapse(1s);
        return mesh.acts(standby);
    }

    const ProcessOptions service{.election = "mail", .is_service = true, .is_of_package = true, .reports_end = true};
    const ProcessOptions one_off{.election = "mail", .is_of_package = true, .reports_end = true};
};
INSTANTIATE_TEST_SUITE_P(On, AServiceOfAPackage, on_voters_and_workers, name_of_hosts);

TEST_P(AServiceOfAPackage, IsMissedAfterAStop) {
    mesh.resign(begin(service), {.exit_status = 143});
    EXPECT_EQ(known_service(), Service::stopped);
}

TEST_P(AServiceOfAPackage, IsMissedAfterAnError) {
    mesh.resign(begin(service), {.exit_status = 1});
    EXPECT_EQ(known_service(), Service::wanted);
}

TEST_P(AServiceOfAPackage, IsMissedAfterAKill) {
    mesh.kill_process(begin(service));
    EXPECT_EQ(known_service(), Service::wanted);
}

TEST_P(AServiceOfAPackage, IsMissedAfterTheStopOfItsLastDaemon) {
    begin(service);
    mesh.shutdown(host);
    EXPECT_NE(known_service(), Service::no);
}

TEST_P(AServiceOfAPackage, IsNotMissedIfItHasReturned) {
    mesh.resign(begin(service));
    EXPECT_EQ(known_service(), Service::no);
}

TEST_P(AServiceOfAPackage, IsNotMissedIfItsProcessEndsAfterItHasReturned) {
    const SessionId session = begin(service);
    mesh.report(session, {.exit_status = 0});
    mesh.kill_process(session);
    EXPECT_EQ(known_service(), Service::no);
}

TEST_P(AServiceOfAPackage, IsNotMissedIfItsCallDoesNotSayThatItIsOne) {
    mesh.resign(begin(one_off), {.exit_status = 1});
    EXPECT_EQ(known_service(), Service::no);
}

TEST_P(AServiceOfAPackage, LeavesAHostWhereItKeepsFailing) { EXPECT_TRUE(moves_after_two_failures(service)); }

TEST_P(AServiceOfAPackage, LeavesAHostWhereItFailsSlowlyAndStaysAwayForTenMinutes) {
    std::vector runs{begin(service), mesh.campaign(host, service), mesh.campaign(host, service)};
    ProcessOptions worse = service;
    worse.priority = 1;
    // A worker outranks a voter of its priority, too.
    const std::vector standbys{rival(worse), mesh.campaign(1, worse)};
    for (const SessionId run : {runs[0], runs[1]}) {
        mesh.elapse_until(acts(run));
        mesh.elapse(2min);
        mesh.resign(run, {.exit_status = 1});
    }
    mesh.elapse_without(acts(runs[2]), 9min);
    EXPECT_TRUE(mesh.acts(standbys[0]) || mesh.acts(standbys[1]));
    mesh.elapse_until(acts(runs[2]), 2min);
}

TEST_P(AServiceOfAPackage, StaysWhereItsFailuresAreMoreThanTenMinutesApart) {
    std::vector runs{begin(service), mesh.campaign(host, service), mesh.campaign(host, service)};
    rival(service);
    mesh.resign(runs[0], {.exit_status = 1});
    mesh.elapse(11min);
    mesh.resign(runs[1], {.exit_status = 1});
    mesh.elapse_until(acts(runs[2]), 1s);
}

TEST_P(AServiceOfAPackage, LeavesThatHostAlsoIfItsCallDoesNotSayThatItIsOne) {
    EXPECT_TRUE(moves_after_two_failures(one_off));
}

}  // namespace
}  // namespace bellwether::tests
