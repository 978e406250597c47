#include "protocol/history/history_codec.hpp"

#include <gtest/gtest.h>

#include "protocol/msgpack/map_writer.hpp"

namespace bellwether::protocol {
namespace {

TEST(TheAnswerToHistory, HasTheChangesAndTheNodesThatDidNotAnswer) {
    EXPECT_EQ(to_json(encode_history(7, {}, {"alpha"})),
              R"({"v":1,"type":"history","id":7,"changes":[],"silent":["alpha"]})");
    const auto json = to_json(encode_history(7, {{.leader = "bravo"}, {}}, {}));
    EXPECT_NE(json.value().find(R"("changes":[{"election":"default","leader":"bravo",)"), std::string::npos);
}

TEST(TheAnswerToHistory, GivesBackEachFieldOfAChange) {
    using namespace std::chrono_literals;
    const Change whole{.election = ElectionName::parse("orders-3").value(),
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
    Frame entry;
    MapWriter map{entry};
    write_fields(map, whole);
    EXPECT_EQ(decode_change(entry), whole);
}

}  // namespace
}  // namespace bellwether::protocol
