#include "node/http/lines.hpp"

#include <gtest/gtest.h>

#include "node/os/clock.hpp"

namespace bellwether::node {
namespace {

namespace session = protocol::session;

std::string error_in(const Query& query, std::string_view body) {
    const auto read = read_campaign(query, body);
    return read ? "" : read.error().text;
}

TEST(ACampaignOverHttp, HasAPriorityMetadataAndForks) {
    const auto campaign = read_campaign({{"priority", "5"}, {"forks", "1"}}, R"({"a":1})").value();
    EXPECT_EQ(campaign.priority, protocol::Priority{5});
    EXPECT_TRUE(campaign.forks);
    EXPECT_FALSE(campaign.news);
    EXPECT_EQ(campaign.metadata, (std::vector<std::uint8_t>{0x81, 0xa1, 'a', 1}));
    EXPECT_EQ(read_campaign({}, "").value(), session::Campaign{.news = false});
}

TEST(ACampaignOverHttp, WithAnErrorIsAnsweredByWhatIsRight) {
    for (const Query& query : {Query{{"priority", "high"}}, Query{{"priority", "1001"}}, Query{{"prio", "1"}}}) {
        EXPECT_NE(error_in(query, "").find("?priority="), std::string::npos);
    }
    for (const char* body : {"[1]", "{", "{\"a\":1.5}", "a=b", "\xff"}) {
        EXPECT_NE(error_in({}, body).find("one JSON object"), std::string::npos) << body;
    }
    EXPECT_NE(error_in({}, "{\"a\":\"" + std::string(2000, 'x') + "\"}"), "");
}

TEST(ACampaignOverHttp, ForALockHasPriorityOneAndIsNoJobOrShard) {
    const auto campaign = read_campaign({{"lock", "1"}, {"forks", "1"}}, "").value();
    EXPECT_TRUE(campaign.is_lock && campaign.forks);
    EXPECT_EQ(campaign.priority, protocol::Priority{1});
    EXPECT_EQ(error_in({{"lock", "1"}, {"priority", "1"}}, ""), "");
    EXPECT_EQ(error_in({{"lock", "0"}}, ""), "write lock=1, or leave it out");
    EXPECT_EQ(error_in({{"lock", "1"}, {"priority", "5"}}, ""),
              "lock=1 gives each call the priority 1: leave out priority");
    EXPECT_TRUE(error_in({{"lock", "1"}, {"shards", "4"}}, "").starts_with("a lock is no scheduled job"));
    EXPECT_TRUE(error_in({{"lock", "1"}, {"once_per", "1d"}}, "").starts_with("a lock is no scheduled job"));
}

TEST(ACampaignOverHttp, TellsAnUnknownParameterFromAWrongValue) {
    EXPECT_EQ(read_campaign({{"prio", "1"}}, "").error().code, "unknown_parameter");
    EXPECT_EQ(read_campaign({{"priority", "1001"}}, "").error().code, "bad_request");
}

TEST(TheLinesOfALead, TellTheDeadlineByBothClocks) {
    const protocol::Time now = clock_now();
    const auto line = line_of(session::Granted{.token = {2001}, .valid_until = now, .clock = now}, "5ec7e7");
    ASSERT_TRUE(line);
    EXPECT_EQ(line->find(R"({"event":"granted","token":2001,"valid_until_ns":)"), 0U) << *line;
    EXPECT_NE(line->find("\"monotonic_valid_until_ns\":"), std::string::npos);
    EXPECT_EQ(line->back(), '\n');
}

TEST(TheLinesOfALead, LeaveOutWhatOnlyTheServerNeedsToKnow) {
    EXPECT_FALSE(line_of(session::Challenge{1}, "5ec7e7"));
    EXPECT_FALSE(line_of(session::HeldProcess{}, "5ec7e7"));
}

TEST(TheLinesOfALead, KeepTextText) {
    EXPECT_EQ(error(400, "c", "a \"b\"\n\xff").text, "{\"error\":\"a \\\"b\\\"\\n\xef\xbf\xbd\",\"code\":\"c\"}\n");
}

}  // namespace
}  // namespace bellwether::node
