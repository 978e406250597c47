#include "tools/observer/report.hpp"

#include <gtest/gtest.h>

#include "tests/unit/tools/observer/saying.hpp"
#include "tools/observer/report_text.hpp"
#include "tools/observer/sentences.hpp"

namespace bellwether::chaos {
namespace {

using namespace std::chrono_literals;
using Sentences = std::vector<std::string>;

ElectionReport report_of(const History& history) {
    Report report = make_report(history);
    EXPECT_EQ(report.elections.size(), 1U);
    return report.elections.empty() ? ElectionReport{} : report.elections[0];
}

TEST(Report, TheGapBeginsWithTheLastDeadlineOfTheOldLeader) {
    const ElectionReport report = report_of(killed_leader());
    EXPECT_EQ(report.changes, 1U);
    ASSERT_EQ(report.gaps.size(), 1U);
    EXPECT_EQ(report.gaps[0].length, 50ms);
    EXPECT_FALSE(report.gaps[0].is_lapse());
}

TEST(Report, TheGapBeginsWithTheReleaseIfTheOldLeaderSaidSo) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(150ms), follows("alpha", "", 0));
    history.hear(at(152ms), leads("bravo", 2000, at(300ms)));
    EXPECT_EQ(report_of(history).gaps[0].length, 2ms);
}

TEST(Report, ATakeoverIsMeasuredFromTheKill) {
    const ElectionReport report = report_of(killed_leader());
    ASSERT_EQ(report.takeovers.size(), 1U);
    EXPECT_EQ(report.takeovers[0].until_leader, 200ms);
    EXPECT_EQ(report.takeovers[0].until_first_told, 201ms);
    EXPECT_EQ(report.takeovers[0].until_all_told, 204ms);
}

TEST(Report, ANodeThatWasAwayIsNotWaitedFor) {
    History history = killed_leader();
    history.mark(at(50ms), "kill echo");
    history.mark(at(5000ms), "restart echo");
    history.hear(at(5100ms), follows("echo", "bravo", 2000));
    EXPECT_EQ(report_of(history).takeovers[0].until_all_told, 204ms);
}

TEST(Report, TheDeathOfAFollowerIsNoTakeover) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.mark(at(100ms), "kill bravo");
    EXPECT_TRUE(report_of(history).takeovers.empty());
    EXPECT_TRUE(report_of(history).unanswered.empty());
}

TEST(Report, ALeaderThatNobodyReplacedIsNamed) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.mark(at(100ms), "kill alpha");
    ASSERT_EQ(report_of(history).unanswered.size(), 1U);
}

TEST(Report, TwoWhoAreBelievedAtOneInstantAreTwoLeaders) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(149ms), leads("bravo", 2000, at(300ms)));
    const ElectionReport report = report_of(history);
    ASSERT_EQ(report.overlaps.size(), 1U);
    EXPECT_EQ(report.overlaps[0].length, 1ms);
    EXPECT_FALSE(make_report(history).is_safe());
    EXPECT_EQ(report.gaps[0].length, 0ms);
}

TEST(Report, ADeadlineMayPassInTheVeryInstantInWhichTheNextBegins) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(150ms), leads("bravo", 2000, at(300ms)));
    EXPECT_TRUE(make_report(history).is_safe());
}

TEST(Report, ALongBeliefOverlapsAllThatComeWithinIt) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(1000ms)));
    history.hear(at(100ms), leads("bravo", 2000, at(200ms)));
    history.hear(at(300ms), leads("charlie", 3000, at(400ms)));
    EXPECT_EQ(report_of(history).overlaps.size(), 2U);
}

TEST(Report, ElectionsDoNotOverlapEachOther) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    auto other = leads("bravo", 1000, at(150ms));
    other.election = *protocol::ElectionName::parse("backups");
    history.hear(at(1ms), other);
    EXPECT_TRUE(make_report(history).is_safe());
    EXPECT_EQ(make_report(history).elections.size(), 2U);
}

TEST(Report, ATokenThatDoesNotGrowIsAFault) {
    History history;
    history.hear(at(0ms), leads("alpha", 2000, at(150ms)));
    history.hear(at(200ms), leads("bravo", 2000, at(300ms)));
    history.hear(at(400ms), leads("charlie", 1000, at(500ms)));
    const ElectionReport report = report_of(history);
    ASSERT_EQ(report.token_faults.size(), 2U);
    EXPECT_EQ(report.token_faults[1].highest_before.value, 2000U);
    EXPECT_FALSE(make_report(history).is_safe());
}

TEST(Report, ALapseUnderOneLeadershipIsNoChangeOfLeader) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(200ms), leads("alpha", 1000, at(350ms)));
    const ElectionReport report = report_of(history);
    EXPECT_EQ(report.changes, 0U);
    ASSERT_EQ(report.gaps.size(), 1U);
    EXPECT_TRUE(report.gaps[0].is_lapse());
    EXPECT_TRUE(report.token_faults.empty());
}

TEST(Report, WhatWasMeasuredWhileTheObserverDidNotRunIsSetApart) {
    History history = killed_leader();
    history.late(at(260ms), at(270ms));
    EXPECT_FALSE(report_of(history).gaps[0].observer_late);
    history.late(at(280ms), at(299ms));
    EXPECT_TRUE(report_of(history).gaps[0].observer_late);
    const std::string text = summary(history, make_report(history));
    EXPECT_NE(text.find("The next one led after 200 ms."), std::string::npos) << text;
    EXPECT_NE(text.find("This machine was busy, so times may be wrong by up to 19 ms."), std::string::npos) << text;
}

// Five nodes are silenced: one takeover is measured, in one the observer did not run, after one no node led, and two of
// the nodes did not lead.
History five_blows() {
    History history = killed_leader();
    history.mark(at(310ms), "kill echo");
    history.mark(at(400ms), "term bravo");
    history.mark(at(410ms), "stop delta");
    history.late(at(550ms), at(599ms));
    history.hear(at(600ms), leads("charlie", 3000, at(750ms)));
    history.mark(at(700ms), "kill charlie");
    return history;
}

TEST(Report, EveryBlowIsCountedOnce) {
    const History history = five_blows();
    const Report report = make_report(history);
    EXPECT_EQ(sentences_about(report.elections[0]),
              (Sentences{"The leader was killed 2 times and shut down once.",
                         "The next one led after 200 ms at best and 200 ms at worst.",
                         "No node led after charlie was killed.", "2 faults hit a node that did not lead."}));
    const auto silenced = to_json(history, report, at(0ms))["elections"][0]["silenced"];
    EXPECT_EQ(silenced.dump(), R"({"total":5,"measured":1,"observer_late":1,"unanswered":1,"did_not_lead":2})");
}

TEST(Report, AFailoverCountsFromEachKindOfFault) {
    for (const char* fault : {"kill alpha", "term alpha", "stop alpha", "cut alpha", "pause alpha", "blackout"}) {
        History history;
        history.hear(at(0ms), leads("alpha", 1000, at(250ms)));
        history.mark(at(100ms), fault);
        history.hear(at(18'142ms), leads("bravo", 2000, at(19s)));
        EXPECT_EQ(sentences_about(report_of(history)).at(1), "The next one led after 18.042 s.") << fault;
    }
}

TEST(Report, AKillInTheMiddleOfAHandOverIsAFailover) {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.mark(at(200ms), "kill alpha");
    history.hear(at(480ms), leads("bravo", 2000, at(600ms)));
    EXPECT_EQ(sentences_about(report_of(history)),
              (Sentences{"The leader was killed once.", "The next one led after 280 ms."}));
}

History frozen_for_less_than_a_lease() {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.mark(at(100ms), "stop alpha");
    history.mark(at(200ms), "cont alpha");
    history.hear(at(201ms), leads("alpha", 1000, at(900ms)));
    return history;
}

TEST(Report, ALeaderMaySurviveAFault) {
    EXPECT_EQ(sentences_about(report_of(frozen_for_less_than_a_lease())),
              (Sentences{"The leader was frozen once.", "The leader kept the lead through 1 fault."}));
}

TEST(Report, AFailoverDoesNotCountFromAFaultThatTheLeaderSurvived) {
    History history = frozen_for_less_than_a_lease();
    history.mark(at(800ms), "stop alpha");
    history.hear(at(1100ms), leads("bravo", 2000, at(2s)));
    const ElectionReport report = report_of(history);
    ASSERT_EQ(report.takeovers.size(), 1U);
    EXPECT_EQ(report.takeovers[0].until_leader, 300ms);
}

TEST(Report, AHandOverAfterASurvivedFaultIsNoFailover) {
    History history = frozen_for_less_than_a_lease();
    auto next = leads("bravo", 2000, at(2s));
    next.reason = protocol::Reason::preempted;
    history.hear(at(905ms), next);
    EXPECT_EQ(report_of(history).gaps.back().since_start(), 5ms);
    EXPECT_EQ(sentences_about(report_of(history)).back(), "The leader gave way to a better-ranked node once.");
    history.hear(at(3s), leads("charlie", 3000, at(4s)));
    EXPECT_EQ(sentences_about(report_of(history)).back(), "The leader changed once for another reason.");
}

TEST(Report, SpreadIsTheUpperMedianAndTheLongest) {
    EXPECT_FALSE(spread_of({}));
    EXPECT_EQ(spread_of({3ms, 1ms, 2ms})->median, 2ms);
    EXPECT_EQ(spread_of({4ms, 1ms, 3ms, 2ms})->median, 3ms);
    EXPECT_EQ(spread_of({4ms, 1ms})->max, 4ms);
}

TEST(ReportText, TellsTheStoryInItsOrder) {
    const History history = killed_leader();
    EXPECT_EQ(timeline(history, make_report(history), at(0ms)),
              "    0.000  default: alpha (token 1000) leads, elected\n"
              "    0.100  kill alpha\n"
              "    0.300  default: bravo (token 2000) leads, elected; 200 ms after the kill\n");
}

TEST(ReportText, SumsUp) {
    const History history = killed_leader();
    EXPECT_EQ(summary(history, make_report(history)),
              "  default: The leader was killed once.\n"
              "  default: The next one led after 200 ms.\n"
              "  never two leaders, tokens only grew\n");
}

TEST(ReportText, SaysThatNobodyLed) {
    const History history;
    EXPECT_NE(summary(history, make_report(history)).find("NO NODE LED"), std::string::npos);
}

TEST(ReportText, SaysTheSameToPrograms) {
    const History history = killed_leader();
    const auto json = to_json(history, make_report(history), at(0ms));
    EXPECT_EQ(json["safe"], true);
    EXPECT_EQ(json["elections"][0]["silenced_to_all_told"]["max_us"], 204'000);
    EXPECT_EQ(json["elections"][0]["gaps"][0]["to"], "bravo");
    EXPECT_EQ(json["elections"][0]["gaps"][0]["length_us"], 50'000);
}

}  // namespace
}  // namespace bellwether::chaos
