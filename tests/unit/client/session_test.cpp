#include "client/session.hpp"

#include <gtest/gtest.h>

#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>

#include <filesystem>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <system_error>
#include <vector>

#include "client/clock.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/patient_node.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::client {
namespace {

using namespace std::chrono_literals;
namespace session = protocol::session;
using protocol::Token;

constexpr Token first{1001};
constexpr Token second{2001};

std::map<int, std::string> open_descriptors() {
    std::map<int, std::string> found;
    for (const auto& entry : std::filesystem::directory_iterator{"/proc/self/fd"}) {
        const int fd = std::stoi(entry.path().filename().string());
        std::error_code gone;
        const auto what = std::filesystem::read_symlink(entry.path(), gone);
        if (!gone) found.emplace(fd, what.string());
    }
    // Does not count the descriptor that reads the directory.
    std::erase_if(found, [](const auto& each) { return ::fcntl(each.first, F_GETFD) < 0; });
    return found;
}

// Descriptors that were inherited from the program that started the tests.
const std::map<int, std::string> before_any_test = open_descriptors();

class SessionInRealTime : public ::testing::Test {
protected:
    std::unique_ptr<Session> new_session() {
        return std::make_unique<Session>(context_, run_dir_, session::Campaign{.election = election_});
    }

    // Returns the next event of this type, and drops those before it.
    template <class Event>
    std::optional<Event> await() {
        for (const auto deadline = now() + tests::patience; now() < deadline;) {
            const auto event = session_->next(1s);
            if (event && std::holds_alternative<Event>(*event)) return std::get<Event>(*event);
        }
        return std::nullopt;
    }

    void join() {
        session_ = new_session();
        ASSERT_TRUE(await<Joined>());
        ASSERT_TRUE(node_->await<session::Campaign>());
    }

    void lead(Token token, protocol::Duration span) {
        join();
        node_->grant(token, span);
        ASSERT_EQ(await<Granted>()->token, token);
    }

    bellwether::tests::TemporaryDirectory directory_;
    std::filesystem::path run_dir_ = directory_.path() / "alpha";
    protocol::ElectionName election_ = *protocol::ElectionName::parse("backups");
    std::optional<tests::PatientNode> node_{std::in_place, run_dir_};
    zmq::context_t context_;
    std::unique_ptr<Session> session_;
};

TEST_F(SessionInRealTime, TakesTheLongestTimeoutForAWaitWithoutEnd) {
    session_ = new_session();
    for (bool has_joined = false; !has_joined;) {  // On a busy host, the session first says that it waits.
        const auto event = session_->next(std::chrono::milliseconds::max());
        ASSERT_TRUE(event);
        has_joined = std::holds_alternative<Joined>(*event);
    }
    EXPECT_TRUE(node_->await<session::Campaign>(std::chrono::milliseconds::max()));
}

TEST_F(SessionInRealTime, CampaignsWithWhatItWasGiven) {
    const session::Campaign campaign{
        .election = election_, .metadata = {0x81, 0xa1, 'a', 0x01}, .priority = protocol::Priority{7}, .forks = true};
    session_ = std::make_unique<Session>(context_, run_dir_, campaign);
    EXPECT_TRUE(await<Joined>());
    EXPECT_TRUE(node_->await<session::Campaign>() == campaign);
}

TEST_F(SessionInRealTime, MayActFromTheGrantOn) {
    join();
    EXPECT_THROW((void)session_->guard(session_->token()), std::invalid_argument);
    node_->grant(first, 1h);
    const auto granted = await<Granted>();
    ASSERT_TRUE(granted);
    EXPECT_EQ(session_->guard(first).token(), first);
    EXPECT_EQ(session_->token(), first);
    EXPECT_EQ(session_->valid_until(), granted->valid_until);
}

TEST_F(SessionInRealTime, AnExtensionMovesTheDeadline) {
    lead(first, 1h);
    node_->extend(second, 5h);
    node_->extend(first, 2h);
    const auto extended = await<Extended>();
    EXPECT_EQ(extended->token, first);
    EXPECT_EQ(session_->guard(first).valid_until(), extended->valid_until);
}

class LockInRealTime : public SessionInRealTime {
protected:
    // The process gets the lock, and then stands still beyond its deadline.
    void stall_under_lock() {
        const session::Campaign lock{.election = election_, .is_lock = true};
        session_ = std::make_unique<Session>(context_, run_dir_, lock);
        ASSERT_TRUE(await<Joined>());
        node_->grant(first, 2s);
        ASSERT_TRUE(await<Granted>());
        ASSERT_TRUE(tests::eventually([&] { return now() > *session_->valid_until(); }));
    }
};

TEST_F(LockInRealTime, GoesOnAfterAStallIfAnExtensionIsOnItsWay) {
    stall_under_lock();
    auto answer = std::async(std::launch::async, [guard = session_->guard(first)] { return guard.may_act(); });
    node_->extend(first, 1h);
    const auto event = session_->next(0ms);
    EXPECT_TRUE(event && std::holds_alternative<Extended>(*event));
    EXPECT_TRUE(answer.get());
}

TEST_F(LockInRealTime, AllowsNoStepAfterAStallIfTheDaemonHasStalledToo) {
    stall_under_lock();
    EXPECT_FALSE(session_->guard(first).may_act());
    const auto event = session_->next(0ms);  // A program on one thread takes its next step unless it gets this.
    EXPECT_TRUE(event && std::holds_alternative<Lost>(*event));
    EXPECT_FALSE(session_->guard(first).may_act());
}

TEST_F(LockInRealTime, DoesNotWaitForAnExtensionAfterNeverWait) {
    stall_under_lock();
    session_->never_wait();
    EXPECT_FALSE(session_->next(0ms));
    EXPECT_EQ(await<Lost>(), Lost{first});
}

TEST_F(LockInRealTime, SaysWhetherTheDaemonHasAcceptedItsRelease) {
    for (const bool has_daemon : {true, false}) {
        session_ =
            std::make_unique<Session>(context_, run_dir_, session::Campaign{.election = election_, .is_lock = true});
        ASSERT_TRUE(await<Joined>());
        node_->grant(first, 1h);
        ASSERT_TRUE(await<Granted>());
        if (!has_daemon) node_.reset();
        EXPECT_EQ(session_->resign(), has_daemon);
    }
}

TEST_F(SessionInRealTime, AnEndThatCrossesARefusalIsNotAccepted) {
    lead(first, 1h);
    node_->refuse("silent");
    EXPECT_FALSE(session_->ended(0));
}

TEST_F(SessionInRealTime, GivesUpATokenWhoseGuardHasSaidNoThoughAnExtensionWaits) {
    lead(first, 2s);
    const Guard guard = session_->guard(first);
    node_->extend(first, 1h);
    ASSERT_TRUE(tests::eventually([&] { return !guard.may_act(); }));
    const auto event = session_->next(0ms);
    EXPECT_TRUE(event && std::holds_alternative<Lost>(*event));
    EXPECT_EQ(node_->await<session::Revoked>()->token, first);

    node_->grant(second, 1h);
    ASSERT_TRUE(await<Granted>());
    EXPECT_FALSE(guard.may_act());
    EXPECT_TRUE(session_->guard(second).may_act());
}

TEST_F(SessionInRealTime, IsLostAtTheDeadlineByItself) {
    lead(first, 2s);
    const auto until = *session_->valid_until();
    EXPECT_EQ(await<Lost>(), Lost{first});
    EXPECT_GE(now(), until);
    EXPECT_FALSE(session_->guard(first).may_act());
    EXPECT_EQ(node_->await<session::Revoked>()->token, first);

    node_->grant(second, 1h);
    EXPECT_EQ(await<Granted>()->token, second);
}

TEST_F(SessionInRealTime, StopsWhenAskedAndSaysSo) {
    lead(first, 1h);
    node_->revoke(first, protocol::Reason::drain, 1h);
    const auto revoke = await<Revoke>();
    ASSERT_TRUE(revoke);
    EXPECT_EQ(revoke->reason, protocol::Reason::drain);
    EXPECT_FALSE(session_->guard(first).may_act());
    EXPECT_EQ(session_->token(), first);  // The process may finish what it has begun.

    session_->revoked();
    EXPECT_EQ(node_->await<session::Revoked>()->token, first);
    EXPECT_EQ(session_->token(), Token{});
    EXPECT_FALSE(session_->is_over());
}

TEST_F(SessionInRealTime, WhoIsAskedToStopIsExtendedMeanwhileAndMayBeginNothing) {
    lead(first, 1h);
    node_->revoke(first, protocol::Reason::drain, 1h);
    node_->extend(first, 2h);
    const auto extended = await<Extended>();
    EXPECT_EQ(session_->valid_until(), extended->valid_until);
    EXPECT_FALSE(session_->guard(first).may_act());
}

TEST_F(SessionInRealTime, OnlyANewGuardServesATokenThatIsGrantedAgain) {
    lead(first, 1h);
    const Guard old = session_->guard(first);
    node_->revoke(first, protocol::Reason::drain, 1h);
    ASSERT_TRUE(await<Revoke>());
    node_->grant(first, 1h);
    EXPECT_EQ(await<Granted>()->token, first);
    EXPECT_EQ(session_->guard(first).token(), first);
    EXPECT_FALSE(old.may_act());
}

TEST_F(SessionInRealTime, ATokenThatIsNotHeldIsGivenBackAtOnce) {
    lead(second, 1h);
    node_->revoke(first, protocol::Reason::drain, 1h);
    node_->extend(second, 1h);
    ASSERT_TRUE(await<Extended>());
    EXPECT_EQ(node_->await<session::Revoked>()->token, first);
    EXPECT_EQ(session_->guard(second).token(), second);
}

TEST_F(SessionInRealTime, AGrantWhoseTimeIsOverBeginsNothing) {
    join();
    node_->grant(first, -1ms);
    node_->grant(second, 1h);
    EXPECT_EQ(await<Granted>()->token, second);
    EXPECT_EQ(node_->await<session::Revoked>()->token, first);
}

TEST_F(SessionInRealTime, TwoGrantsInARowWhoseTimeIsOverLeaveTheElectionToOthers) {
    join();
    node_->grant(first, 0s);
    node_->grant(second, 0s);
    EXPECT_NE(await<Waiting>()->text.find("or this host is too slow for the lease"), std::string::npos);
    EXPECT_EQ(node_->await<session::Revoked>()->token, first);
    EXPECT_TRUE(node_->await<session::Resign>());

    // The same reason is not reported again. The attempts become rarer, even though each of them joins.
    std::vector<protocol::Time> tries;
    for (std::uint64_t token = 3001; tries.size() < 4; token += 1000) {
        const auto event = session_->next(tests::patience);
        ASSERT_TRUE(event && std::holds_alternative<Joined>(*event));
        tries.push_back(now());
        node_->grant({token}, 0s);
    }
    EXPECT_GE(tries[3] - tries[2], 400ms);

    ASSERT_TRUE(await<Joined>());
    node_->grant({9001}, 1h);
    EXPECT_EQ(await<Granted>()->token, Token{9001});
}

TEST_F(SessionInRealTime, ADeadlineOnAnotherClockEndsIt) {
    join();
    node_->say(Granted{.token = first, .valid_until = now() + 2h, .clock = now() + 1h});
    EXPECT_EQ(await<Refused>()->reason, "clock");
    EXPECT_TRUE(session_->is_over());
    EXPECT_FALSE(session_->guard(first).may_act());
    EXPECT_TRUE(node_->await<session::Resign>());
}

TEST_F(SessionInRealTime, SaysThatItIsAlive) {
    join();
    EXPECT_FALSE(session_->next(2s));
    EXPECT_TRUE(node_->await<session::Alive>());
}

TEST_F(SessionInRealTime, NamesTheProcessesItWorksThrough) {
    session_ = new_session();
    EXPECT_FALSE(session_->hold(7));
    ASSERT_TRUE(await<Joined>());
    EXPECT_TRUE(session_->hold(7));
    EXPECT_EQ(await<HeldProcess>(), (HeldProcess{.pid = 7, .killable = true}));
}

TEST_F(SessionInRealTime, ResignsWhenItGoes) {
    lead(first, 1h);
    const Guard guard = session_->guard(first);
    session_.reset();
    EXPECT_FALSE(guard.may_act());
    EXPECT_TRUE(node_->await<session::Resign>());
}

TEST_F(SessionInRealTime, TellsNothingAnyMoreOnceItHasResigned) {
    lead(first, 1h);
    session_->resign();
    EXPECT_TRUE(session_->is_over());
    EXPECT_TRUE(node_->await<session::Resign>());
    EXPECT_FALSE(session_->next(10ms));
}

TEST_F(SessionInRealTime, ARefusalThatWaitingDoesNotCureEndsIt) {
    node_->turn_away("node_stands");
    session_ = new_session();
    EXPECT_EQ(await<Refused>()->reason, "node_stands");
    EXPECT_TRUE(session_->is_over());
}

TEST_F(SessionInRealTime, TriesAgainAfterARefusalThatWaitingCures) {
    node_->turn_away("limit");
    session_ = new_session();
    auto waiting = await<Waiting>();
    while (waiting && waiting->text == "the daemon does not answer") waiting = await<Waiting>();  // On a busy host.
    ASSERT_TRUE(waiting);
    EXPECT_EQ(waiting->text, "turned away");
    node_->turn_away("");
    EXPECT_TRUE(await<Joined>());
}

TEST_F(SessionInRealTime, AForgottenSessionStopsAtOnceAndStandsAgain) {
    lead(first, 1h);
    node_->refuse("unknown");
    EXPECT_EQ(await<Lost>(), Lost{first});
    EXPECT_FALSE(session_->guard(first).may_act());
    EXPECT_TRUE(await<Joined>());
}

TEST_F(SessionInRealTime, WaitsForADaemonThatIsNotThere) {
    node_.reset();
    std::filesystem::remove_all(run_dir_);
    session_ = new_session();
    EXPECT_NE(await<Waiting>()->text.find("no daemon at"), std::string::npos);
    node_.emplace(run_dir_);
    EXPECT_TRUE(await<Joined>());
}

TEST_F(SessionInRealTime, WaitsWhileThereIsNoRoomForAnotherSocket) {
    zmq::context_t small{1, 1};
    std::optional<zmq::socket_t> occupant{std::in_place, small, zmq::socket_type::dealer};
    session_ = std::make_unique<Session>(small, run_dir_, session::Campaign{.election = election_});
    EXPECT_NE(await<Waiting>()->text.find("cannot connect to the daemon: "), std::string::npos);
    occupant.reset();
    EXPECT_TRUE(await<Joined>());
    session_.reset();
}

TEST_F(SessionInRealTime, KeepsItsTokenUntilTheDeadlineWhileTheDaemonRestarts) {
    lead(first, 1h);
    node_.reset();
    EXPECT_TRUE(await<Waiting>());
    EXPECT_TRUE(session_->guard(first).may_act());
    node_.emplace(run_dir_, protocol::Incarnation{2});
    EXPECT_TRUE(await<Joined>());
    EXPECT_EQ(session_->guard(first).token(), first);
    node_->grant(second, 1h);
    EXPECT_EQ(await<Granted>()->token, second);
}

TEST_F(SessionInRealTime, PassesOnWhoLeads) {
    join();
    protocol::Announcement announcement;
    announcement.election = election_;
    announcement.leader = "bravo";
    node_->announce(announcement);
    EXPECT_EQ(await<protocol::Announcement>()->leader, "bravo");
}

TEST_F(SessionInRealTime, OneDescriptorIsAllThatAnEventLoopNeeds) {
    session_ = new_session();
    const auto await_by_fd = [&](const std::function<bool(const SessionEvent&)>& wanted) {
        for (const auto deadline = now() + tests::patience; now() < deadline;) {
            while (const auto event = session_->next(0ms)) {
                if (wanted(*event)) return true;
            }
            pollfd item{.fd = session_->fd(), .events = POLLIN, .revents = 0};
            if (::poll(&item, 1, tests::patience_ms) == 0) return false;
        }
        return false;
    };
    const auto is = []<class Event>(std::in_place_type_t<Event>) {
        return [](const SessionEvent& event) { return std::holds_alternative<Event>(event); };
    };
    EXPECT_TRUE(await_by_fd(is(std::in_place_type<Joined>)));
    node_->grant(first, 2s);
    EXPECT_TRUE(await_by_fd(is(std::in_place_type<Granted>)));
    // The descriptor became readable only because time has passed.
    EXPECT_TRUE(await_by_fd(is(std::in_place_type<Lost>)));
    node_.reset();
    EXPECT_TRUE(await_by_fd(is(std::in_place_type<Waiting>)));
    node_.emplace(run_dir_, protocol::Incarnation{2});
    EXPECT_TRUE(await_by_fd(is(std::in_place_type<Joined>)));
}

TEST_F(SessionInRealTime, SendingHidesNoMessageFromAnEventLoop) {
    join();
    while (session_->next(0ms)) {
    }
    node_->grant(first, 1h);
    pollfd item{.fd = session_->fd(), .events = POLLIN, .revents = 0};
    ASSERT_EQ(::poll(&item, 1, tests::patience_ms), 1);
    (void)::poll(nullptr, 0, 10);  // A send takes ZeroMQ's signal only if the last look is a millisecond old.
    session_->started();
    EXPECT_EQ(::poll(&item, 1, 200), 1);  // Sooner than the next `alive` is due, which would wake it, too.
}

TEST_F(SessionInRealTime, LeavesNoDescriptorBehindIfItGetsOnlyOne) {
    const auto fails_cleanly = [this] {
        const int next = ::dup(STDERR_FILENO);
        ::close(next);
        const rlimit one_more{.rlim_cur = static_cast<rlim_t>(next) + 1, .rlim_max = static_cast<rlim_t>(next) + 1};
        ::setrlimit(RLIMIT_NOFILE, &one_more);
        try {
            (void)new_session();
        } catch (const std::system_error&) {
            return ::dup(STDERR_FILENO) == next;
        }
        return false;
    };
    EXPECT_EXIT(::_exit(fails_cleanly() ? 0 : 1), ::testing::ExitedWithCode(0), "");
}

// An executed command must not keep these descriptors open.
TEST_F(SessionInRealTime, NoDescriptorOfItSurvivesExec) {
    lead(first, 1h);
    for (const auto& [fd, what] : open_descriptors()) {
        const bool inherited = before_any_test.contains(fd);
        EXPECT_TRUE(inherited || (::fcntl(fd, F_GETFD) & FD_CLOEXEC) != 0) << fd << " is " << what;
    }
}

}  // namespace
}  // namespace bellwether::client
