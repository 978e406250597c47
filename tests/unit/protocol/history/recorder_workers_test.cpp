// What three voters tell of workers that led, from what each of them announces and hears.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "protocol/base/shards.hpp"
#include "protocol/findings/losses.hpp"
#include "protocol/history/recorder.hpp"
#include "protocol/history/telling.hpp"

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

class HistoryOfWorkers : public ::testing::Test {
protected:
    HistoryOfWorkers() {
        for (const Member& voter : setup_.members) {
            setup_.self = voter.id;
            recorders_.emplace_back(setup_, Recorder::Past{});
        }
        announce("web-1", {1001}, Reason::elected);
    }

    void announce(const std::string& worker, Token token, Reason reason, Incarnation life = {}) {
        now_ += 1s;
        const Announce said{{.election = election,
                             .leader = worker,
                             .leader_id = worker.empty() ? nobody : worker_id,
                             .token = token,
                             .reason = reason},
                            shards,
                            life};
        for (const NodeId self : up_) {
            Recorder& recorder = recorders_.at(self.value - 1U);
            for (const NodeId voter : up_) recorder.see(now_, Received{voter, Heartbeat{}});
            recorder.see(now_, said);
        }
    }
    void announce_none(Reason reason) { announce("", {}, reason); }
    void report(const WorkEnd& end, std::size_t voter) {
        recorders_.at(voter).see(now_, Received{worker_id, WorkerHeartbeat{.ends = {end}}});
    }
    void pause_all(Duration span) {  // Until the next announcement.
        for (Recorder& recorder : recorders_) recorder.see_pause(now_ + 1s, span, Cause::busy);
    }
    void close_connections_of(NodeId voter) {
        std::erase(up_, voter);
        for (Recorder& recorder : recorders_) recorder.see(now_ + 1ms, LinkDown{voter});
    }

    // Newest first, from the accounts as they are stored.
    std::vector<Change> changes() {
        std::vector<Account> all;
        for (std::size_t i = 0; i < recorders_.size(); ++i) {
            const std::vector<Account> stored = decode_accounts(encode(recorders_[i].take_last())).value();
            for (const Account& account : stored) all.emplace_back(account).node = setup_.members[i].id;
        }
        return tell(setup_, all);
    }

    ElectionName election{};  // Of the next announcements.
    std::uint16_t shards{};

private:
    std::vector<NodeId> up_{{1}, {2}, {3}};
    protocol::Setup setup_{.members = {{.id = {1}, .name = "a"}, {.id = {2}, .name = "b"}, {.id = {3}, .name = "c"}}};
    std::vector<Recorder> recorders_;
    Time now_{10s};
};

TEST_F(HistoryOfWorkers, NamesThemAndTheirPlannedSteps) {
    announce_none(Reason::drain);
    announce("web-2", {2001}, Reason::elected);
    EXPECT_EQ(changes().front().sentence, "web-2 took over from web-1 after 1 s: web-1 was drained");
}

TEST_F(HistoryOfWorkers, NeverTakesACrashForTheReasonThatTheSuccessorNames) {
    announce_none(Reason::lease_lost);
    announce("web-2", {2001}, Reason::shutdown);
    announce("web-3", {3001}, Reason::shutdown);  // Another voter has passed on the claim of web-2 until now.
    const std::vector<Change> all = changes();
    EXPECT_EQ(all.at(0).cause, Cause::silent);
    EXPECT_EQ(all.at(1).sentence,
              "web-2 took over from web-1 after up to 1.3 s without a leader: the worker web-1 fell silent (it "
              "crashed, stood "
              "still, or was cut off from the voters)");
}

TEST_F(HistoryOfWorkers, DoubtsTheirSilenceOnlyAfterALongPauseOfTheVoters) {
    pause_all(60ms);
    announce("web-2", {2001}, Reason::elected);
    pause_all(1s);
    announce("web-3", {3001}, Reason::elected);
    const std::vector<Change> all = changes();
    EXPECT_EQ(all.at(1).cause, Cause::silent);
    EXPECT_EQ(all.at(0).cause, Cause::unknown);
}

TEST_F(HistoryOfWorkers, TellsANamesakeFromTheSameWorker) {
    announce("twin", {2001}, Reason::elected, {0xaaaa});
    announce("twin", {3001}, Reason::elected, {0xbbbb});
    announce("twin", {4001}, Reason::elected, {0xbbbb});
    const std::vector<Change> all = changes();
    EXPECT_THAT(all.at(1).sentence, ::testing::StartsWith("twin~bbbb took over from twin "));
    EXPECT_THAT(all.at(0).sentence, ::testing::StartsWith("twin~bbbb leads again "));
}

TEST_F(HistoryOfWorkers, KnowsOfAllShardsThatTheirProcessFrozeIfItHearsThatOfOne) {
    const ElectionName orders = *ElectionName::parse("orders");
    shards = 3;
    for (std::uint16_t shard = 0; shard < shards; ++shard) {
        election = shard_name(orders, shard);
        announce("web-1", {1001}, Reason::elected, {shard < 2 ? 7U : 8U});
    }
    report({.election = shard_name(orders, 0), .token = {1001}, .froze = true}, 0);
    for (std::uint16_t shard = 0; shard < shards; ++shard) {
        election = shard_name(orders, shard);
        announce_none(Reason::session_ended);
    }
    std::map<std::string, Cause> causes;
    for (const Change& change : changes()) {
        if (change.leader.empty()) causes[change.election.str()] = change.cause;
    }
    const std::map<std::string, Cause> expected{
        {"orders-0", Cause::session_silent}, {"orders-1", Cause::session_silent}, {"orders-2", Cause::session_ended}};
    EXPECT_EQ(causes, expected);
}

TEST_F(HistoryOfWorkers, BlamesTheVotersIfTheirMajorityHasEnded) {
    close_connections_of({1});
    close_connections_of({2});
    announce_none(Reason::no_quorum);
    EXPECT_THAT(changes().front().sentence,
                ::testing::HasSubstr("web-1 lost its majority, because the daemon of a ended"));
}

TEST_F(HistoryOfWorkers, BlamesThemAlsoIfTheWorkerHasKilledItsWork) {
    close_connections_of({1});
    close_connections_of({2});
    report({.token = {1001}, .late = true}, 2);
    announce_none(Reason::session_ended);
    EXPECT_EQ(changes().front().cause, Cause::no_majority);
}

TEST_F(HistoryOfWorkers, HasTheFailureOfAServiceEvenIfOneVoterHearsOfItAndLate) {
    announce_none(Reason::session_ended);
    report({.token = {1001}, .exit_status = 3}, 1);
    announce("web-2", {2001}, Reason::elected);
    Status status;
    add_losses(status, changes(), 0);
    ASSERT_EQ(status.losses.size(), 1U);
    EXPECT_EQ(status.losses.front().kind, LossKind::job_failed);
    EXPECT_THAT(status.losses.front().sentence, ::testing::EndsWith("the work on web-1 ended with status 3"));
}

TEST_F(HistoryOfWorkers, TellsOnceOfAProcessThatAnotherOnItsHostHasReplaced) {
    for (const std::size_t voter : {0U, 1U, 2U}) report({.token = {1001}, .exit_status = 3}, voter);
    announce("web-1", {1002}, Reason::elected);
    announce_none(Reason::session_ended);
    const std::vector<Change> all = changes();
    ASSERT_EQ(all.size(), 3U);
    EXPECT_EQ(all[0].cause, Cause::session_ended);
    EXPECT_EQ(all[1].sentence, "another process on web-1 took over: the work on web-1 ended with status 3");
}

TEST_F(HistoryOfWorkers, TellsOfAProcessThatHasDiedThoughAnotherOnItsHostFollows) {
    for (const std::size_t voter : {0U, 1U, 2U}) report({.token = {1001}, .died = true}, voter);
    announce("web-1", {1002}, Reason::elected);
    EXPECT_TRUE(changes().at(0).process_died);
}

}  // namespace
}  // namespace bellwether::protocol
