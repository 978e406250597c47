#include "node/history/account_file.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "protocol/wire/codec.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using protocol::Account;
using protocol::NodeId;

constexpr NodeId own_node{1};

Account account_of(NodeId node, std::uint64_t previous_term, const char* election = "default") {
    return {.node = node,
            .election = *protocol::ElectionName::parse(election),
            .previous = {2},
            .previous_term = {previous_term},
            .leader = {3},
            .token = {1000 * previous_term + 1001},
            .own_text = std::string(100, 'x')};
}

class AnAccountFile : public ::testing::Test {
protected:
    tests::TemporaryDirectory directory_;
    std::filesystem::path path_ = directory_.path() / "history.sqlite3";
};

TEST_F(AnAccountFile, RemembersTheLastAccountOfEachElection) {
    {
        AccountFile file{path_};
        file.add(
            {account_of(own_node, 1), account_of(own_node, 2), account_of(own_node, 1, "jobs"), account_of({2}, 9)},
            100);
    }
    AccountFile file{path_};
    const auto last = file.newest_of_each(own_node);
    ASSERT_EQ(last.size(), 2U);
    EXPECT_EQ(last[0], account_of(own_node, 2));
    EXPECT_EQ(last[1], account_of(own_node, 1, "jobs"));
    EXPECT_EQ(file.newest(10).size(), 4U);
    EXPECT_EQ(file.newest(1).at(0).node, NodeId{2});
}

TEST_F(AnAccountFile, ReplacesTheAccountOfTheSameEnd) {
    AccountFile file{path_};
    file.add({account_of(own_node, 1)}, 1);
    Account better = account_of(own_node, 1);
    better.cause = protocol::Cause::crashed;
    file.add({better}, 2);
    EXPECT_EQ(file.newest(10), std::vector<Account>{better});
}

TEST_F(AnAccountFile, IsReadByOthersPageByPage) {
    AccountFile file{path_};
    std::vector<Account> all;
    for (std::uint64_t term = 1; term <= 1000; ++term) all.push_back(account_of(own_node, term));
    file.add(all, 5000);
    EXPECT_EQ(file.last_position(own_node), 5000U);
    std::vector<Account> read;
    std::uint64_t after = 0;
    for (bool has_more = true; has_more;) {
        const AccountFile::Page page = file.page(own_node, after);
        EXPECT_LE(protocol::encode(page.accounts).size(), protocol::max_history);
        ASSERT_GT(page.upto, after);
        read.append_range(page.accounts);
        after = page.upto;
        has_more = page.has_more;
    }
    ASSERT_EQ(read.size(), all.size());
    EXPECT_EQ(read.front().previous_term, all.front().previous_term);
    EXPECT_EQ(read.back().previous_term, all.back().previous_term);
    EXPECT_TRUE(file.page(own_node, after).accounts.empty());
    file.forget_positions(own_node);
    EXPECT_EQ(file.last_position(own_node), 0U);
}

TEST_F(AnAccountFile, KeepsOnlyTheNewest) {
    AccountFile file{path_};
    std::vector<Account> all;
    for (std::uint64_t term = 1; term <= AccountFile::kept_accounts + 10; ++term)
        all.push_back(account_of(own_node, term));
    file.add(all, all.size());
    file.trim({});
    const auto kept = file.newest(2 * all.size());
    EXPECT_EQ(kept.size(), AccountFile::kept_accounts);
    EXPECT_EQ(kept.back().previous_term.value, 11U);
    file.tidy();
}

TEST_F(AnAccountFile, DropsManyAtOnceAndOnlyThen) {
    AccountFile file{":memory:"};
    std::uint64_t term = 1;
    for (; term <= AccountFile::max_accounts; ++term) file.add({account_of(own_node, term)}, term);
    EXPECT_EQ(file.newest(term).size(), AccountFile::max_accounts);
    EXPECT_FALSE(file.is_full());
    file.add({account_of(own_node, term)}, term);
    EXPECT_TRUE(file.is_full());
    file.trim({});
    EXPECT_FALSE(file.is_full());
    EXPECT_EQ(file.newest(term).size(), AccountFile::kept_accounts);
}

TEST_F(AnAccountFile, ABusyElectionPushesOutNoQuietOne) {
    AccountFile file{path_};
    std::vector<Account> all{account_of(own_node, 1)};
    for (std::uint64_t term = 1; term <= AccountFile::max_accounts; ++term) {
        all.push_back(account_of(own_node, term, "minutely"));
    }
    file.add(all, all.size());
    file.trim({});
    EXPECT_EQ(file.newest(all.size()).back().election.view(), "default");
}

// Ten changes of `default`, and then so many names with two accounts each that the file is full.
void fill_with_used_names(AccountFile& file) {
    std::vector<Account> all;
    for (std::uint64_t term = 1; term <= 10; ++term) all.push_back(account_of(own_node, term));
    for (std::uint64_t i = 0; i < 6000; ++i)
        all.push_back(account_of(own_node, i % 2, ("deploy-" + std::to_string(i / 2)).c_str()));
    file.add(all, 10'000);
}

std::size_t accounts_named(AccountFile& file, const char* election) {
    const auto is_named = [&](const Account& account) { return account.election.view() == election; };
    return static_cast<std::size_t>(std::ranges::count_if(file.all(), is_named));
}

TEST_F(AnAccountFile, FirstDropsWholeNamesThatAreOutOfUseButForTheLastOnes) {
    AccountFile file{":memory:"};
    fill_with_used_names(file);
    file.trim(std::set{protocol::ElectionName{}});
    EXPECT_EQ(accounts_named(file, "default"), 10U);
    EXPECT_EQ(accounts_named(file, "deploy-2743"), 0U);
    EXPECT_EQ(accounts_named(file, "deploy-2744"), 2U);
    EXPECT_EQ(file.all().size(), 10 + 2 * kept_unused_names);
}

Account crash_of(const std::string& election, std::uint64_t term, std::uint16_t shards = 0) {
    return {.node = own_node,
            .election = *protocol::ElectionName::parse(election),
            .previous = own_node,
            .previous_term = {term},
            .cause = protocol::Cause::session_ended,
            .process_died = true,
            .shards = shards};
}

TEST_F(AnAccountFile, KeepsTheLastNamesWhoseLastChangeWasAFault) {
    AccountFile file{":memory:"};
    std::vector<Account> all;
    all.reserve(kept_faulty_names + 258);
    for (std::size_t i = 0; i < kept_faulty_names; ++i) all.push_back(crash_of("api" + std::to_string(i), 1));
    for (int shard = 0; shard < 256; ++shard) all.push_back(crash_of("orders-" + std::to_string(shard), 1, 256));
    all.insert(all.end(), {crash_of("healed", 1), account_of(own_node, 2, "healed")});
    file.add(all, 1000);
    fill_with_used_names(file);
    file.trim(std::set{protocol::ElectionName{}});
    EXPECT_EQ(accounts_named(file, "api0"), 0U);
    EXPECT_EQ(accounts_named(file, "api1"), 1U) << "a set counts as one name";
    EXPECT_EQ(accounts_named(file, "orders-0"), 1U);
    EXPECT_EQ(accounts_named(file, "healed"), 0U);
}

TEST_F(AnAccountFile, KeepsTheShardsOfASetThatIsInUse) {
    AccountFile file{":memory:"};
    Account moved = account_of(own_node, 1, "orders-3");
    moved.shards = 4;
    file.add({moved}, 1);
    fill_with_used_names(file);
    file.trim(std::set{*protocol::ElectionName::parse("orders"), protocol::ElectionName{}});
    EXPECT_EQ(accounts_named(file, "orders-3"), 1U);
}

TEST_F(AnAccountFile, DropsNoWholeNameWhileItIsNotKnownWhichAreInUse) {
    AccountFile file{":memory:"};
    fill_with_used_names(file);
    file.trim(std::nullopt);
    EXPECT_EQ(file.newest_of_each(own_node).size(), 3001U);
    EXPECT_EQ(file.all().size(), AccountFile::kept_accounts);
}

TEST_F(AnAccountFile, KeepsTheHighestTokenAndTheLastAccountOfEachNode) {
    for (const NamesInUse& in_use : {NamesInUse{}, NamesInUse{std::in_place}}) {
        AccountFile file{":memory:"};
        file.add({account_of(own_node, 900)}, 1);
        file.add({account_of({2}, 1)}, 77);
        fill_with_used_names(file);
        file.trim(in_use);
        EXPECT_EQ(file.all().back(), account_of(own_node, 900));
        EXPECT_EQ(file.last_position({2}), 77U);
    }
}

TEST_F(AnAccountFile, IsReplacedWhenItIsDamaged) {
    std::ofstream{path_} << std::string(10'000, 'x');
    AccountFile file{path_};
    file.add({account_of(own_node, 1)}, 1);
    EXPECT_EQ(file.newest(10).size(), 1U);
    EXPECT_TRUE(std::filesystem::exists(path_.string() + ".damaged"));
}

TEST_F(AnAccountFile, OfANewerVersionIsLeftAlone) {
    {
        Database{path_}.execute("PRAGMA user_version = 2");
    }
    EXPECT_THROW(AccountFile{path_}, DatabaseError);
    EXPECT_FALSE(std::filesystem::exists(path_.string() + ".damaged"));
}

}  // namespace
}  // namespace bellwether::node
