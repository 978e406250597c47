#include "protocol/history/history_codec.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

TEST(TheAnswerToHistory, HasTheChangesAndTheNodesThatDidNotAnswer) {
    EXPECT_EQ(to_json(encode_history(7, {}, {"alpha"})),
              R"({"v":1,"type":"history","id":7,"changes":[],"silent":["alpha"]})");
    const auto json = to_json(encode_history(7, {{.leader = "bravo"}, {}}, {}));
    EXPECT_NE(json.value().find(R"("changes":[{"election":"default","leader":"bravo",)"), std::string::npos);
}

TEST(TheAnswerToHistory, GivesBackTheChangesOfOneElectionOrSet) {
    using namespace std::chrono_literals;
    const auto name = [](const char* text) { return ElectionName::parse(text).value(); };
    const Change whole{.election = name("orders-3"),
                       .leader = "bravo",
                       .term = {4},
                       .token = {4001},
                       .previous = "alpha",
                       .previous_term = {3},
                       .unix_ms = 17,
                       .reason = Reason::elected,
                       .cause = Cause::crashed,
                       .sentence = "bravo took over",
                       .gap = 300ms,
                       .detection = 290ms,
                       .vote = 9ms,
                       .announce = 1ms,
                       .votes = {{"charlie", "bravo", {4}, Verdict::granted, 2ms}},
                       .process_gap = 400ms,
                       .process_died = true,
                       .shards = 6,
                       .killed_after = 10s,
                       .overrun = Overrun::ran_on};
    const Change no_shard{.election = name("orders-7")};
    const Frame answer = encode_history(7, {no_shard, whole, {}}, {"alpha"});
    EXPECT_EQ(decode_history(answer, name("orders")), std::vector{whole});
    EXPECT_EQ(decode_history(answer, name("orders-7")), std::vector{no_shard});
    EXPECT_TRUE(decode_history(answer, name("mail")).empty());
    EXPECT_TRUE(decode_history({answer.begin(), answer.end() - 1}, name("orders")).empty());
}

}  // namespace
}  // namespace bellwether::protocol
