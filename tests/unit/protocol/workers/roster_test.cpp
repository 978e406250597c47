#include "protocol/workers/roster.hpp"

#include <functional>

#include <gtest/gtest.h>

#include "protocol/wire/codec.hpp"

namespace bellwether::protocol {
namespace {

Roster two_voters_roster() {
    const ElectionSettings indexer{.candidate = Candidacy::session,
                                   .preempt = false,
                                   .preempt_delay = 3s,
                                   .handover_timeout = 40s,
                                   .required = true,
                                   .overdue_after = 1h,
                                   .priorities = {{NodeId{2}, Priority{7}}},
                                   .timeout_follows_grace = false};
    return {.cluster = "shop",
            .config_hash = 99,
            .params = {.heartbeat = 100ms, .lease = 1s, .campaign_timeout = 200ms, .timeout_follows_network = true},
            .session_timeout = 20s,
            .dynamic = {.candidate = Candidacy::session},
            .elections = {{ElectionName{}, {}}, {*ElectionName::parse("indexer"), indexer}},
            .voters = {{NodeId{1}, "alpha", Priority{3}, "10.0.0.1", 7103, {std::string(40, 'a')}, {0x80}},
                       {NodeId{2}, "beta"}}};
}

std::vector<std::byte> whole_frame_of(const Roster& roster) {
    RosterWriter writer{roster, NodeId{1}};
    const auto frame = writer.answer({}, MeshId{5});
    return {frame.begin(), frame.end()};
}

TEST(Roster, ArrivesAsItWasSent) {
    const Roster sent = two_voters_roster();
    RosterAnswer answer;
    ASSERT_EQ(read_answer(whole_frame_of(sent), answer), DecodeError::none);
    EXPECT_EQ(answer.sender, NodeId{1});
    EXPECT_EQ(answer.mesh, MeshId{5});
    ASSERT_TRUE(answer.roster);
    EXPECT_EQ(answer.roster->voters, sent.voters);
    EXPECT_EQ(answer.roster->params.lease, 1s);
    EXPECT_EQ(answer.roster->elections.at(1).second.priorities, sent.elections.at(1).second.priorities);
    EXPECT_EQ(whole_frame_of(*answer.roster), whole_frame_of(sent));
}

TEST(Roster, IsLeftOutIfTheWorkerHasItFromAnyVoter) {
    RosterWriter beta{two_voters_roster(), NodeId{2}};
    const RosterDigest of_alpha = RosterWriter{two_voters_roster(), NodeId{1}}.digest();
    RosterAnswer answer;
    ASSERT_EQ(read_answer(beta.answer({of_alpha}, {}), answer), DecodeError::none);
    EXPECT_EQ(answer.digest, of_alpha);
    EXPECT_FALSE(answer.roster);
}

TEST(Roster, TheQuestionHasTheseBytesAndIsReadWhateverItsCluster) {
    std::vector<std::byte> frame;
    write_question("", {RosterDigest{7}}, frame);
    std::string hex;
    for (const std::byte byte : frame) {
        for (const unsigned shift : {4U, 0U}) hex += "0123456789abcdef"[std::to_integer<unsigned>(byte >> shift) & 15U];
    }
    EXPECT_EQ(hex, "95010ecfcbf29ce484222325cdffff07");
    ASSERT_TRUE(read_question(frame));
    EXPECT_EQ(read_question(frame)->known, RosterDigest{7});
}

TEST(Roster, OtherFramesAreNeitherQuestionNorAnswer) {
    std::vector<std::byte> frame;
    Codec{"shop"}.encode(VoteRequest{.sender = worker_id, .incarnation = Incarnation{1}}, frame);
    RosterAnswer answer;
    EXPECT_FALSE(read_question(frame));
    EXPECT_EQ(read_answer(frame, answer), DecodeError::type);
}

TEST(Roster, WhatNoFileCouldSayIsRefused) {
    const std::vector<std::function<void(Roster&)>> mistakes{
        [](Roster& r) { r.cluster = "a\nb"; },
        [](Roster& r) { r.params.lease = r.params.heartbeat; },
        [](Roster& r) { r.params.clock_drift_ppm = 500'000; },
        [](Roster& r) { r.session_timeout = {}; },
        [](Roster& r) { r.dynamic.handover_timeout = Duration::max(); },
        [](Roster& r) { r.elections.clear(); },
        [](Roster& r) { r.elections.erase(r.elections.begin()); },
        [](Roster& r) { r.elections.push_back(r.elections.back()); },
        [](Roster& r) { r.voters.clear(); },
        [](Roster& r) { r.voters[1].id = NodeId{1}; },
        [](Roster& r) { r.voters[1].id = worker_id; },
        [](Roster& r) { r.voters[0].id = nobody; },
        [](Roster& r) { r.voters[0].name = ""; },
        [](Roster& r) { r.voters[0].priority = Priority{1001}; },
        [](Roster& r) { r.voters[0].host = "a;b"; },
        [](Roster& r) { r.voters[0].port = 0; },
        [](Roster& r) { r.voters[0].public_keys = {"short"}; },
        [](Roster& r) { r.voters[0].public_keys = {std::string(40, '#')}; },
        [](Roster& r) { r.voters[0].metadata = {0x01}; },
    };
    for (std::size_t i = 0; i < mistakes.size(); ++i) {
        Roster roster = two_voters_roster();
        mistakes[i](roster);
        RosterAnswer answer;
        EXPECT_EQ(read_answer(whole_frame_of(roster), answer), DecodeError::out_of_range) << "mistake " << i;
    }
}

TEST(Roster, AFrameThatIsCutOffOrHasAnotherContentThanItsDigestIsRefused) {
    std::vector<std::byte> frame = whole_frame_of(two_voters_roster());
    RosterAnswer answer;
    for (std::size_t size = 0; size < frame.size(); ++size) {
        EXPECT_NE(read_answer(std::span{frame}.first(size), answer), DecodeError::none) << size;
    }
    frame[frame.size() / 2] ^= std::byte{1};
    EXPECT_EQ(read_answer(frame, answer), DecodeError::out_of_range);
}

}  // namespace
}  // namespace bellwether::protocol
