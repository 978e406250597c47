#include "node/log/log.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <fstream>
#include <sstream>

#include <fmt/chrono.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <spdlog/spdlog.h>

#include "node/os/clock.hpp"
#include "node/os/descriptor.hpp"
#include "tests/support/benchmark.hpp"
#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Decision;
using protocol::Rule;
using protocol::Time;
using protocol::Verdict;
using ::testing::AnyOf;
using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::MatchesRegex;

Decision win() {
    Decision decision;
    decision.rule = Rule::win;
    decision.term = {4};
    decision.have = 3;
    decision.need = 2;
    decision.span = 294ms;
    return decision;
}

Decision refusal_of(std::uint16_t peer) {
    Decision decision;
    decision.rule = Rule::vote_judged;
    decision.peer = {peer};
    decision.term = {8};
    decision.verdict = Verdict::bound;
    return decision;
}

class ALog : public ::testing::Test {
protected:
    // What `writes` leaves in the log, line by line.
    template <class Writes>
    std::vector<std::string> lines(LogLevel level, LogFormat format, const Writes& writes) const {
        const auto path = directory_.path() / "log";
        {
            const Descriptor file{::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)};
            const Log log{{.level = level, .format = format, .fd = file.get()}};
            writes();
        }
        std::vector<std::string> all;
        std::ifstream stream{path};
        for (std::string line; std::getline(stream, line);) all.push_back(line);
        return all;
    }

    tests::TemporaryDirectory directory_;
};

TEST_F(ALog, HasThreeLinesForACrowdOfWorkersAndNamesTheOneThatLeads) {
    const auto written = lines(LogLevel::info, LogFormat::text, [] {
        DecisionLog log{{1}};
        const Time now = clock_now();
        for (std::size_t i = 1; i <= 200; ++i) {
            log.add(now, Decision{.rule = Rule::worker_joined,
                                  .peer = protocol::worker_id,
                                  .have = i,
                                  .need = 256,
                                  .worker = "web-" + std::to_string(i)});
        }
        log.add(now, protocol::RoleChange{.leader = protocol::worker_id, .worker = "web-7"});
    });
    EXPECT_THAT(written,
                ElementsAre(HasSubstr("web-1 has connected"), HasSubstr("web-2 has connected"),
                            EndsWith(" leader_name=web-7"), HasSubstr("web-7 leads"),
                            EndsWith("Z info (198 similar lines about the workers left out in the last 5 s)")));
}

TEST_F(ALog, OfTextHasTimeLevelAndWords) {
    const auto all = lines(LogLevel::info, LogFormat::text, [] { spdlog::warn("{} lines", 3); });
    ASSERT_EQ(all.size(), 1U);
    EXPECT_THAT(all[0], MatchesRegex("20..-..-..T..:..:...[0-9][0-9][0-9]Z warn 3 lines"));
}

TEST_F(ALog, OfAServiceTellsTheJournalWhatIsAnError) {
    const auto path = directory_.path() / "log";
    std::ofstream{path} << "";
    struct stat file{};
    ASSERT_EQ(::stat(path.c_str(), &file), 0);
    ::setenv("JOURNAL_STREAM", fmt::format("{}:{}", file.st_dev, file.st_ino).c_str(), 1);
    const auto all = lines(LogLevel::info, LogFormat::text, [] {
        spdlog::error("bad");
        spdlog::info("good");
    });
    ::unsetenv("JOURNAL_STREAM");
    EXPECT_THAT(all, ElementsAre(MatchesRegex("<3>20.*Z error bad"), MatchesRegex("<6>20.*Z info good")));
}

TEST_F(ALog, HasWrittenAllItsLinesAfterAFlush) {
    const auto path = directory_.path() / "log";
    std::uintmax_t flushed = 0;
    (void)lines(LogLevel::info, LogFormat::text, [&] {
        for (int i = 0; i < 100; ++i) spdlog::info("line");
        spdlog::default_logger()->flush();
        flushed = std::filesystem::file_size(path);
    });
    EXPECT_EQ(flushed, std::filesystem::file_size(path));
}

TEST_F(ALog, HasNothingBelowItsLevel) {
    const auto all = lines(LogLevel::warn, LogFormat::text, [] {
        spdlog::info("small");
        spdlog::error("large");
    });
    ASSERT_EQ(all.size(), 1U);
    EXPECT_THAT(all[0], EndsWith("error large"));
}

TEST_F(ALog, OfTextKeepsALineALineWhateverItQuotes) {
    const auto all = lines(LogLevel::info, LogFormat::text, [] {
        spdlog::info(
            "named \n\x1b[2J\xc2\x9b"
            "2J");
    });
    ASSERT_EQ(all.size(), 1U);
    EXPECT_THAT(all[0], EndsWith("info named \\n\\x1b[2J\\xc2\\x9b2J"));
}

TEST_F(ALog, OfJsonIsAnObjectALineWhateverItQuotes) {
    const auto all = lines(LogLevel::info, LogFormat::json, [] { spdlog::info("say \"x\"\n\x1f,\"level\":1\xff"); });
    ASSERT_EQ(all.size(), 1U);
    const auto object = nlohmann::json::parse(all[0]);
    EXPECT_EQ(object.at("level"), "info");
    EXPECT_THAT(object.at("msg"), HasSubstr("say \"x\"\n\x1f"));
    EXPECT_TRUE(object.contains("ts"));
    EXPECT_EQ(object.size(), 3U);
}

TEST_F(ALog, HasADecisionInItsWordsBehindWhoDecided) {
    const auto all = lines(LogLevel::debug, LogFormat::text, [] { DecisionLog{{3}}.add(Time{}, win()); });
    ASSERT_EQ(all.size(), 1U);
    EXPECT_THAT(all[0], EndsWith("debug 3 > " + words(win())));
}

TEST_F(ALog, NamesTheElectionOfADecisionUnlessItIsTheUsualOne) {
    Decision decision = win();
    decision.election = *protocol::ElectionName::parse("scheduler");
    const auto all = lines(LogLevel::debug, LogFormat::text, [&] { DecisionLog{{3}}.add(Time{}, decision); });
    ASSERT_EQ(all.size(), 1U);
    EXPECT_THAT(all[0], HasSubstr("debug 3 > scheduler: "));
}

TEST_F(ALog, OfJsonHasTheNumbersOfADecisionAsFields) {
    const auto all = lines(LogLevel::info, LogFormat::json, [] { DecisionLog{{3}}.add(Time{}, win()); });
    ASSERT_EQ(all.size(), 1U);
    const auto object = nlohmann::json::parse(all[0]);
    EXPECT_EQ(object.at("msg"), "3 > " + words(win()));
    EXPECT_EQ(object.at("election"), "default");
    EXPECT_EQ(object.at("rule"), "win");
    EXPECT_EQ(object.at("term"), 4);
    EXPECT_EQ(object.at("span_us"), 294'000);
    EXPECT_FALSE(object.contains("peer"));
}

TEST_F(ALog, HasAChangeOfRoleAsOneFixedLine) {
    const protocol::RoleChange change{.election = {},
                                      .term = {8},
                                      .role = protocol::RoleName::leader,
                                      .leader = {2},
                                      .reason = protocol::Reason::transfer,
                                      .token = {8001}};
    const auto text = lines(LogLevel::info, LogFormat::text, [&] { DecisionLog{{3}}.add(Time{}, change); });
    ASSERT_EQ(text.size(), 2U);
    EXPECT_THAT(text[1], EndsWith("info 2 leads with token 8001: an operator has asked for a transfer"));
    EXPECT_THAT(text[0], EndsWith("info election=default term=8 role=leader leader=2 reason=transfer"));
    const auto json = lines(LogLevel::info, LogFormat::json, [&] { DecisionLog{{3}}.add(Time{}, change); });
    const auto object = nlohmann::json::parse(json.at(0));
    EXPECT_EQ(object.at("role"), "leader");
    EXPECT_EQ(object.at("leader"), 2);
    EXPECT_EQ(object.at("term"), 8);
    EXPECT_EQ(object.at("reason"), "transfer");
}

TEST_F(ALog, NamesNodesByName) {
    const auto all = lines(LogLevel::debug, LogFormat::text, [] {
        DecisionLog decisions{{3}};
        decisions.name_nodes({.members = {{.id = {2}, .name = "b"}, {.id = {3}, .name = "c"}}});
        decisions.add(Time{}, Decision{.rule = protocol::Rule::free_let_go, .peer = {2}});
        decisions.add(Time{}, protocol::RoleChange{.leader = {2}});
    });
    EXPECT_THAT(all, ::testing::ElementsAre(EndsWith("c > b let go -> free"),
                                            EndsWith(" leader=2 reason=unknown leader_name=b"), HasSubstr("b leads")));
}

TEST_F(ALog, CountsTheLikeLinesOfASetUnlessEachIsWanted) {
    const auto lose_all = [] {
        DecisionLog decisions{{3}};
        Decision decision{.rule = Rule::lease_lost};
        const Time now = clock_now();
        for (int shard = 0; shard < 64; ++shard) {
            decision.election = *protocol::ElectionName::parse("orders-" + std::to_string(shard));
            decisions.note_set({.announcement = {.election = decision.election}, .shards = 64});
            decisions.add(now, decision);
        }
    };
    EXPECT_THAT(lines(LogLevel::info, LogFormat::text, lose_all),
                ::testing::ElementsAre(HasSubstr("orders-0: "), HasSubstr("orders-1: "),
                                       EndsWith("Z warn (62 similar lines about orders left out in the last 5 s)")));
    EXPECT_EQ(lines(LogLevel::debug, LogFormat::text, lose_all).size(), 128U) << "the trace, and the plain words";
    EXPECT_EQ(lines(LogLevel::info, LogFormat::json, lose_all).size(), 64U);
}

TEST_F(ALog, HasEachBeginningAndEndOfItsOwnLeadershipsEvenInOneBurst) {
    const auto all = lines(LogLevel::info, LogFormat::text, [] {
        DecisionLog log{{3}};
        const Time now = clock_now();
        for (std::size_t i = 0; i < protocol::max_elections; ++i) {
            const auto shard = *protocol::ElectionName::parse(fmt::format("set{}-{}", i / 256, i % 256));
            log.note_set({.announcement = {.election = shard}, .shards = 256});
            log.add(now, protocol::RoleChange{shard, {1}, protocol::RoleName::leader, {3}});
            EXPECT_EQ(log.has_end_of_leadership(), i > 0);
            log.add(now, protocol::RoleChange{shard, {1}, protocol::RoleName::follower});
            log.add(now, protocol::RoleChange{shard, {2}, protocol::RoleName::follower, {2}});
        }
        log.write();
        EXPECT_FALSE(log.has_end_of_leadership());
    });
    EXPECT_THAT(all, ::testing::Contains(HasSubstr("term=1 role=leader")).Times(protocol::max_elections));
    EXPECT_THAT(all, ::testing::Contains(HasSubstr("term=1 role=follower")).Times(protocol::max_elections));
    EXPECT_THAT(all, ::testing::Contains(HasSubstr("Z info (254 similar lines about set")).Times(4));
}

TEST_F(ALog, RepeatsAJudgementOfOnePeerOnceASecond) {
    const auto all = lines(LogLevel::debug, LogFormat::text, [] {
        DecisionLog decisions{{3}};
        const Time begin{10s};
        for (int ms = 0; ms < 1500; ms += 10) decisions.add(begin + std::chrono::milliseconds{ms}, refusal_of(2));
        decisions.add(begin, refusal_of(1));
    });
    EXPECT_EQ(all.size(), 3U);
}

// To the minute.
std::string time_of_day(std::chrono::system_clock::time_point time) {
    return fmt::format("{:%Y-%m-%dT%H:%M}", fmt::gmtime(std::chrono::system_clock::to_time_t(time)));
}

TEST_F(ALog, HasTheTimeOfADecisionAndNotThatOfItsWriting) {
    const auto begin = std::chrono::system_clock::now();
    const auto all = lines(LogLevel::debug, LogFormat::text, [] { DecisionLog{{3}}.add(clock_now() - 1h, win()); });
    ASSERT_EQ(all.size(), 1U);
    EXPECT_THAT(all[0].substr(0, 16),
                AnyOf(time_of_day(begin - 1h), time_of_day(std::chrono::system_clock::now() - 1h)));
}

TEST_F(ALog, NeverGoesBackForALineThatWasOvertaken) {
    const auto all = lines(LogLevel::info, LogFormat::text, [] {
        for (const auto time : {10'500ms, 10'490ms, 2'000ms}) {
            spdlog::default_logger()->log(spdlog::log_clock::time_point{time}, {}, spdlog::level::info, "line");
        }
    });
    EXPECT_THAT(all, ElementsAre(HasSubstr(":10.500Z"), HasSubstr(":10.500Z"), HasSubstr(":02.000Z")));
}

TEST_F(ALog, OfTextHasNoTraceAtItsDefaultLevel) {
    const auto all = lines(LogLevel::info, LogFormat::text, [] {
        DecisionLog decisions{{3}};
        for (std::size_t rule = 0; rule < protocol::rule_count; ++rule) {
            decisions.add(clock_now(), Decision{.rule = static_cast<Rule>(rule)});
        }
    });
    EXPECT_THAT(all, ::testing::Contains(HasSubstr("warn 3 stops leading: no majority")));
    EXPECT_THAT(all, ::testing::Each(::testing::Not(HasSubstr("->"))));
}

TEST_F(ALog, ThatNobodyReadsStallsNobody) {
    int ends[2];
    ASSERT_EQ(::pipe2(ends, O_CLOEXEC), 0);
    const Descriptor reader{ends[0]};
    const Descriptor writer{ends[1]};
    const auto begin = std::chrono::steady_clock::now();
    {
        const Log log{{.level = LogLevel::info, .format = LogFormat::text, .fd = writer.get()}};
        for (int i = 0; i < 20'000; ++i) spdlog::info("line {} of many", i);
        EXPECT_LT(std::chrono::steady_clock::now() - begin, tests::is_benchmark() ? 2s : tests::patience);
    }
    EXPECT_LT(std::chrono::steady_clock::now() - begin, tests::is_benchmark() ? 5s : tests::patience);
}

TEST_F(ALog, OfWarningsHasEachWarningInBothFormats) {
    const auto lose_two_shards = [] {
        DecisionLog log{{1}};
        log.add(clock_now(), win());
        for (const char* name : {"orders-0", "orders-1"}) {
            const protocol::ElectionName shard = protocol::ElectionName::parse(name).value();
            log.note_set({.announcement = {.election = shard}, .shards = 2});
            log.add(clock_now(), Decision{.election = shard, .rule = Rule::lease_lost});
        }
    };
    EXPECT_THAT(lines(LogLevel::warn, LogFormat::text, lose_two_shards),
                ElementsAre(HasSubstr("orders-0: 1 stops leading"), HasSubstr("orders-1: 1 stops leading")));
    EXPECT_THAT(lines(LogLevel::warn, LogFormat::json, lose_two_shards),
                ElementsAre(HasSubstr("lease_lost"), HasSubstr("lease_lost")));
}

}  // namespace
}  // namespace bellwether::node
