#include "node/history/archive.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "node/os/clock.hpp"

#include "tests/support/captured_log.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Account;
using protocol::Cause;
using protocol::NodeId;
using protocol::Time;

constexpr NodeId first_node{1};
constexpr NodeId second_node{2};
constexpr protocol::Incarnation archive_life{77};

protocol::Setup setup_for(NodeId self) {
    protocol::Setup setup{.self = self};
    for (const auto& [id, name] : {std::pair{first_node, "alpha"}, {second_node, "bravo"}, {NodeId{3}, "charlie"}}) {
        setup.members.push_back({id, name});
    }
    return setup;
}

Account account(Cause cause) {
    return {.previous = {3}, .previous_term = {4}, .leader = second_node, .token = {5001}, .cause = cause};
}

// An archive, and what it sends to nodes and clients.
struct ArchiveOfNode {
    explicit ArchiveOfNode(NodeId self, const std::filesystem::path& file)
        : setup{setup_for(self)},
          archive{file,
                  setup,
                  archive_life,
                  shown,
                  {.send = [this](protocol::Send send) { sent.push_back(std::move(send)); },
                   .answer =
                       [this](std::uint64_t, const protocol::Frame& frame) {
                           answers.push_back(nlohmann::json::parse(protocol::to_json(frame).value()));
                       }}} {}

    protocol::Setup setup;
    RecentChanges shown;
    std::vector<protocol::Send> sent;
    std::vector<nlohmann::json> answers;
    Archive archive;
};

class AnArchive : public ::testing::Test {
protected:
    // Carries the question of alpha to bravo, and the answer back.
    void exchange() {
        ASSERT_EQ(alpha.sent.size(), 1U);
        bravo.archive.serve(std::get<protocol::HistoryRequest>(alpha.sent.back().message), {});
        alpha.archive.hear(std::get<protocol::HistoryReply>(bravo.sent.back().message));
        alpha.sent.clear();
    }

    // Returns the accounts of the answer.
    std::vector<Account> ask(ArchiveOfNode& asking, ArchiveOfNode& asked) const {
        asking.archive.ask_for_client(now, {}, {asked.setup.self});
        asked.archive.serve(std::get<protocol::HistoryRequest>(asking.sent.back().message), {});
        const auto reply = std::get<protocol::HistoryReply>(asked.sent.back().message);
        asking.archive.hear(reply);
        (void)asking.archive.keep_deadlines(now);
        return protocol::decode_accounts(reply.accounts).value();
    }

    tests::TemporaryDirectory directory;
    ArchiveOfNode alpha{first_node, directory.path() / "a"};
    ArchiveOfNode bravo{second_node, directory.path() / "b"};
    Time now{1h};
};

TEST_F(AnArchive, ShowsAllShardsOfAFailoverAsOneEventASecondLater) {
    std::vector<Account> accounts(256, account(Cause::ended));
    for (std::size_t shard = 0; shard < accounts.size(); ++shard) {
        accounts[shard].election = *protocol::ElectionName::parse("orders-" + std::to_string(shard));
        accounts[shard].shards = 256;
    }
    accounts.push_back(account(Cause::ended));
    alpha.archive.add(accounts);
    EXPECT_EQ(alpha.archive.keep_deadlines(now), now + 1s);
    (void)alpha.archive.keep_deadlines(now + 1s);
    const auto events = alpha.shown.shard_events();
    ASSERT_EQ(events->size(), 1U);
    EXPECT_EQ(events->front().label, "256 shards of orders");
}

TEST_F(AnArchive, MakesTheTimelineOfOneElectionOrSetAndWaitsOnlyOnceForASilentNode) {
    std::vector<Account> accounts;
    for (const std::string name : {"orders-0", "orders-1", "orders-old", "orders2", "mail"}) {
        accounts.push_back(account(Cause::ended));
        accounts.back().election = *protocol::ElectionName::parse(name);
        accounts.back().shards = name == "orders-0" || name == "orders-1" ? 2 : 0;
    }
    alpha.archive.add(accounts);
    const auto ask_for = [&](const char* name) {
        alpha.archive.ask_for_client(now, {.election = *protocol::ElectionName::parse(name), .wants_timeline = true},
                                     {second_node});
        (void)alpha.archive.keep_deadlines(now);
    };
    ask_for("orders");
    EXPECT_TRUE(alpha.answers.empty());
    (void)alpha.archive.keep_deadlines(now += 1s);
    ask_for("mail");
    ASSERT_EQ(alpha.answers.size(), 2U);
    ASSERT_EQ(alpha.answers[0]["events"].size(), 1U);
    EXPECT_EQ(alpha.answers[0]["events"][0]["moves"].size(), 2U);
    ASSERT_EQ(alpha.answers[1]["events"].size(), 1U);
    EXPECT_EQ(alpha.answers[1]["events"][0]["election"], "mail");
    now += 1s;
    ask_for("mail");
    EXPECT_EQ(alpha.sent.size(), 2U) << "a second later it asks again";
}

TEST_F(AnArchive, ShowsALongHistoryAtMostTenTimesASecond) {
    std::vector<Account> accounts(100, account(Cause::ended));
    for (std::size_t lock = 0; lock < accounts.size(); ++lock)
        accounts[lock].election = *protocol::ElectionName::parse("lock" + std::to_string(lock));
    alpha.archive.add(accounts);
    (void)alpha.archive.keep_deadlines(now);
    Account next = account(Cause::drain);
    next.unix_ms = 1;
    alpha.archive.add({next});
    EXPECT_EQ(alpha.archive.keep_deadlines(now + 1ms), now + 100ms);
    EXPECT_EQ(alpha.shown.newest().at(0).cause, Cause::ended);
    (void)alpha.archive.keep_deadlines(now + 100ms);
    EXPECT_EQ(alpha.shown.newest().at(0).cause, Cause::drain);
}

Account release_of_lock(std::uint64_t term) {
    return {.election = *protocol::ElectionName::parse("stock"),
            .previous = second_node,
            .previous_term = {term},
            .leader = second_node,
            .token = {1000 * (term + 1) + 1},
            .unix_ms = time_of_day_ms(),
            .cause = Cause::session_ended};
}

TEST_F(AnArchive, ShowsTheReleasesOfALockOnceASecondAndAnyOtherChangeAtOnce) {
    const auto lock = release_of_lock(1).election;
    alpha.archive.add({release_of_lock(1)}, {lock});
    (void)alpha.archive.keep_deadlines(now);
    alpha.archive.add({release_of_lock(2)}, {lock});
    bravo.archive.add({release_of_lock(2)});
    (void)ask(alpha, bravo);
    EXPECT_EQ(alpha.archive.keep_deadlines(now + 999ms), now + 1s);
    EXPECT_EQ(alpha.shown.newest().size(), 1U);
    (void)alpha.archive.keep_deadlines(now + 1s);
    EXPECT_EQ(alpha.shown.newest().size(), 2U);

    alpha.archive.add({release_of_lock(3)}, {lock});
    alpha.archive.add({account(Cause::session_ended)});
    (void)alpha.archive.keep_deadlines(now + 1001ms);
    EXPECT_EQ(alpha.shown.newest().size(), 4U);
}

TEST_F(AnArchive, LogsThatTheHolderOfALockHasDiedThoughItsReleaseWasNotShownYet) {
    const auto lock = release_of_lock(1).election;
    (void)alpha.archive.keep_deadlines(now);
    alpha.archive.add({release_of_lock(1)}, {lock});
    Account death = release_of_lock(1);
    death.session_end = Cause::session_ended;
    death.process_died = true;
    bravo.archive.add({death}, {lock});

    const tests::CapturedLog log;
    (void)ask(alpha, bravo);
    EXPECT_THAT(log.text(), testing::HasSubstr("stock: more is known about an earlier change"));
    EXPECT_TRUE(alpha.shown.newest().at(0).process_died);
}

TEST_F(AnArchive, TellsALateAccountWithTheEarlierOnesHoweverManyCameBetween) {
    Account failover = account(Cause::silent);
    failover.unix_ms = time_of_day_ms() - 12'000;
    failover.gap = 2s;
    Account handover{.previous = second_node, .previous_term = {5}, .leader = first_node, .token = {6001}};
    handover.cause = Cause::stepdown;
    alpha.archive.add({failover, handover});
    std::vector<Account> locks(700, account(Cause::session_ended));
    for (std::size_t lock = 0; lock < locks.size(); ++lock)
        locks[lock].election = *protocol::ElectionName::parse("lock" + std::to_string(lock));
    alpha.archive.add(locks);

    Account late = account(Cause::silent);  // bravo has missed the term between.
    late.leader = first_node;
    late.token = handover.token;
    late.gap = 13s;
    bravo.archive.add({late});
    alpha.archive.ask_for_client(now, {}, {second_node});
    exchange();
    (void)alpha.archive.keep_deadlines(now);
    ASSERT_EQ(alpha.shown.losses()->size(), 1U);
    EXPECT_EQ(alpha.shown.losses()->front().gap, protocol::Duration{2s});
}

TEST_F(AnArchive, IsCompletedByWhatTheOthersKnow) {
    alpha.archive.add({account(Cause::silent)});
    bravo.archive.add({account(Cause::ended)});
    (void)alpha.archive.keep_deadlines(now);
    EXPECT_EQ(alpha.shown.newest().at(0).cause, Cause::silent);

    alpha.archive.ask_soon(now, {second_node});
    EXPECT_EQ(alpha.archive.keep_deadlines(now), now + 1s);
    EXPECT_TRUE(alpha.sent.empty());
    (void)alpha.archive.keep_deadlines(now + 1s);
    exchange();
    (void)alpha.archive.keep_deadlines(now + 1s);
    EXPECT_EQ(alpha.shown.newest().at(0).cause, Cause::ended);
}

TEST_F(AnArchive, AnswersAClientWhenAllHaveAnsweredWhoCouldBeAsked) {
    bravo.archive.add({account(Cause::ended)});
    alpha.archive.ask_for_client(now, {{.caller = 7, .request = 9}}, {second_node});
    (void)alpha.archive.keep_deadlines(now);
    EXPECT_TRUE(alpha.answers.empty());
    exchange();
    (void)alpha.archive.keep_deadlines(now);
    ASSERT_EQ(alpha.answers.size(), 1U);
    EXPECT_EQ(alpha.answers[0]["id"], 9);
    EXPECT_EQ(alpha.answers[0]["changes"][0]["leader"], "bravo");
    EXPECT_EQ(alpha.answers[0]["silent"], nlohmann::json::array({"charlie"}));
}

TEST_F(AnArchive, AnswersAClientWithinASecondWithoutTheOthers) {
    alpha.archive.ask_for_client(now, {}, {second_node});
    EXPECT_EQ(alpha.archive.keep_deadlines(now), now + 1s);
    (void)alpha.archive.keep_deadlines(now + 1s);
    ASSERT_EQ(alpha.answers.size(), 1U);
    EXPECT_EQ(alpha.answers[0]["silent"].size(), 2U);
}

TEST_F(AnArchive, TellsClientsOfALeaderThatWasLostAMomentAgo) {
    alpha.archive.add({account(Cause::ended)});  // Since then bravo has led.
    Account lost{.previous = second_node, .previous_term = {5}, .cause = Cause::ended};
    lost.ballots.push_back({first_node, first_node, {6}, protocol::Verdict::granted});
    alpha.archive.note_lost({{lost, now - 40ms}});
    alpha.archive.ask_for_client(now, {}, {});
    (void)alpha.archive.keep_deadlines(now);
    const auto& newest = alpha.answers.at(0).at("changes").at(0);
    EXPECT_EQ(
        newest.at("sentence"),
        "alpha has known no leader for 40 ms: the daemon of bravo ended without handing over; bravo may tell more "
        "when it is back; the next leader is being elected");
    EXPECT_EQ(alpha.shown.newest().at(0).leader, "bravo");

    Account next = account(Cause::ended);
    next.previous = second_node;
    next.previous_term = {5};
    next.token = {6001};
    alpha.archive.add({next});
    alpha.archive.ask_for_client(now, {}, {});
    (void)alpha.archive.keep_deadlines(now);
    EXPECT_EQ(alpha.answers.at(1).at("changes").at(0).at("term"), 6);
}

TEST_F(AnArchive, AsksOnlyForWhatIsNew) {
    bravo.archive.add({account(Cause::ended)});
    for (const std::size_t accounts : {1U, 0U}) {
        alpha.archive.ask_for_client(now, {}, {second_node});
        bravo.archive.serve(std::get<protocol::HistoryRequest>(alpha.sent.back().message), {});
        const auto& reply = std::get<protocol::HistoryReply>(bravo.sent.back().message);
        EXPECT_EQ(protocol::decode_accounts(reply.accounts)->size(), accounts);
        alpha.archive.hear(reply);
        (void)alpha.archive.keep_deadlines(now);
    }
}

TEST_F(AnArchive, RelaysWhatALostNodeHasToldOnlyToANodeThatCatchesUp) {
    ArchiveOfNode charlie{{3}, directory.path() / "c"};
    Account retry = account(Cause::session_ended);
    retry.previous_term = {5};
    retry.token = {5002};
    retry.session_end = Cause::job_failed;
    charlie.archive.add({account(Cause::out_of_memory), retry});
    bravo.archive.add({account(Cause::ended)});
    (void)ask(bravo, charlie);
    EXPECT_EQ(ask(alpha, bravo).at(0).relayed.size(), 2U);
    EXPECT_EQ(alpha.shown.newest().at(1).cause, Cause::out_of_memory);

    ArchiveOfNode new_disk{{3}, directory.path() / "new"};
    (void)ask(new_disk, bravo);
    EXPECT_EQ(new_disk.shown.newest().at(1).cause, Cause::out_of_memory);
    EXPECT_THAT(new_disk.archive.last_accounts(), ::testing::IsEmpty());  // Its next life does not go on from them.

    bravo.archive.add({account(Cause::ended)});
    EXPECT_THAT(ask(alpha, bravo).at(0).relayed, ::testing::IsEmpty());
}

TEST_F(AnArchive, WithANewDiskShowsTheLossOfALeaderThatItsOldDiskKnew) {
    alpha.archive.add({account(Cause::ended)});
    bravo.archive.add({account(Cause::ended), {.previous = second_node, .previous_term = {5}}});
    ask(bravo, alpha);

    ArchiveOfNode new_disk{first_node, directory.path() / "new"};
    ask(new_disk, bravo);
    EXPECT_EQ(new_disk.shown.newest().at(0).previous, "bravo");
    EXPECT_EQ(new_disk.shown.newest().at(0).leader, "");
}

TEST_F(AnArchive, IgnoresAnswersThatItDidNotAskFor) {
    const std::vector<Account> accounts{account(Cause::ended)};
    alpha.archive.hear(
        {.sender = second_node, .request = 1, .incarnation = archive_life, .accounts = protocol::encode(accounts)});
    (void)alpha.archive.keep_deadlines(now);
    EXPECT_TRUE(alpha.shown.newest().empty());
}

TEST_F(AnArchive, CorrectsTheTimesOfAHostWithAnotherTimeOfDay) {
    Account told = account(Cause::ended);
    told.unix_ms = 1'000'000;
    alpha.archive.ask_for_client(now, {}, {second_node});
    const auto& request = std::get<protocol::HistoryRequest>(alpha.sent.back().message);
    const std::vector<Account> accounts{told};
    alpha.archive.hear({.sender = second_node,
                        .request = request.request,
                        .incarnation = archive_life,
                        .unix_ms = 1'060'000,
                        .upto = 1,
                        .accounts = protocol::encode(accounts)});
    const std::uint64_t minute_ago = time_of_day_ms() - 60'000;
    (void)alpha.archive.keep_deadlines(now);
    EXPECT_NEAR(static_cast<double>(alpha.shown.newest().at(0).unix_ms), static_cast<double>(minute_ago), 10'000);
}

TEST_F(AnArchive, LivesOnInMemoryWithoutADisk) {
    ArchiveOfNode node{first_node, "/nowhere/history.sqlite3"};
    node.archive.add({account(Cause::crashed)});
    (void)node.archive.keep_deadlines(now);
    EXPECT_EQ(node.shown.newest().size(), 1U);
    EXPECT_EQ(node.archive.last_accounts().size(), 1U);
}

TEST(AnArchiveAfterARestart, KnowsTheNameOfANodeThatTheFileHasNoMore) {
    const tests::TemporaryDirectory directory;
    ArchiveOfNode{first_node, directory.path() / "a"}.archive.add({account(Cause::removed)});
    protocol::Setup without_charlie = setup_for(first_node);
    without_charlie.members.pop_back();
    RecentChanges shown;
    Archive archive{directory.path() / "a", without_charlie, archive_life, shown, {}};
    (void)archive.keep_deadlines({});
    EXPECT_EQ(shown.newest().at(0).previous, "charlie");
}

}  // namespace
}  // namespace bellwether::node
