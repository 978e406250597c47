// How the processes of a session end, and are ended.
#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <csignal>
#include <stdexcept>

#include <sys/wait.h>
#include <unistd.h>

#include "tests/support/session_registry.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
namespace session = protocol::session;

using protocol::SessionId;
using tests::ASessionRegistry;
using tests::eventually;
using tests::Sleeper;

// A child and its own child, which is orphaned when the former dies.
class Family {
public:
    Family() {
        std::array<int, 2> ends{};
        if (::pipe(ends.data()) != 0) throw std::runtime_error{"no pipe"};
        parent_ = ::fork();
        if (parent_ < 0) throw std::runtime_error{"cannot fork"};
        if (parent_ == 0) {
            const pid_t child = ::fork();
            if (child != 0 && ::write(ends[1], &child, sizeof child) < 0) ::_exit(1);
            for (;;) ::pause();
        }
        if (::read(ends[0], &child_, sizeof child_) != sizeof child_ || child_ < 0)
            throw std::runtime_error{"no child"};
        for (const int end : ends) ::close(end);
    }
    ~Family() {
        ::kill(parent_, SIGKILL);
        ::waitpid(parent_, nullptr, 0);
    }
    Family(const Family&) = delete;
    Family& operator=(const Family&) = delete;

    [[nodiscard]] std::uint32_t parent() const { return static_cast<std::uint32_t>(parent_); }
    [[nodiscard]] std::uint32_t child() const { return static_cast<std::uint32_t>(child_); }

private:
    pid_t parent_{};
    pid_t child_{};
};

TEST_F(ASessionRegistry, AProcessThatDiesIsGone) {
    Sleeper sleeper;
    const SessionId id = join(alice, itself(sleeper));
    sleeper.kill();
    EXPECT_TRUE(is_told<protocol::SessionGone>(id));
}

TEST_F(ASessionRegistry, WhatADeadProcessWorkedThroughIsKilledAndWaitedFor) {
    const Family family;
    const SessionId id = join(alice, {.pid = family.parent(), .uid = ::getuid()});
    say(alice, {}, session::Holds{family.child()});
    EXPECT_TRUE(last_told<session::HeldProcess>(alice).killable);
    events.clear();
    ::kill(static_cast<pid_t>(family.parent()), SIGKILL);
    EXPECT_TRUE(is_told<protocol::SessionLost>(id));
    EXPECT_TRUE(is_told<protocol::SessionGone>(id)) << "nobody but the registry has killed the child";
}

TEST_F(ASessionRegistry, WhoIsOnlyToBeWaitedForIsNotKilled) {
    const Family family;
    const SessionId id = join(alice, {.pid = family.parent(), .uid = ::getuid()});
    say(alice, {}, session::Holds{.pid = family.child(), .kill = false});
    EXPECT_FALSE(last_told<session::HeldProcess>(alice).killable);
    events.clear();
    ::kill(static_cast<pid_t>(family.parent()), SIGKILL);
    EXPECT_TRUE(is_told<protocol::SessionLost>(id));
    registry.perform(protocol::KillHeld{id});
    registry.take_dead();
    EXPECT_TRUE(events.empty()) << "it lives";
    EXPECT_EQ(counter("watched_processes"), 1U);
    ::kill(static_cast<pid_t>(family.child()), SIGKILL);
    EXPECT_TRUE(is_told<protocol::SessionGone>(id));
}

TEST_F(ASessionRegistry, WhatASessionNamedIsKilledWhenItsTimeIsOver) {
    Sleeper sleeper;
    const SessionId ours = join(alice, ourselves());
    say(alice, ourselves(), session::Holds{sleeper.pid()});
    const auto held = last_told<session::HeldProcess>(alice);
    EXPECT_EQ(held.pid, sleeper.pid());
    EXPECT_TRUE(held.killable);
    events.clear();
    registry.perform(protocol::KillHeld{ours});
    EXPECT_TRUE(eventually([&] { return !sleeper.is_running(); }));
    registry.take_dead();
    EXPECT_TRUE(events.empty()) << "its process lives on";
    EXPECT_EQ(counter("watched_processes"), 1U);
}

TEST_F(ASessionRegistry, ADescendantAloneMayBeNamed) {
    Sleeper sleeper;
    for (const std::uint32_t pid : {1U, static_cast<std::uint32_t>(::getpid()), sleeper.pid()}) {
        const Sleeper other;
        const SessionId id = join(alice, itself(other));
        say(alice, itself(other), session::Holds{pid});
        EXPECT_EQ(refusal(alice), "forbidden") << pid;
        EXPECT_TRUE(is_told<protocol::SessionLost>(id));
        registry.perform(protocol::SessionOver{id});
        EXPECT_EQ(counter("watched_processes"), 0U);
    }
    EXPECT_TRUE(sleeper.is_running());
}

TEST_F(ASessionRegistry, ASessionResignsCleanlyAfterItHasNamedAChildThatHasEnded) {
    for (const int leaves_zombie : {0, WNOWAIT}) {
        const pid_t child = ::fork();
        if (child == 0) ::_exit(0);
        siginfo_t end{};
        ASSERT_EQ(::waitid(P_PID, static_cast<id_t>(child), &end, WEXITED | leaves_zombie), 0);
        const SessionId id = join(alice, ourselves());
        say(alice, ourselves(), session::Holds{static_cast<std::uint32_t>(child)});
        EXPECT_FALSE(last_told<session::HeldProcess>(alice).killable);
        EXPECT_EQ(counter("watched_processes"), 1U);
        say(alice, ourselves(), session::Resign{});
        EXPECT_TRUE(is_told<protocol::SessionResign>(id));
        registry.perform(protocol::SessionOver{id});
        (void)::waitpid(child, nullptr, 0);
    }
}

TEST_F(ASessionRegistry, WhatAnEndedChildMayHaveLeftIsWaitedOut) {
    Sleeper parent;
    constexpr std::uint32_t no_process = 1U << 22U;  // Linux gives only lower pids.
    const SessionId id = join(alice, itself(parent));
    say(alice, itself(parent), session::Holds{no_process});
    EXPECT_FALSE(last_told<session::HeldProcess>(alice).killable);
    parent.kill();
    EXPECT_TRUE(is_told<protocol::SessionLost>(id)) << "UNSAFE: the next leader would not wait for the deadline";
}

TEST_F(ASessionRegistry, AChildUnderAnotherUserIsNotTakenForItsOwn) {
    const Sleeper sleeper;
    const PeerProcess somebody{.pid = static_cast<std::uint32_t>(::getpid()), .uid = ::getuid() + 1};
    join(alice, somebody);
    say(alice, somebody, session::Holds{sleeper.pid()});
    EXPECT_EQ(refusal(alice), "forbidden");
}

TEST_F(ASessionRegistry, AFewProcessesMayBeNamed) {
    const Sleeper sleeper;
    join(alice, ourselves());
    for (std::size_t i = 0; i < max_named; ++i) {
        say(alice, ourselves(), session::Holds{sleeper.pid()});
        EXPECT_TRUE(last_told<session::HeldProcess>(alice).killable);
    }
    say(alice, ourselves(), session::Holds{sleeper.pid()});
    EXPECT_EQ(refusal(alice), "limit");
}

TEST_F(ASessionRegistry, WhoCannotBeSeenNamesNobodyThatCanBeKilled) {
    const Sleeper sleeper;
    join(alice, out_of_sight);
    say(alice, out_of_sight, session::Holds{sleeper.pid()});
    const auto held = last_told<session::HeldProcess>(alice);
    EXPECT_EQ(held.pid, sleeper.pid());
    EXPECT_FALSE(held.killable);
}

}  // namespace
}  // namespace bellwether::node
