#include "node/http/seats.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

namespace bellwether::node::seats_test {
namespace {

using namespace std::chrono_literals;
using protocol::Token;
namespace session = protocol::session;

std::string overrun_in(const auto& report) {
    if (report.killed_after == 0s) return "";
    return fmt::format(" {} after {} s", to_string(report.overrun), report.killed_after / 1s);
}

// An action in words. Those for the node begin with the place of their seat.
struct Words {
    std::string operator()(const Seats::Say& say) const {
        return fmt::format("{} {}{}", say.place, std::visit(*this, say.message), say.hides_pid ? " without pid" : "");
    }
    std::string operator()(const Seats::Prove& prove) const {
        return fmt::format("{} proves {}", prove.place, prove.nonce);
    }
    std::string operator()(const Seats::WriteMessage& line) const {
        return "line " + std::visit(*this, line.message) + (line.shard ? fmt::format(" of {}", *line.shard) : "");
    }
    std::string operator()(const Seats::WriteExtension& line) const {
        return fmt::format("line extended {} to {}", fmt::join(line.shards, " "), protocol::ns_of(line.valid_until));
    }
    std::string operator()(const Seats::WriteNoRoom& line) const { return "line no room: " + line.why; }
    std::string operator()(Seats::WriteAlive) const { return "line alive"; }
    std::string operator()(Seats::EndStream) const { return "end"; }

    std::string operator()(const session::Campaign& wish) const {
        if (wish.priority != protocol::Priority{0}) return "campaigns";
        return wish.stands_back ? "stands back" : "joins with priority 0";
    }
    std::string operator()(const session::Alive& alive) const {
        return alive.stuck_after == 0s ? "is alive" : fmt::format("may be silent for {} s", alive.stuck_after / 1s);
    }
    std::string operator()(const session::Revoked& revoked) const {
        return fmt::format("gives up {}{}", revoked.token.value, revoked.is_unused ? " unused" : "") +
               overrun_in(revoked);
    }
    std::string operator()(const session::Resign& resign) const {
        return fmt::format("resigns{}{}{}", resign.exit_status ? fmt::format(" with {}", *resign.exit_status) : "",
                           resign.failure == session::Failure::stuck ? " stuck" : "",
                           resign.is_unused ? " unused" : "") +
               overrun_in(resign);
    }

    std::string operator()(const session::Joined&) const { return "joined"; }
    std::string operator()(const session::Pending&) const { return "pending"; }
    std::string operator()(const session::Granted&) const { return "granted"; }
    std::string operator()(const session::Extended&) const { return "extended"; }
    std::string operator()(const session::Revoke&) const { return "revoke"; }
    std::string operator()(const session::Refused& refused) const { return "lost " + refused.reason; }
    std::string operator()(const auto& /*other*/) const { return "?"; }
};

std::string said(const Seats::Actions& actions) {
    std::vector<std::string> each;
    each.reserve(actions.size());
    for (const Seats::Action& action : actions) each.push_back(std::visit(Words{}, action));
    return fmt::format("{}", fmt::join(each, ", "));
}

protocol::ElectionName named(std::string_view text) { return protocol::ElectionName::parse(text).value(); }

// A stream for "orders" in virtual time. Each event returns its actions in words.
struct Stream {
    explicit Stream(std::uint16_t shards, protocol::Duration stuck_after = {})
        : seats{{.election = named("orders"), .shards = shards}, stuck_after}, opening{said(seats.open(now))} {}

    std::string hear(Seats::Place place, const session::FromNode& message) {
        return said(seats.hear(now, place, message, reads));
    }
    std::string grant(Seats::Place place, std::uint64_t token = 7) {
        return hear(place, session::Granted{Token{token}});
    }
    std::string extend(Seats::Place place, std::uint64_t until) {
        return hear(place, session::Extended{.valid_until = protocol::at_ns(until)});
    }
    std::string revoke(Seats::Place place) { return hear(place, session::Revoke{}); }
    std::string refuse(Seats::Place place, const char* reason) { return hear(place, session::Refused{reason, "full"}); }
    std::string stop(Seats::Place place, const Seats::Outcome& outcome = {}) {
        return said(seats.stop(now, place, outcome));
    }
    std::string stand_again(Seats::Place place) { return said(seats.stand_again(now, place)); }
    std::string leave() { return said(seats.leave()); }
    std::string stop_all() { return said(seats.stop_all()); }
    std::string give_up(bool is_clean_stop) { return said(seats.give_up(is_clean_stop)); }
    std::string close() { return said(seats.close()); }
    std::string flush() { return said(seats.flush(now, reads)); }
    std::string after(protocol::Duration time) { return said(seats.tick(now += time, reads)); }

    // Ways into a state.
    void join_all() {
        for (Seats::Place place = 0; place < seats.size(); ++place) hear(place, session::Joined{});
    }
    void rest(Seats::Place place) {
        grant(place);
        stop(place, {.status = 1});
    }
    void hang(Seats::Place place) {
        grant(place);
        stop(place, {.is_busy = true});
    }

    protocol::Time now{1h};
    bool reads = false;  // The process has read all its lines.
    Seats seats;
    std::string opening;
};

constexpr std::uint16_t no_shards = 0;

TEST(AStreamWithoutShards, CampaignsOnce) { EXPECT_EQ(Stream{no_shards}.opening, "0 campaigns"); }

TEST(AStreamWithoutShards, HasASeatInItsOwnElectionOnly) {
    const Stream stream{no_shards};
    EXPECT_EQ(stream.seats.place_of(named("orders")), 0);
    EXPECT_EQ(stream.seats.place_of(named("orders-0")), std::nullopt);
}

TEST(AStreamWithoutShards, PassesOnWhatTheProcessMustKnow) {
    Stream stream{no_shards};
    EXPECT_EQ(stream.hear(0, session::Joined{}), "line joined");
    EXPECT_EQ(stream.hear(0, session::Pending{"drained", "this host is drained"}), "line pending");
    EXPECT_EQ(stream.grant(0), "line granted");
    EXPECT_EQ(stream.revoke(0), "line revoke");
    EXPECT_EQ(stream.hear(0, session::HeldProcess{}), "");
}

TEST(AStreamWithoutShards, SkipsExtensionsWhileTheProcessHasUnreadLines) {
    Stream stream{no_shards};
    stream.grant(0);
    EXPECT_EQ(stream.extend(0, 100), "");
    stream.reads = true;
    EXPECT_EQ(stream.extend(0, 200), "0 is alive, line extended");
    EXPECT_EQ(stream.extend(0, 300), "line extended");
    EXPECT_FALSE(stream.seats.wants_flush());
}

TEST(AStreamWithoutShards, GoesOnAfterAStopThatWasAskedFor) {
    Stream stream{no_shards};
    stream.grant(0);
    stream.revoke(0);
    EXPECT_EQ(stream.stop(0, {.is_unused = true}), "0 gives up 7 unused");
    EXPECT_EQ(stream.grant(0, 8), "line granted");
}

TEST(AStreamWithoutShards, EndsForGoodWithAStopThatWasNotAskedFor) {
    Stream stream{no_shards};
    stream.grant(0);
    EXPECT_EQ(stream.stop(0, {.is_unused = true}), "0 resigns unused, end");
    EXPECT_EQ(stream.grant(0, 8), "");
    EXPECT_EQ(stream.after(1h), "");
}

TEST(AStreamWithoutShards, EndsAlsoIfItsWorkIsBusy) {
    Stream stream{no_shards};
    stream.grant(0);
    EXPECT_EQ(stream.stop(0, {.is_busy = true}), "0 resigns, end");
}

TEST(AStreamWithoutShards, EndsWithTheReasonOfTheNodeIfThereIsNoRoom) {
    EXPECT_EQ(Stream{no_shards}.refuse(0, "limit"), "line lost limit, end");
}

TEST(AStreamOfShards, CampaignsForEachShardWithTheWishOfTheProcess) {
    session::Campaign wish{
        .election = named("orders"), .priority = protocol::Priority{5}, .shards = 256, .grace = 1min};
    const Seats::Actions actions = Seats{wish}.open({});
    ASSERT_EQ(actions.size(), 256U);
    for (const Seats::Action& action : actions) {
        const auto& say = std::get<Seats::Say>(action);
        EXPECT_EQ(say.place, wish.shard);
        EXPECT_TRUE(std::get<session::Campaign>(say.message) == wish);
        EXPECT_FALSE(say.hides_pid);
        ++wish.shard;
    }
}

TEST(AStreamOfShards, HasASeatInEachOfItsShardsOnly) {
    const Stream stream{3};
    EXPECT_EQ(stream.seats.place_of(named("orders-2")), 2);
    for (const char* other : {"orders", "orders-3", "orders-02", "mails-2"}) {
        EXPECT_EQ(stream.seats.place_of(named(other)), std::nullopt) << other;
    }
}

TEST(AStreamOfShards, SaysJoinedOnce) {
    Stream stream{2};
    EXPECT_EQ(stream.hear(1, session::Joined{}), "line joined of 1");
    EXPECT_EQ(stream.hear(0, session::Joined{}), "");
}

TEST(AStreamOfShards, WritesOneLineForTheExtensionsOfOneDeadline) {
    Stream stream{3};
    EXPECT_EQ(stream.extend(0, 100), "");
    EXPECT_EQ(stream.extend(2, 100), "");
    EXPECT_TRUE(stream.seats.wants_flush());
    EXPECT_EQ(stream.flush(), "line extended 0 2 to 100");
    EXPECT_FALSE(stream.seats.wants_flush());
    EXPECT_EQ(stream.flush(), "");
}

TEST(AStreamOfShards, NeverGivesAShardTheDeadlineOfAnother) {
    Stream stream{2};
    stream.extend(0, 100);
    EXPECT_EQ(stream.extend(1, 200), "line extended 0 to 100");
    EXPECT_EQ(stream.flush(), "line extended 1 to 200");
}

TEST(AStreamOfShards, WritesTheExtensionOfAnOldTokenBeforeTheGrantOfANewOne) {
    Stream stream{1};
    stream.grant(0, 7);
    stream.extend(0, 100);
    EXPECT_EQ(stream.grant(0, 8), "line extended 0 to 100, line granted of 0");
}

TEST(AStreamOfShards, IsRefusedAsAWholeIfItDoesNotFit) {
    Stream stream{2};
    stream.hear(0, session::Joined{});
    EXPECT_EQ(stream.refuse(1, "limit"), "line no room: full, end");
}

TEST(AStreamOfShards, EndsWithAnyOtherRefusalOfOneShard) {
    Stream stream{2};
    stream.join_all();
    EXPECT_EQ(stream.refuse(1, "silent"), "line lost silent of 1, end");
}

TEST(AStreamOfShards, ReportsACleanStopOfEachSeatWhenItsProcessEnds) {
    Stream stream{4};
    stream.grant(1);
    stream.hang(2);
    stream.rest(3);
    EXPECT_EQ(stream.stop_all(),
              "end, 0 resigns with 143, 1 resigns with 143, 2 resigns with 143, "
              "3 joins with priority 0 without pid, 3 resigns with 143");
    EXPECT_EQ(stream.seats.token_at(1), Token{});
    EXPECT_EQ(stream.after(1h), "");
}

TEST(AStreamOfShards, SaysEachCauseOfItsWaitOnce) {
    Stream stream{2};
    const session::Pending drained{"drained", "this host is drained"};
    EXPECT_EQ(stream.hear(0, drained), "line pending of 0");
    EXPECT_EQ(stream.hear(1, drained), "");
    stream.grant(0);
    EXPECT_EQ(stream.hear(1, drained), "line pending of 1");
}

TEST(AStreamThatIsClosed, GivesBackOnlyTheTokensThatItsProcessWasNeverSent) {
    Stream stream{4};
    stream.grant(1);
    stream.grant(2);
    stream.revoke(2);
    stream.rest(3);
    EXPECT_EQ(stream.close(), "end, 0 resigns unused");
    EXPECT_EQ(stream.grant(0), "");
    EXPECT_EQ(stream.close(), "end");
}

TEST(AStreamThatIsClosed, KeepsATokenWhoseRevokeWasNeverAnswered) {
    Stream stream{1};
    stream.grant(0, 7);
    stream.revoke(0);
    stream.grant(0, 8);
    stream.revoke(0);
    stream.stop(0);
    EXPECT_EQ(stream.close(), "end");
}

TEST(AProcessThatGivesUp, FreesTheTokenThatItWasSentAndIsNoCleanStop) {
    Stream stream{2};
    stream.grant(0);
    stream.rest(1);
    EXPECT_EQ(stream.give_up(false), "end, 0 resigns unused");
    EXPECT_EQ(stream.close(), "end");
}

TEST(AProcessThatGivesUp, IsACleanStopIfItSaysSo) {
    EXPECT_EQ(Stream{no_shards}.give_up(true), "end, 0 resigns with 143 unused");
}

TEST(AnyStream, GetsALineAfterASecondWithoutOne) {
    Stream stream{1};
    stream.reads = true;
    const auto gets_line_after = [&](protocol::Duration time) { return stream.after(time).ends_with("line alive"); };
    EXPECT_FALSE(gets_line_after(999ms));
    EXPECT_TRUE(gets_line_after(1ms));
    EXPECT_FALSE(gets_line_after(999ms));
    stream.grant(0);
    EXPECT_FALSE(gets_line_after(999ms));
    stream.extend(0, 100);
    stream.flush();
    EXPECT_FALSE(gets_line_after(999ms));
    EXPECT_TRUE(gets_line_after(1ms));
}

TEST(AnyStream, IsReportedAliveAndWrittenToOnlyWhileItsProcessReads) {
    Stream stream{1};
    EXPECT_EQ(stream.flush(), "");
    EXPECT_EQ(stream.after(1h), "");
    stream.reads = true;
    EXPECT_EQ(stream.after(1ms), "0 is alive, line alive");
    EXPECT_EQ(stream.after(999ms), "");
    EXPECT_EQ(stream.after(1ms), "0 is alive, line alive");
}

TEST(AStreamWithStuckAfter, MayBeSilentOnlyOnceItsGrantIsRead) {
    Stream stream{no_shards, 60s};
    stream.reads = true;
    EXPECT_EQ(stream.after(1s), "0 is alive, line alive");
    EXPECT_EQ(stream.grant(0), "line granted");
    stream.reads = false;
    EXPECT_EQ(stream.extend(0, 100), "");
    stream.reads = true;
    EXPECT_EQ(stream.extend(0, 200), "0 may be silent for 60 s, line extended");
    EXPECT_EQ(stream.extend(0, 300), "line extended");
}

TEST(AStreamWithStuckAfter, IsKnownToHaveReadItsGrantIfAliveComesBeforeAnExtension) {
    Stream stream{no_shards, 60s};
    stream.grant(0);
    stream.reads = true;
    EXPECT_EQ(stream.after(1s), "0 may be silent for 60 s, 0 is alive, line alive");
}

TEST(ASeatThatStands, ProvesItsProcessWhenItIsChallenged) {
    EXPECT_EQ(Stream{2}.hear(1, session::Challenge{42}), "1 proves 42");
}

TEST(ASeatThatStands, HasItsTokenFromTheGrantToTheStop) {
    Stream stream{2};
    EXPECT_EQ(stream.grant(1), "line granted of 1");
    EXPECT_EQ(stream.revoke(1), "line revoke of 1");
    EXPECT_EQ(stream.seats.token_at(0), Token{});
    EXPECT_EQ(stream.seats.token_at(1), Token{7});
    stream.stop(1);
    EXPECT_EQ(stream.seats.token_at(1), Token{});
}

TEST(ASeatThatStands, StandsOnAfterAStopThatWasAskedFor) {
    Stream stream{1};
    stream.grant(0);
    stream.revoke(0);
    EXPECT_EQ(stream.stop(0), "0 gives up 7");
    EXPECT_EQ(stream.grant(0, 8), "line granted of 0");
}

TEST(ASeatThatStands, ForgetsARevokeWhenItIsGrantedAgain) {
    Stream stream{1};
    stream.grant(0);
    stream.revoke(0);
    stream.grant(0, 8);
    EXPECT_EQ(stream.stop(0), "0 resigns");
}

TEST(ASeatThatStands, ResignsWithTheStatusOfItsWorkAlsoAfterARevoke) {
    Stream stream{1};
    stream.grant(0);
    stream.revoke(0);
    EXPECT_EQ(stream.stop(0, {.status = 0}), "0 resigns with 0");
}

TEST(ASeatThatStands, ReportsStuckWorkAsAFailureAlsoAfterARevoke) {
    Stream stream{2};
    stream.grant(0);
    stream.revoke(0);
    EXPECT_EQ(stream.stop(0, {.is_stuck = true}), "0 resigns with 1 stuck");
    stream.grant(1);
    EXPECT_EQ(stream.stop(1, {.status = 9, .is_stuck = true}), "1 resigns with 9 stuck");
}

TEST(ASeatThatStands, HangsIfEarlierWorkStillRunsAlsoAfterARevoke) {
    Stream stream{2};
    stream.grant(1);
    stream.revoke(1);
    const Seats::Actions actions = stream.seats.stop(stream.now, 1, {.is_busy = true});
    ASSERT_EQ(said(actions), "1 resigns, 1 stands back without pid");
    EXPECT_EQ(std::get<session::Campaign>(std::get<Seats::Say>(actions[1]).message).shard, 1);
}

TEST(ASeatThatStands, RestsForTenSecondsIfTheRoomThatItsSetHadIsGone) {
    Stream stream{2};
    stream.join_all();
    EXPECT_EQ(stream.refuse(1, "limit"), "");
    EXPECT_EQ(stream.after(9999ms), "");
    EXPECT_EQ(stream.after(1ms), "1 campaigns");
}

TEST(ASeatThatStands, IgnoresThatItsProcessIsReady) {
    Stream stream{1};
    EXPECT_EQ(stream.stand_again(0), "");
    EXPECT_EQ(stream.after(1h), "");
}

TEST(ASeatThatRests, StandsAgainAfterASecond) {
    Stream stream{2};
    stream.rest(1);
    EXPECT_EQ(stream.after(999ms), "");
    EXPECT_EQ(stream.after(1ms), "1 campaigns");
    EXPECT_EQ(stream.after(1ms), "");
    EXPECT_EQ(stream.grant(1, 8), "line granted of 1");
}

TEST(ASeatThatRests, IgnoresWhatWasUnderWayToItsOldSession) {
    Stream stream{1};
    stream.rest(0);
    EXPECT_EQ(stream.grant(0, 8), "");
    EXPECT_EQ(stream.seats.token_at(0), Token{});
    EXPECT_EQ(stream.refuse(0, "unknown"), "");
    stream.extend(0, 100);
    EXPECT_EQ(stream.flush(), "");
}

TEST(ASeatThatRests, HasNoSessionToKeepAlive) {
    Stream stream{2};
    stream.rest(0);
    stream.reads = true;
    EXPECT_EQ(stream.flush(), "1 is alive");
}

TEST(ASeatThatRests, ReturnsWithinASecondOfTheFirstReady) {
    Stream stream{1};
    stream.join_all();
    stream.refuse(0, "limit");
    EXPECT_EQ(stream.stand_again(0), "");
    stream.after(500ms);
    stream.stand_again(0);
    EXPECT_EQ(stream.after(500ms), "0 campaigns");
}

TEST(ASeatThatHangs, KeepsItsSessionAliveAndDoesNotReturnByItself) {
    Stream stream{1};
    stream.hang(0);
    stream.reads = true;
    EXPECT_EQ(stream.after(1h), "0 is alive, line alive");
}

TEST(ASeatThatHangs, TakesNoToken) {
    Stream stream{1};
    stream.hang(0);
    EXPECT_EQ(stream.grant(0, 8), "");
    EXPECT_EQ(stream.seats.token_at(0), Token{});
}

TEST(ASeatThatHangs, RestsForASecondWhenItsProcessIsReady) {
    Stream stream{1};
    stream.hang(0);
    EXPECT_EQ(stream.stand_again(0), "0 resigns");
    EXPECT_EQ(stream.stand_again(0), "");
    EXPECT_EQ(stream.after(999ms), "");
    EXPECT_EQ(stream.after(1ms), "0 campaigns");
}

TEST(AStreamThatLeaves, WithdrawsEachSeatWithoutAToken) {
    Stream stream{4};
    stream.grant(1);
    stream.hang(2);
    stream.rest(3);
    EXPECT_EQ(stream.leave(),
              "0 resigns with 143, 2 resigns with 143, 3 joins with priority 0 without pid, 3 resigns with 143");
}

TEST(AStreamThatLeaves, KeepsAShardUntilItsWorkHasStopped) {
    Stream stream{1};
    stream.grant(0);
    stream.leave();
    stream.extend(0, 100);
    EXPECT_EQ(stream.flush(), "line extended 0 to 100");
    EXPECT_EQ(stream.stop(0), "0 resigns with 143");
}

TEST(AStreamThatLeaves, WithdrawsAlsoASeatThatWasRevokedOrIsBusy) {
    Stream stream{2};
    stream.grant(0);
    stream.grant(1);
    stream.revoke(0);
    stream.leave();
    EXPECT_EQ(stream.stop(0), "0 resigns with 143");
    EXPECT_EQ(stream.stop(1, {.is_busy = true}), "1 resigns with 143");
}

TEST(ASeatThatIsGrantedAnewAfterARevoke, GivesUpTheOldTokenWhenThatWorkHasEnded) {
    Stream stream{1};
    stream.grant(0, 7);
    stream.revoke(0);
    stream.grant(0, 8);
    EXPECT_EQ(stream.stand_again(0), "0 gives up 7");
    EXPECT_EQ(stream.stand_again(0), "");
    EXPECT_EQ(stream.seats.token_at(0), Token{8});
}

TEST(AStreamThatLeaves, ReportsWorkThatWasCutShortAsAnyOtherStreamDoes) {
    Stream stream{3};
    for (Seats::Place place = 0; place < 3; ++place) stream.grant(place);
    const Seats::Outcome cut{.killed_after = 5s, .overrun = protocol::Overrun::interrupted};
    stream.revoke(0);
    EXPECT_EQ(stream.stop(0, cut), "0 gives up 7 interrupted after 5 s");
    EXPECT_EQ(stream.stop(1, cut), "1 resigns interrupted after 5 s");
    stream.leave();
    EXPECT_EQ(stream.stop(2, cut), "2 resigns with 143 interrupted after 5 s");
}

TEST(AStreamThatLeaves, ReportsWorkThatFailsAndDoesNotStandForItAgain) {
    Stream stream{2};
    stream.grant(0);
    stream.grant(1);
    stream.leave();
    EXPECT_EQ(stream.stop(0, {.status = 3}), "0 resigns with 3");
    EXPECT_EQ(stream.stop(1, {.is_stuck = true}), "1 resigns with 1 stuck");
    EXPECT_EQ(stream.after(1h), "");
}

TEST(ASeatThatHasLeft, NeverSaysOrTakesAnythingAgain) {
    Stream stream{1};
    stream.leave();
    stream.reads = true;
    EXPECT_EQ(stream.grant(0), "");
    EXPECT_EQ(stream.stand_again(0), "");
    EXPECT_EQ(stream.after(1h), "line alive");
    EXPECT_EQ(stream.leave(), "");
    EXPECT_EQ(stream.stop_all(), "end");
}

}  // namespace
}  // namespace bellwether::node::seats_test
