#include "protocol/history/account.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

Account full() {
    return {.election = *ElectionName::parse("jobs"),
            .previous = {1},
            .previous_term = {4},
            .leader = {2},
            .token = {5001},
            .unix_ms = 1'790'000'000'000,
            .reason = Reason::elected,
            .cause = Cause::cut_off,
            .own = Cause::stopped,
            .own_span = 12s,
            .own_text = "disk full",
            .absent = {{{3}, Cause::ended}, {{4}, Cause::silent}},
            .gap = 281ms,
            .vote = 0ns,
            .ballots = {{{3}, {2}, {5}, Verdict::granted, 900us}, {{4}, {2}, {5}, Verdict::bound}},
            .lost_ms = 1'789'999'000'000,
            .session_end = Cause::session_silent,
            .session_silence = 11s,
            .exit_status = 139,
            .shards = 256,
            .killed_after = 5s,
            .overrun = Overrun::ran_on};
}

TEST(AccountBytes, AreReadAsTheyWereWritten) {
    const std::vector<Account> accounts{full(), Account{}};
    EXPECT_EQ(decode_accounts(encode(accounts)), accounts);
    EXPECT_EQ(decode_accounts(encode({})), std::vector<Account>{});
}

TEST(AccountBytes, MayCarryThoseOfOtherNodes) {
    std::vector<Account> accounts{full()};
    accounts[0].relayed = {{.node = {3}, .name = "c", .bytes = encode(accounts)}};
    EXPECT_EQ(decode_accounts(encode(accounts)), accounts);
}

TEST(AccountBytes, ThatAreCutOffOrLongerAreRefused) {
    const std::vector<Account> accounts{full()};
    AccountBytes bytes = encode(accounts);
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        EXPECT_FALSE(decode_accounts(std::span{bytes}.first(size))) << size;
    }
    bytes.push_back(0);
    EXPECT_FALSE(decode_accounts(bytes));
}

TEST(AccountBytes, OfAnOlderVersionSayNothingOfSessions) {
    const std::vector<Account> accounts{{.cause = Cause::session_ended}};
    AccountBytes bytes = encode(accounts);
    bytes.at(3) = 17;  // The number of fields.
    bytes.resize(bytes.size() - 8);
    EXPECT_EQ(decode_accounts(bytes), accounts);
}

TEST(AccountBytes, OfANewerVersionMayNameACauseThatThisOneDoesNotKnow) {
    const std::vector<Account> accounts{{.cause = static_cast<Cause>(99), .own = static_cast<Cause>(cause_count)}};
    const auto read = decode_accounts(encode(accounts));
    ASSERT_TRUE(read);
    EXPECT_EQ(read->front().cause, Cause::unknown);
    EXPECT_EQ(read->front().own, Cause::unknown);
}

TEST(AnAccount, OfALeadershipThatWentOnIsAnInterruption) {
    EXPECT_FALSE(full().is_interruption());
    Account same = full();
    same.token = {4002};
    EXPECT_TRUE(same.is_interruption());
    same.leader = nobody;
    same.previous_term = {};
    same.token = {};
    EXPECT_FALSE(same.is_interruption());
}

}  // namespace
}  // namespace bellwether::protocol
