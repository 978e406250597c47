// docs/internals/rules.md 17.18 and 17.19: a holder that is blocked counts as hung, not as dead.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/virtual/mesh/work_on_a_host.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

class ASilentHolder : public WorkOnAHost {
protected:
    ASilentHolder() : WorkOnAHost{{.keeps_story = false}} {}

    SessionId take_lock(const std::string& name, Duration stuck_after, std::uint32_t pid = 70) {
        const SessionId holder = begin({.election = name, .is_of_package = true, .is_lock = true, .pid = pid});
        mesh.report(holder, {.stuck_after = stuck_after});
        return holder;
    }
};
INSTANTIATE_TEST_SUITE_P(On, ASilentHolder, on_voters_and_workers, name_of_hosts);

TEST_P(ASilentHolder, KeepsItsLockUntilItsStuckAfter) {
    const SessionId holder = take_lock("stock", 30s);
    const SessionId next = rival({.election = "stock", .is_lock = true});
    mesh.hush(holder);
    mesh.elapse_without(acts(next), 29s);
    mesh.elapse_until(acts(next), 2s);
}

TEST_P(ASilentHolder, WithoutALimitKeepsItsLockUntilItsProcessEnds) {
    const SessionId holder = take_lock("stock", Duration::max());
    const SessionId next = rival({.election = "stock", .is_lock = true});
    mesh.hush(holder);
    mesh.elapse_without(acts(next), 1min);
    mesh.kill_process(holder);
    mesh.elapse_until(acts(next), 300ms);
}

TEST_P(ASilentHolder, IsNamedInTheStatusUntilItIsHeardAgain) {
    const SessionId holder = take_lock("stock", Duration::max());
    mesh.hush(holder);
    mesh.elapse(9s);
    EXPECT_EQ(finding("holder_silent"), "");
    mesh.elapse(2s);
    EXPECT_THAT(finding("holder_silent"), testing::HasSubstr("the process 70 that leads stock on"));
    mesh.report(holder, {});
    mesh.elapse(1s);
    EXPECT_EQ(finding("holder_silent"), "");
}

TEST_P(ASilentHolder, LosesItsLockWithAServiceOfTheSameProcess) {
    const SessionId service = begin({.is_service = true, .is_of_package = true, .pid = 70});
    const SessionId inner = take_lock("stock", Duration::max());
    const SessionId of_other_process = take_lock("other", Duration::max(), 71);
    const SessionId next = rival({.election = "stock", .is_lock = true});
    for (const SessionId each : {service, inner, of_other_process}) mesh.hush(each);
    mesh.elapse_until(acts(next), 12s);
    mesh.elapse(20s);
    EXPECT_TRUE(mesh.acts(of_other_process));
}

TEST_P(ASilentHolder, KeepsItsLockIfItsProcessWasOnlyAStandby) {
    mesh.elapse_until(acts(rival({.is_service = true})));
    const SessionId standby = mesh.campaign(host, {.priority = 1, .is_service = true, .pid = 70});
    const SessionId holder = take_lock("stock", Duration::max());
    for (const SessionId each : {standby, holder}) mesh.hush(each);
    mesh.elapse(20s);
    EXPECT_TRUE(mesh.process(standby).is_over);
    EXPECT_TRUE(mesh.acts(holder));
}

TEST_P(ASilentHolder, KeepsItsLockIfItWasHeardAfterTheServiceFroze) {
    const SessionId service = begin({.is_service = true, .is_of_package = true});
    const SessionId holder = take_lock("stock", Duration::max(), /*pid=*/0);
    mesh.hush(service);
    mesh.elapse(13s);
    mesh.hush(holder);
    mesh.elapse(20s);
    EXPECT_TRUE(mesh.acts(holder));
}

}  // namespace
}  // namespace bellwether::tests
