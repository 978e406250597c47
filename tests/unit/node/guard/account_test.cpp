#include "node/guard/account.hpp"

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

constexpr ByteAccount::Time opened_at{1h};

TEST(AnAccount, OwesWhatCameAndWasNotAskedFor) {
    ByteAccount account;
    account.open(opened_at);
    account.take(100, opened_at);
    account.take(50, opened_at);
    account.account_for(120);
    EXPECT_EQ(account.owed(opened_at), 30);
}

TEST(AnAccount, IsNeverAhead) {
    ByteAccount account;
    account.open(opened_at);
    account.account_for(1000);
    account.take(100, opened_at + 1h);
    EXPECT_EQ(account.owed(opened_at + 1h), 100);
    account.account_for(1000);
    EXPECT_EQ(account.owed(opened_at + 1h), 0);
}

TEST(AnAccount, DoesNotOwePings) {
    ByteAccount account;
    account.open(opened_at);
    account.take(1000, opened_at);
    EXPECT_EQ(account.owed(opened_at + 1s), 1000 - ByteAccount::pings_per_second);
    EXPECT_EQ(account.owed(opened_at + 2s), 0);
    account.take(100, opened_at + 1s);
    EXPECT_EQ(account.owed(opened_at + 1s), 1100 - ByteAccount::pings_per_second);
}

TEST(AnAccount, DoesNotOwePingsHoweverOftenItIsLookedAt) {
    ByteAccount account;
    account.open(opened_at);
    account.take(1000, opened_at);
    for (auto now = opened_at; now <= opened_at + 1s; now += 100us) account.take(0, now);
    EXPECT_EQ(account.owed(opened_at + 1s), 1000 - ByteAccount::pings_per_second);
}

TEST(AnAccount, BeginsAnewForTheNextConnection) {
    ByteAccount account;
    account.open(opened_at);
    account.take(1000, opened_at);
    account.open(opened_at + 1s);
    EXPECT_EQ(account.owed(opened_at + 1s), 0);
    account.take(1000, opened_at + 1s);
    EXPECT_EQ(account.owed(opened_at + 1s), 1000);
}

}  // namespace
}  // namespace bellwether::node
