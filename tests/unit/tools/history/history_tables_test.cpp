#include "tools/cli/history/history_tables.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bellwether::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Json change(const std::string& election, const std::string& term) {
    return Json::parse(R"({"election": ")" + election + R"(", "leader": "bravo", "term": )" + term + R"(, "token": )" +
                       term + R"(001, "previous": "alpha", "unix_ms": 1790000000000, "cause": "host_restarted",
                       "sentence": "bravo took over", "gap_us": 281000, "detection_us": null, "vote_us": 1200,
                       "votes": [{"voter": "charlie", "candidate": "bravo", "term": 5, "verdict": "stale_term"}]})");
}

TEST(TheTableOfChanges, HasAColumnForTheElectionIfThereAreSeveral) {
    const std::string single = history_table({change("default", "5"), change("default", "6")}, {});
    EXPECT_THAT(single, HasSubstr("  5     bravo   alpha   281 ms  host restarted\n"));
    EXPECT_TRUE(single.starts_with("default: bravo took over\n")) << single;
    EXPECT_THAT(single, Not(HasSubstr("ELECTION")));
    EXPECT_THAT(history_table({change("default", "5"), change("jobs", "6")}, {}), HasSubstr("ELECTION"));
}

TEST(AnExplanation, BeginsWithTheSentence) {
    const std::string text = explanation(change("jobs", "5"), {});
    EXPECT_TRUE(text.starts_with("bravo took over\n\n")) << text;
    EXPECT_THAT(text, HasSubstr("election \"jobs\", term 5, token 5001\n"
                                "281 ms without a leader, counted from the last sign of alpha as the leader\n"
                                "bravo won 1.2 ms after asking for votes\n"));
    EXPECT_THAT(text, HasSubstr("charlie  bravo      5     -               refused: the voter knew a later term\n"));
}

TEST(AnExplanation, DoesNotCallSeveralShardsAnElection) {
    EXPECT_THAT(explanation(change("4 shards of orders", "5"), {}), HasSubstr(", 4 shards of orders"));
}

}  // namespace
}  // namespace bellwether::cli
