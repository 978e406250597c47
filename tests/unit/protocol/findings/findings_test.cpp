#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(TheFindings, OfAHealthyMeshAreNone) { EXPECT_EQ(codes_found(seen_mesh()), ""); }

TEST(TheFindings, BeginWithTheWorst) {
    Status status = seen_mesh();
    status.change = "adds delta";
    status.draining = true;
    status.elections[0].leader = nobody;
    EXPECT_EQ(codes_found(status), "critical no_leader, warning drained, info voters_change");
}

TEST(TheFindings, TakeSeverityAndAlertFromTheTable) {
    const Finding fallen{"token_fell", "it fell"};
    EXPECT_EQ(fallen.severity, Severity::critical);
    EXPECT_TRUE(fallen.is_unsafe());
    Frame frame;
    MapWriter map{frame};
    write_findings(map,
                   {Finding{"job_failed", "a"}.of({ElectionName{}}), Finding{"job_failed", "b"}.as(Severity::info)});
    EXPECT_THAT(*to_json(frame), ::testing::ContainsRegex(
                                     R"("elections":\["default"\],"alert":"BellwetherWorkInterrupted".*"alert":null)"));
}

TEST(TheFindings, NameADrainOnceWithWhatItsHostKnows) {
    Status status = seen_mesh();
    status.peers[0].draining = true;
    Status bravo = seen_mesh();
    bravo.name = "bravo";
    bravo.self = status.peers[0].id;
    bravo.draining = bravo.stays_drained = true;
    const Findings found = findings(status, {&bravo});
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].sentence, "bravo is drained until `bellwether undrain`");
}

}  // namespace
}  // namespace bellwether::protocol
