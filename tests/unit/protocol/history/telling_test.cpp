#include "protocol/history/telling.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

constexpr NodeId node_a{1};
constexpr NodeId node_b{2};
constexpr NodeId node_c{3};

Setup setup() {
    Setup setup{.self = node_b};
    for (const auto& [id, name] : {std::pair{node_a, "a"}, {node_b, "b"}, {node_c, "c"}})
        setup.members.push_back({id, name});
    return setup;
}

// From one leadership to the next, as `node` saw it.
Account account(NodeId node, NodeId previous, std::uint64_t previous_term, NodeId leader, std::uint64_t term) {
    return {.node = node,
            .previous = previous,
            .previous_term = {previous_term},
            .leader = leader,
            .token = token_of({term}, 1),
            .unix_ms = 1000 * term};
}

TEST(Telling, TakesTheWordOfTheLostLeaderBeforeThatOfTheOthers) {
    Account seen = account(node_b, node_a, 4, node_b, 5);
    seen.cause = Cause::ended;
    EXPECT_EQ(tell(setup(), {seen}).at(0).cause, Cause::ended);
    Account own = account(node_a, node_a, 4, node_c, 7);  // It came back when c led.
    own.cause = own.own = Cause::out_of_memory;
    Account last = account(node_b, node_b, 5, node_c, 7);
    last.cause = Cause::stepdown;
    const auto changes = tell(setup(), {own, seen, last});
    ASSERT_EQ(changes.size(), 2U);
    EXPECT_EQ(changes[0].previous, "b");
    EXPECT_EQ(changes[0].cause, Cause::stepdown);
    EXPECT_EQ(changes[1].cause, Cause::out_of_memory);
}

Account with_gap(Account account, Duration gap) {
    account.cause = Cause::silent;
    account.gap = gap;
    return account;
}

TEST(Telling, DoesNotCountTheTimeInWhichTheWinnerWasCutOff) {
    const Account witness = with_gap(account(node_c, node_a, 4, node_b, 5), 2s);
    for (const std::uint64_t last_known : {3U, 4U}) {
        Account winner = with_gap(account(node_b, node_a, last_known, node_b, 5), 13s);
        winner.detection = 12s;
        const Change change = tell(setup(), {winner, witness}).at(0);
        EXPECT_EQ(change.gap, Duration{2s});
        EXPECT_EQ(change.detection, std::nullopt);
    }
}

TEST(Telling, DoesNotTakeThePauseOfANodeForTheGap) {
    Account frozen = with_gap(account(node_a, node_a, 4, node_b, 5), 9s);
    frozen.cause = frozen.own = Cause::stopped;
    frozen.own_span = 9s;
    frozen.unix_ms += 7000;
    EXPECT_EQ(tell(setup(), {frozen}).at(0).sentence,
              "b took over from a: a signal had stopped the daemon of a for 9 s");
    EXPECT_EQ(tell(setup(), {frozen, with_gap(account(node_c, node_a, 4, node_b, 5), 2s)}).at(0).gap, Duration{2s});
}

TEST(Telling, KeepsTheOrderOfTheTermsWhateverTheTimesOfDay) {
    Account late = account(node_b, node_a, 4, node_b, 5);
    late.unix_ms = 9'000'000;
    Account other = account(node_b, nobody, 0, node_a, 1);
    other.election = *ElectionName::parse("jobs");
    other.unix_ms = 8'000;
    const auto changes = tell(setup(), {late, account(node_b, node_b, 5, node_c, 6), other});
    ASSERT_EQ(changes.size(), 3U);
    EXPECT_EQ(changes[0].term, Term{6});
    EXPECT_EQ(changes[1].term, Term{5});
    EXPECT_EQ(changes[2].election.view(), "jobs");
}

TEST(Telling, AddsTheVotesThatTheWinnerDidNotWaitFor) {
    Account winner = account(node_b, node_a, 4, node_b, 5);
    winner.vote = 1ms;
    winner.ballots = {{node_b, node_b, {5}, Verdict::granted, 1ms}};
    Account voter = account(node_c, node_a, 4, node_b, 5);
    voter.vote = 3ms;
    voter.ballots = {{node_c, node_b, {5}, Verdict::bound}, {node_c, node_a, {4}, Verdict::granted}};
    const Change change = tell(setup(), {voter, winner}).at(0);
    ASSERT_EQ(change.votes.size(), 2U);
    EXPECT_EQ(change.votes[0], (Vote{"b", "b", {5}, Verdict::granted, 1ms}));
    EXPECT_EQ(change.votes[1], (Vote{"c", "b", {5}, Verdict::bound, std::nullopt}));
    EXPECT_EQ(change.announce, 2ms);
}

TEST(Telling, SaysThatNoNodeLeadsOnlyIfThisNodeKnowsNone) {
    const Account none = account(node_c, node_a, 4, nobody, 0);
    EXPECT_TRUE(tell(setup(), {none, account(node_b, node_a, 4, node_a, 4)}).empty());
    Account own = account(node_b, node_a, 4, nobody, 0);
    ASSERT_EQ(tell(setup(), {none, own}).size(), 1U);
    EXPECT_EQ(tell(setup(), {none, own}).at(0).leader, "");
    EXPECT_EQ(tell(setup(), {none, own, account(node_c, node_a, 4, node_c, 5)}).at(0).leader, "c");
}

TEST(Telling, TakesTheLossOfALeaderThatThisNodeNeverSawFromItsPeers) {
    const Account none = account(node_c, node_a, 4, nobody, 0);
    EXPECT_EQ(tell(setup(), {none}).at(0).previous_term, Term{4});
    EXPECT_EQ(tell(setup(), {none, account(node_b, node_a, 2, node_c, 3)}).at(0).previous_term, Term{4});
}

TEST(Telling, CallsALeaderCutOffOnlyIfTheOthersRanOn) {
    Account own = account(node_a, node_a, 4, node_b, 5);
    own.cause = Cause::cut_off;
    own.absent = {{node_b, Cause::silent}, {node_c, Cause::silent}};
    Account second = account(node_b, node_a, 4, node_b, 5);
    second.own = Cause::health;  // That kept it from leading, not from running.
    const Account third = account(node_c, node_a, 4, node_b, 5);
    EXPECT_EQ(tell(setup(), {own, second, third}).at(0).cause, Cause::cut_off);
    second.own = Cause::crashed;
    EXPECT_EQ(tell(setup(), {own, second, third}).at(0).cause, Cause::no_majority);
}

TEST(Telling, TakesAVoterWithoutAnAccountAsRunningIfAnotherVoterHeardIt) {
    Account own = account(node_a, node_a, 4, node_b, 5);
    own.cause = Cause::cut_off;
    own.absent = {{node_b, Cause::silent}, {node_c, Cause::silent}};
    Account third = account(node_c, node_a, 4, node_b, 5);
    third.absent = {{node_a, Cause::silent}};
    EXPECT_EQ(tell(setup(), {own, third}).at(0).cause, Cause::cut_off);
    third.absent.push_back({node_b, Cause::silent});
    EXPECT_EQ(tell(setup(), {own, third}).at(0).cause, Cause::no_majority);
}

TEST(Telling, SaysThatChecksHeldUpTheElectionOnlyIfTheWinnerWasNotFit) {
    const std::string words = "; the health checks of b and c failed, so it took longer";
    Account winner = account(node_b, node_a, 4, node_b, 5);
    winner.own = Cause::health;
    Account other = account(node_c, node_a, 4, node_b, 5);
    other.own = Cause::health;
    EXPECT_TRUE(tell(setup(), {winner, other}).at(0).sentence.ends_with(words));
    winner.own = Cause::unknown;
    EXPECT_EQ(tell(setup(), {winner, other}).at(0).sentence.find("health"), std::string::npos);
}

TEST(Telling, GoesByTheTimeOfDayOnlyIfAMajorityWasDown) {
    Account winner = account(node_a, node_a, 4, node_a, 5);
    winner.lost_ms = winner.unix_ms - 2000;
    Account other = account(node_b, node_a, 4, node_a, 5);
    EXPECT_EQ(tell(setup(), {winner}).at(0).gap, std::nullopt);
    EXPECT_EQ(tell(setup(), {winner, other}).at(0).gap, 2s);
    other.gap = 300ms;
    EXPECT_EQ(tell(setup(), {winner, other}).at(0).gap, 300ms);
    other.gap.reset();
    winner.lost_ms = winner.unix_ms + 1;  // The clock was set back.
    EXPECT_EQ(tell(setup(), {winner, other}).at(0).gap, std::nullopt);
}

TEST(Telling, SkipsALeadershipThatWentOn) {
    EXPECT_TRUE(tell(setup(), {account(node_b, node_a, 4, node_a, 4)}).empty());
}

TEST(Telling, NamesANodeThatIsNoMemberAnyMoreByItsNumber) {
    EXPECT_EQ(tell(setup(), {account(node_b, {9}, 4, node_a, 5)}).at(0).previous, "node 9");
}

TEST(AFailureOfWork, IsToldByANodeThatHasNeverKnownItsLeader) {
    const Account failed{.node = {2},
                         .previous = {2},
                         .previous_term = {1},
                         .cause = Cause::session_ended,
                         .session_end = Cause::job_failed};
    const auto changes = tell({.self = {1}}, {failed});
    ASSERT_EQ(changes.size(), 1U);
    EXPECT_EQ(changes[0].cause, Cause::job_failed);
}

}  // namespace
}  // namespace bellwether::protocol
