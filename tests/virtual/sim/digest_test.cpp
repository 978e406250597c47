#include "tests/virtual/sim/digest.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <sstream>

#include "protocol/core/listing.hpp"
#include "tests/virtual/sim/called.hpp"
#include "tests/virtual/sim/members.hpp"
#include "tests/virtual/sim/run.hpp"

namespace bellwether::sim {
namespace {

std::uint64_t digest_of(const protocol::Core::Effect& effect) {
    Digest digest;
    digest.add_effects({effect});
    return digest.finish();
}

TEST(TheMembersOfAStruct, AreFoundWithoutAList) {
    struct Sample {
        std::optional<int> maybe;
        protocol::Instance nested;
        std::variant<int, std::string> either;
        int last = 7;
    };
    const Sample sample{};
    int last = 0;
    with_members(sample, [&](const auto&, const auto&, const auto&, const auto& fourth) { last = fourth; });
    EXPECT_EQ(last, 7);
}

TEST(TheHash, TellsEffectsApartThatDifferInOneMemberHoweverDeep) {
    using namespace protocol;
    const std::vector<Core::Effect> effects{
        Decision{},
        Decision{.have = 1},
        Decision{.need = 1},
        Decision{.word = "late"},
        Decision{.failure = WorkEnd{}},
        Decision{.failure = WorkEnd{.exit_status = 0}},
        Store{},
        Store{.record = {.membership = {.lists = {{NodeId{1}}, {}}}}},
        Store{.record = {.membership = {.lists = {{}, {NodeId{1}}}}}},
        Store{.record = {.largest_promise = 1s}},
        Store{.record = {.drained = true}},
        Announce{},
        Announce{.announcement = {.is_leader = true}},
        Answer{},
        Answer{.text = "a leads"},
        TellSession{.message = session::Refused{}},
        TellSession{.message = session::Pending{}},
        jobs::Write{.forgotten = {jobs::Record{}}},
        jobs::Write{.changed = {jobs::Record{}}},
    };
    std::set<std::uint64_t> hashes;
    for (const Core::Effect& effect : effects) {
        EXPECT_TRUE(hashes.insert(digest_of(effect)).second) << "effect " << &effect - effects.data();
    }
}

TEST(TheHash, NamesTheMemberOfEachValueOfAStep) {
    std::ostringstream out;
    Digest digest{out, 2};
    for (const char* cluster : {"first", "second", "third"}) {
        digest.begin_step({}, NodeId{1}, protocol::Deadline{});
        digest.add_status({.cluster = cluster}, {});
    }
    EXPECT_THAT(out.str(), testing::StartsWith("Status #1 = \"second\"\nStatus #2 = 0\n"));
    EXPECT_THAT(out.str(), testing::Not(testing::HasSubstr("third")));
}

TEST(TheHash, TakesTheStatusOnlyIfAskedAndTheRunStaysTheSame) {
    const Outcome without = run({.duration = 3s});
    const Outcome with = run({.duration = 3s, .hashes_status = true});
    EXPECT_NE(with.hash, without.hash);
    EXPECT_EQ(with.steps, without.steps);
    EXPECT_EQ((Called{{"--status", "--no-rest"}}.status), 2);
}

TEST(TheHash, OfTheLastStepIsThatOfTheRun) {
    const Called called{{"--duration", "3s", "--steps"}};
    EXPECT_THAT(called.out.str(), testing::StartsWith("step 1, after "));
    EXPECT_THAT(called.out.str(), testing::HasSubstr("; hash " + std::to_string(run({.duration = 3s}).hash) + "\n"));
}

}  // namespace
}  // namespace bellwether::sim
