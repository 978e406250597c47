#include "node/state/life.hpp"

#include <gtest/gtest.h>

#include "protocol/peers/quorum.hpp"

namespace bellwether::node {
namespace {

using protocol::Durable;
using protocol::Setup;

// Node 1 of alpha, bravo, charlie; the first `voters` of them vote.
Setup setup_with(std::size_t voters) {
    Setup setup;
    setup.cluster = "demo";
    setup.self = {1};
    std::uint16_t id = 0;
    for (const char* name : {"alpha", "bravo", "charlie"}) {
        protocol::Member member;
        member.id = {++id};
        member.name = name;
        member.voter = id <= voters;
        setup.members.push_back(member);
    }
    return setup;
}

Setup observer() {
    Setup setup = setup_with(3);
    setup.members.front().voter = false;
    return setup;
}

Durable stored_with(std::vector<protocol::NodeId> voters) {
    Durable record;
    record.incarnation = {77};
    record.membership = protocol::single_list(std::move(voters));
    record.floor = {5};
    return record;
}

TEST(ALife, WithoutAStateIsNewAndTakesTheVotersOfTheFile) {
    const Durable record = begin_life({}, setup_with(3), {});
    EXPECT_TRUE(record.new_state);
    EXPECT_EQ(record.membership, protocol::single_list({{1}, {2}, {3}}));
    EXPECT_GT(record.incarnation.value, 0U);
    EXPECT_EQ(record.largest_promise, std::chrono::milliseconds{300});
}

TEST(ALife, GoesOnWithWhatWasStored) {
    const Durable stored = stored_with({{1}, {2}, {3}});
    const Durable record = begin_life(stored, setup_with(3), {});
    EXPECT_FALSE(record.new_state);
    EXPECT_GT(record.incarnation, stored.incarnation);
    EXPECT_EQ(record.membership, stored.membership);
    EXPECT_EQ(record.floor, stored.floor);
}

TEST(ALife, StaysNewUntilTheMachineSaysOtherwise) {
    Durable stored = stored_with({{1}, {2}, {3}});
    stored.new_state = true;
    EXPECT_TRUE(begin_life(stored, setup_with(3), {}).new_state);
}

// The mesh changes them while it runs.
TEST(ALife, GoesByTheVotersOnItsDiskWhateverTheFileSays) {
    const Durable stored = stored_with({{1}, {2}, {9}});
    EXPECT_EQ(begin_life(stored, setup_with(3), {}).membership, stored.membership);
    EXPECT_EQ(begin_life(stored, observer(), {}).membership, stored.membership);
}

TEST(ALife, ThatNeverAgreedWithAnotherNodeTakesTheVotersOfTheNextFile) {
    Durable stored = begin_life({}, setup_with(2), {});
    EXPECT_EQ(begin_life(stored, setup_with(3), {}).membership, protocol::single_list({{1}, {2}, {3}}));
    stored.membership.generation = 7;
    EXPECT_EQ(begin_life(stored, setup_with(3), {}).membership, stored.membership);
}

TEST(ALife, AdoptsOtherVotersIfTold) {
    const Durable record = begin_life(stored_with({{1}, {2}, {9}}), setup_with(3), {.adopt_voters = true});
    EXPECT_EQ(record.membership.lists, protocol::single_list({{1}, {2}, {3}}).lists);
    EXPECT_EQ(record.floor.value, 5U);
    EXPECT_EQ(record.largest_promise, std::chrono::milliseconds{1200});  // Of a leader that is left behind.
}

// A lost node that returns takes the newer list.
TEST(ALife, ThatAdoptsVotersHasANewerListThanOneThatTheMeshHasChanged) {
    Durable stored = stored_with({{1}, {2}, {9}});
    stored.membership.generation = 2001;
    EXPECT_EQ(begin_life(stored, setup_with(3), {.adopt_voters = true}).membership.generation, 2002U);
}

TEST(ALife, ThatAdoptsVotersKeepsItsMeshAndHasANewerListThanLostVoters) {
    Durable stored = stored_with({{1}, {2}, {9}});
    EXPECT_EQ(begin_life(stored, setup_with(1), {.adopt_voters = true}).membership.generation, 2U);
    stored.membership.mesh = {7};
    const protocol::Membership adopted = begin_life(stored, setup_with(3), {.adopt_voters = true}).membership;
    EXPECT_EQ(adopted.generation, 2U);
    EXPECT_EQ(adopted.mesh, stored.membership.mesh);
}

TEST(ALife, GivesHigherTokensThanTheOneItIsTold) {
    Durable stored = stored_with({{1}, {2}, {3}});
    stored.elections = {{*protocol::ElectionName::parse("jobs"), {7}, {{2}, {5}}},
                        {*protocol::ElectionName::parse("late"), {60}, {{2}, {5}}}};
    const Durable record = begin_life(stored, setup_with(3), {.tokens_above = {50'002}});
    EXPECT_EQ(record.floor.value, 50U);
    EXPECT_EQ(record.elections[0].term.value, 50U);
    EXPECT_EQ(record.elections[0].vote, protocol::Instance{}) << "no vote in that term is left";
    EXPECT_EQ(record.elections[1], stored.elections[1]);
}

// Otherwise a node that joins with an empty disk would believe nobody, and nobody it.
TEST(ALife, OfAnObserverIsThatOfAVoterUntilTheMeshHasRemovedIt) {
    const Durable record = begin_life(stored_with({{1}, {2}}), observer(), {});
    EXPECT_TRUE(is_voter(record, observer()));
    const Durable adopted = begin_life(stored_with({{1}, {2}}), observer(), {.adopt_voters = true});
    EXPECT_FALSE(is_voter(adopted, observer()));
}

TEST(ALife, OfAnObserverKeepsItsOldVotesButIsNotBoundByThem) {
    const Durable stored = stored_with({{2}, {3}});
    const Durable record = begin_life(stored, observer(), {});
    EXPECT_EQ(record.membership, stored.membership);
    EXPECT_EQ(record.floor, stored.floor);
    EXPECT_FALSE(is_voter(record, observer()));
}

TEST(ALife, OfAnObserverThatNowVotesTakesTheVotersOfTheFile) {
    const Durable observed = begin_life({}, observer(), {});
    const Durable record = begin_life(observed, setup_with(3), {});
    EXPECT_EQ(record.membership, protocol::single_list({{1}, {2}, {3}}));
    EXPECT_TRUE(record.new_state);
}

TEST(ALife, CoversTheLongerOfOldAndNewPromises) {
    Durable stored = stored_with({{1}, {2}, {3}});
    stored.largest_promise = std::chrono::seconds{2};
    EXPECT_EQ(begin_life(stored, setup_with(3), {}).largest_promise, std::chrono::seconds{2});
}

}  // namespace
}  // namespace bellwether::node
