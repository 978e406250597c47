// docs/internals/rules.md, 17.8 and 17.13: how long a hand-over waits for the work, and what is said if that is too
 // short.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/losses.hpp"
#include "tests/virtual/mesh/cluster.hpp"
#include "tests/virtual/mesh/recorders.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::HasSubstr;

// Node 3 leads through a session, and 2 has one that could.
class Grace : public ::testing::Test {
protected:
    void lead(const ProcessOptions& process) {
        work = cluster.campaign(3, process);
        (void)cluster.campaign(2);
        cluster.elapse_until(acts(work));
        cluster.elapse(1s);
    }

    Answer outcome_of(std::uint64_t command) {
        cluster.elapse_until(is_answered(command), 2min);
        return cluster.answer(command).value_or(Answer{});
    }

    void fix_timeout(Duration timeout) {
        for (const Id node : cluster.nodes()) {
            cluster.change(node, [&](protocol::Setup& setup) {
                setup.elections.front().second.handover_timeout = timeout;
                setup.elections.front().second.timeout_follows_grace = false;
            });
        }
    }

    std::string refusal_of(Duration grace) {
        const auto refused = cluster.process(cluster.campaign(1, {.grace = grace})).heard<session::Refused>();
        return refused.empty() ? "" : refused.front().reason + ": " + refused.front().text;
    }

    Cluster cluster{{.election = {.candidate = Candidacy::session}}};
    Recorders recorders{cluster};
    SessionId work;
};

// --- 17.8 ---

TEST_F(Grace, AHandOverWaitsForTheGraceOfTheSession) {
    lead({.stops_after = 59s, .grace = 1min});
    const std::uint64_t drain = cluster.drain(3);
    cluster.elapse(58s);
    EXPECT_TRUE(cluster.acts(work));
    EXPECT_EQ(outcome_of(drain).text, "drained: this node leads nothing");
    EXPECT_EQ(recorders.newest().killed_after, Duration{});
}

TEST_F(Grace, ItFailsTwoSecondsAfterThat) {
    lead({.stops_after = std::nullopt, .grace = 20s});
    EXPECT_THAT(outcome_of(cluster.stepdown(3)).text, HasSubstr("did not stop within 22 s; it still leads"));
}

TEST_F(Grace, AShortOneLeavesTheUsualTimeout) {
    lead({.stops_after = 9s, .grace = 1s});
    EXPECT_TRUE(outcome_of(cluster.stepdown(3)).done);
}

TEST_F(Grace, ANodeThatForwardsATransferWaitsAsLongAsTheLeader) {
    lead({.stops_after = 59s, .grace = 1min});
    EXPECT_EQ(cluster.election(1).handover_time, 62s);
    EXPECT_EQ(outcome_of(cluster.transfer(1, 2)).text, "n2 leads");
    cluster.elapse(1s);
    EXPECT_EQ(cluster.election(1).handover_time, 10s);
}

TEST_F(Grace, ADaemonThatStopsWaitsForIt) {
    lead({.stops_after = 59s, .grace = 1min});
    (void)cluster.shutdown(3);
    cluster.elapse(58s);
    EXPECT_TRUE(cluster.acts(work));
    cluster.elapse_until(all_follow(2));
    EXPECT_EQ(recorders.newest().killed_after, Duration{});
}

TEST_F(Grace, OneAboveTheLimitIsRefused) {
    EXPECT_EQ(refusal_of(max_grace), "");
    EXPECT_THAT(refusal_of(max_grace + 1ms), HasSubstr("bad_request: the grace may be at most 1 h"));
}

TEST_F(Grace, ATimeoutOfTheFileIsTheLimit) {
    fix_timeout(3h);
    EXPECT_EQ(refusal_of(2h), "");
    EXPECT_THAT(refusal_of(3h - 1s), HasSubstr("bad_request: the grace must be more than 1 s below handover_timeout"));
    fix_timeout(500ms);
    EXPECT_EQ(refusal_of({}), "");
}

// --- 17.13 ---

constexpr const char* killed_in_3s = "had not stopped within 3 s, and was killed";
constexpr const char* ran_on = "the work on n3 had not stopped within 10 s, and lost its lease while it still ran";

TEST_F(Grace, AKillIsInTheAnswerToTheOrderWhichSucceedsAllTheSame) {
    lead({.stops_after = 3s, .kills = true});
    for (const Answer& answer :
         {outcome_of(cluster.transfer(1, 2)), outcome_of(cluster.transfer(1, 3)), outcome_of(cluster.drain(3))}) {
        EXPECT_TRUE(answer.done);
        EXPECT_EQ(!answer.text.contains(killed_in_3s), answer.text == "n3 leads") << answer.text;
    }
}

TEST_F(Grace, ADrainDoesNotReportTheKillOfAnEarlierOrder) {
    lead({.stops_after = 3s, .kills = true});
    EXPECT_THAT(outcome_of(cluster.stepdown(3)).text, HasSubstr(killed_in_3s));
    EXPECT_EQ(outcome_of(cluster.drain(3)).text, "drained: this node leads nothing");
}

TEST_F(Grace, EachNodeRecordsAKillByItselfAsTheLeaderMayNeverAnswerAgain) {
    lead({.stops_after = 3s, .kills = true});
    (void)cluster.shutdown(3);
    cluster.elapse_until(all_follow(2));
    for (const Id node : {Id{1}, Id{2}}) EXPECT_EQ(recorders.newest_account(node).killed_after, 3s);
    const Change change = recorders.newest();
    EXPECT_EQ(change.cause, Cause::shutdown);
    EXPECT_THAT(change.sentence, HasSubstr(std::string{"; the work on n3 "} + killed_in_3s));

    Status status = cluster.status(1);
    add_losses(status, {change}, change.unix_ms);
    const auto found = findings(status);
    const auto finding = std::ranges::find(found, "grace_too_short", &Finding::code);
    ASSERT_NE(finding, found.end());
    EXPECT_THAT(finding->remedy, HasSubstr("--grace"));
}

TEST_F(Grace, WorkThatOutlastsAShutdownIsNotSaidToBeKilled) {
    lead({.stops_after = std::nullopt});
    (void)cluster.shutdown(3);
    cluster.elapse_until(all_follow(2), 20s);
    EXPECT_THAT(recorders.newest().sentence, HasSubstr(ran_on));
    for (const Id node : {Id{1}, Id{2}}) EXPECT_EQ(recorders.newest_account(node).overrun, Overrun::ran_on);
}

TEST_F(Grace, APreemptionThatFailsDoesNotSayThatTheLeaderHasTheHigherPriority) {
    cluster.elapse_until(acts(cluster.campaign(1, {.stops_after = std::nullopt})));
    (void)cluster.campaign(3);
    cluster.elapse(14s);
    EXPECT_THAT(recorders.newest(1).sentence,
                HasSubstr("n1 still leads after a hand-over that failed: another node has the higher priority"));
}

TEST_F(Grace, WorkThatMakesAHandOverFailIsOnRecordAndCountsOnce) {
    lead({.stops_after = std::nullopt});
    EXPECT_FALSE(outcome_of(cluster.drain(3)).done);
    cluster.elapse(1s);
    const Change failure = recorders.newest(3);
    EXPECT_EQ(failure.sentence, std::string{"n3 still leads after a hand-over that failed: n3 was drained; "} + ran_on);

    cluster.resign(work);
    cluster.elapse_until(all_follow(2));
    const Change end = recorders.newest(3);
    EXPECT_THAT(end.sentence, HasSubstr(ran_on));

    Status status = cluster.status(1);
    add_losses(status, {end, failure}, end.unix_ms);
    ASSERT_EQ(status.losses.size(), 1U);
    EXPECT_EQ(status.losses[0].kind, LossKind::grace_too_short);
    EXPECT_EQ(status.losses[0].times, 1U);
}

TEST_F(Grace, AKillIsOnRecordAlsoIfTheNextProcessIsOnTheSameHost) {
    lead({});
    const SessionId next = cluster.campaign(3);
    cluster.resign(work, {.exit_status = 143, .killed_after = 3s});
    cluster.elapse_until(acts(next));
    EXPECT_THAT(recorders.newest().sentence, HasSubstr(killed_in_3s));

    EXPECT_EQ(outcome_of(cluster.stepdown(3)).text, "n2 leads");
    cluster.elapse(1s);
    EXPECT_EQ(recorders.newest().killed_after, Duration{});
}

TEST_F(Grace, ALostLeaseIsNoKillAtAPlannedStep) {
    lead({.stops_after = std::nullopt});
    cluster.isolate(3);
    cluster.elapse_until(leads(2));
    cluster.elapse(1s);
    EXPECT_EQ(cluster.decisions(Rule::work_killed), 0U);
}

}  // namespace
}  // namespace bellwether::tests
