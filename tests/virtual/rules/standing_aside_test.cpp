// docs/internals/rules.md 14.15: of two meshes that hear each other, one stands aside.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/readiness.hpp"
#include "tests/virtual/mesh/edited_mesh.hpp"
#include "tests/virtual/mesh/recorders.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::HasSubstr;

// a was tried alone, and b and c have founded a mesh without it. All have the file "abc", and only a runs.
class TheShorterList : public ::testing::Test, public EditedMesh {
protected:
    TheShorterList() {
        start("a", "a");
        stop("a");
        start("bc", "abc");
        stop("bc");
        start("a", "abc");
    }
};

TEST_F(TheShorterList, StopsLeadingBeforeTheOtherSideBegins) {
    ASSERT_EQ(leaders(), "a");
    start("bc", "abc");
    EXPECT_EQ(leaders(), "c");
    EXPECT_FALSE(have_two_led);
}

TEST_F(TheShorterList, DoesNotCampaign) {
    start("bc", "abc");
    start("a", "abc");
    EXPECT_EQ(cluster.election(1).campaigns, 0U);
}

TEST_F(TheShorterList, LeadsOnBesideAMinorityOfTheOtherSide) {
    start("b", "abc");
    EXPECT_EQ(leaders(), "a");
    EXPECT_THAT(findings(cluster.status(1)).front().remedy, HasSubstr("choose the side that stays"));
}

TEST_F(TheShorterList, LeadsAgainWhenTheLeaseOfTheOtherSideHasEnded) {
    start("bc", "abc");
    stop("b");
    elapse(500ms);
    EXPECT_EQ(leaders(), "a");
    EXPECT_FALSE(have_two_led);
}

TEST_F(TheShorterList, LeadsOnIfItIsThatOfItsFile) {
    start("bc", "abc");
    ASSERT_TRUE(reload("a", "aBC"));
    EXPECT_EQ(leaders(), "ac");
}

TEST_F(TheShorterList, AsksItsServiceItsShardAndItsJobToStop) {
    const std::vector<SessionId> sessions{cluster.campaign(1, {.election = "indexer"}),
                                          cluster.campaign(1, {.election = "orders-0", .shards = 1}),
                                          cluster.call(1, {.takes = 1min}).id};
    for (const SessionId id : sessions) cluster.elapse_until(acts(id));
    start("bc", "abc");
    for (const SessionId id : sessions) {
        const auto revokes = cluster.process(id).heard<session::Revoke>();
        ASSERT_EQ(revokes.size(), 1U);
        EXPECT_EQ(revokes.front().reason, Reason::no_quorum);
        EXPECT_FALSE(cluster.acts(id));
    }
    const Process& next = cluster.call(1, {.election = "reports"});
    EXPECT_EQ(cluster.end_of(next), "not_leading");
    EXPECT_THAT(next.text, HasSubstr("stands aside"));
}

TEST_F(TheShorterList, SupportsNoWorker) {
    cluster.change(1, [](protocol::Setup& setup) { setup.max_workers = 1; });
    const Id worker = cluster.add_worker("web", [](protocol::Setup& setup) {
        std::erase_if(setup.members, [](const Member& member) { return member.voter && member.name != "a"; });
    });
    const SessionId service = cluster.campaign(worker, {.election = "indexer"});
    cluster.elapse_until(acts(service));
    start("bc", "abc", 500ms);
    cluster.elapse_without(acts(service), 3s);
    stop("bc");
    cluster.elapse_until(acts(service));
}

TEST_F(TheShorterList, AndTheOtherSideGiveTheSameAdvice) {
    start("bc", "abc");
    for (const Id node : {Id{1}, Id{2}, Id{3}}) {
        const Status status = cluster.status(node);
        const Finding first = findings(status).front();
        EXPECT_EQ(first.severity, Severity::critical);
        EXPECT_THAT(first.sentence, HasSubstr("only the side of b and c may lead"));
        EXPECT_THAT(first.remedy, ::testing::ContainsRegex("directory of a. Then .* --tokens-above 2000000,"));
        for (const Leadership& past : cluster.leaderships()) EXPECT_GT(status.tokens_up_to, past.token);
    }
    EXPECT_EQ(findings(cluster.status(1)).size(), 1U);
    EXPECT_THAT(why_not_ready(cluster.status(1)), HasSubstr("stands aside"));
}

TEST_F(TheShorterList, HasTheCauseAndTheGapInItsHistory) {
    Recorders recorders{cluster};  // NOLINT(misc-const-correctness): the cluster changes it.
    start("a", "abc");
    start("bc", "abc", 200ms);
    stop("bc");
    elapse(1s);
    EXPECT_THAT(recorders.newest().sentence, HasSubstr("it stands aside for another mesh"));
    EXPECT_LT(recorders.newest().gap.value(), 1s);
}

TEST(OfListsOfOneLength, ThatWithTheLowestIdsLeads) {
    EditedMesh mesh;
    for (const char* host : {"a", "b", "c", "d", "e"}) mesh.start(host, host);
    mesh.start("edcba", "abcde");
    EXPECT_EQ(mesh.leaders(), "a");
    EXPECT_THAT(findings(mesh.cluster.status(3)).front().remedy, HasSubstr("state directory of b, c, d and e."));
}

TEST(AVoterThatAloneStandsAside, DoesNotAdviseToDeleteItsMesh) {
    EditedMesh mesh;
    mesh.start("abc", "abc");
    mesh.start("defg", "defg");
    mesh.start("defga", "abcdefg");
    ASSERT_EQ(mesh.leaders().size(), 2U);
    ASSERT_FALSE(mesh.cluster.status(1).stands_aside_for.empty());
    EXPECT_THAT(findings(mesh.cluster.status(1)).front().sentence, HasSubstr("each side may have a leader"));
}

TEST(GrowthFromOneVoter, UsesLittleOfTheLease) {
    EditedMesh mesh;
    mesh.start("a", "a");
    mesh.start("abc", "abc", 6s);
    ASSERT_EQ(mesh.cluster.status(1).voters, 3U);
    EXPECT_LT(mesh.cluster.status(1).lease_use.used.value(), 150ms);
}

}  // namespace
}  // namespace bellwether::tests
