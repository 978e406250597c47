// docs/internals/rules.md 24.9: `forget`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/virtual/mesh/job_cluster.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Retirement : public ::testing::Test {
protected:
    Answer forget(Id at = 2) { return mesh.command(at, {.kind = CommandKind::forget}); }
    [[nodiscard]] bool is_shown(Id node) const {
        const Status status = mesh.status(node);
        return !status.jobs.empty() || status.find(*ElectionName::parse("backups")) != nullptr;
    }

    JobCluster mesh{3, /*keeps_story=*/false};
};

TEST_F(Retirement, HidesAJobOnAllHostsAlsoAfterARestartAndItsSlotStaysDone) {
    mesh.end_of(mesh.call(1, {.exit_status = 3}));
    mesh.elapse(1s);
    EXPECT_EQ(forget().text, "backups is forgotten");
    mesh.kill(3);
    mesh.start(3);
    mesh.elapse(3s);
    for (const Id node : mesh.nodes()) {
        EXPECT_FALSE(is_shown(node)) << node;
        EXPECT_THAT(mesh.warnings(node), IsEmpty());
    }
    EXPECT_EQ(mesh.end_of(mesh.call(2)), "done");
}

TEST_F(Retirement, EndsWhenTheWorkRunsAgainWithAHigherToken) {
    mesh.end_of(mesh.call(1, {.per = 2s}));
    mesh.elapse(2s);
    const Token before = mesh.status(1).jobs.at(0).token;
    EXPECT_TRUE(forget().done);
    mesh.end_of(mesh.call(1, {.per = 2s, .exit_status = 3}));
    mesh.elapse(1s);
    EXPECT_GT(mesh.status(3).jobs.at(0).token, before);
    EXPECT_THAT(mesh.warnings(3), HasSubstr("last_run_failed"));
}

TEST_F(Retirement, DoesNotHideACallThatIsMissedLater) {
    mesh.end_of(mesh.call(1, {.per = 2s}));
    mesh.elapse(1s);
    EXPECT_TRUE(forget().done);
    mesh.elapse(3s);
    mesh.end_of(mesh.call(1, {.per = 2s, .obstacle = "no such command"}));
    mesh.elapse(1s);
    EXPECT_THAT(mesh.warnings(3), HasSubstr("job_missed"));
}

TEST_F(Retirement, IsRefusedForWorkThatRunsIsPausedOrIsDemanded) {
    const Process& run = mesh.call(1, {.takes = 2s});
    mesh.elapse(1s);
    EXPECT_THAT(forget().text, HasSubstr("runs on n1"));
    mesh.end_of(run);
    mesh.elapse(1s);
    EXPECT_TRUE(mesh.command(1, {.kind = CommandKind::pause}).done);
    EXPECT_THAT(forget().text, HasSubstr("is paused"));
    EXPECT_TRUE(mesh.command(1, {.kind = CommandKind::resume}).done);
    mesh.declare({.overdue_after = 26h});
    mesh.elapse(1s);
    EXPECT_THAT(forget().text, HasSubstr("overdue_after"));
    EXPECT_TRUE(is_shown(2));
}

}  // namespace
}  // namespace bellwether::tests
