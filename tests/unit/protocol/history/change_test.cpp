#include "protocol/history/change.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

TEST(AChangeOfLeader, IsAFlatObjectOfNamesAndNumbersInJson) {
    const Change change{
        .leader = "bravo",
        .term = {5},
        .token = {5001},
        .previous = "alpha",
        .previous_term = {4},
        .unix_ms = 1'790'000'000'000,
        .reason = Reason::elected,
        .cause = Cause::crashed,
        .sentence = "bravo leads",
        .gap = 281ms,
        .vote = 1'200us,
        .votes = {{"charlie", "bravo", {5}, Verdict::granted, 900us}, {"delta", "bravo", {5}, Verdict::bound}}};
    EXPECT_EQ(
        json_of(change),
        R"({"election":"default","leader":"bravo","term":5,"token":5001,"previous":"alpha","previous_term":4,)"
        R"("unix_ms":1790000000000,"reason":"elected","cause":"crashed","planned":false,"sentence":"bravo leads",)"
        R"("gap_us":281000,"process_gap_us":null,)"
        R"("detection_us":null,"vote_us":1200,"announce_us":null,"votes":[)"
        R"({"voter":"charlie","candidate":"bravo","term":5,"verdict":"granted","after_us":900},)"
        R"({"voter":"delta","candidate":"bravo","term":5,"verdict":"bound","after_us":null}]})");
}

TEST(AChangeOfLeader, HasNoLeaderWhileNoneLeads) {
    const std::string json = json_of({.previous = "alpha", .previous_term = {4}});
    EXPECT_NE(json.find(R"("leader":null,"term":0)"), std::string::npos) << json;
}

TEST(AChangeOfLeader, HasAWordForEachCause) {
    EXPECT_EQ(to_string(static_cast<Cause>(cause_count - 1)), "work_paused");
    EXPECT_EQ(to_string(Cause::session_ended), "session_ended");
}

}  // namespace
}  // namespace bellwether::protocol
