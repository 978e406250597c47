#include "tools/run/guardian.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <optional>
#include <string>

#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/clock.hpp"
#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;

std::optional<Report> await(Guardian& guardian) {
    pollfd item{.fd = guardian.fd(), .events = POLLIN, .revents = 0};
    (void)::poll(&item, 1, tests::patience_ms);
    return guardian.next_report();
}

// Runs in a process of its own, because it adopts orphans from then on.
void expect_in_a_child(
    const std::function<bool(Guardian&)>& holds, const std::string& script,
    const std::function<void(Program&)>& before = [](Program&) {}) {
    const pid_t child = ::fork();
    if (child == 0) {
        Program program{.words = {"/bin/sh", "-c", script}, .environment = {}};
        before(program);
        Reaper reaper;
        Guardian guardian{program, reaper};
        ::_exit(holds(guardian) ? 0 : 1);
    }
    int status = 0;
    ASSERT_EQ(::waitpid(child, &status, 0), child);
    EXPECT_EQ(status, 0);
}

TEST(AGuardianInRealTime, TellsHowTheCommandEnded) {
    expect_in_a_child(
        [](Guardian& guardian) {
            guardian.order(Order::Kind::prepare);
            const auto ready = await(guardian);
            if (!ready || ready->kind != Report::Kind::ready ||
                ::getpgid(static_cast<pid_t>(ready->value)) != ready->value)
                return false;
            guardian.go({1}, protocol::never);
            const auto ended = await(guardian);
            return ended && ended->kind == Report::Kind::ended && WEXITSTATUS(int(ended->value)) == 7;
        },
        "exit 7");
}

TEST(AGuardianInRealTime, TellsWhenNothingWasLeftToWhoReadsItLate) {
    expect_in_a_child(
        [](Guardian& guardian) {
            guardian.order(Order::Kind::prepare);
            if (!await(guardian)) return false;
            const auto begin = client::now();
            guardian.go({1}, protocol::never);
            pollfd item{.fd = guardian.fd(), .events = POLLIN, .revents = 0};
            (void)::poll(&item, 1, tests::patience_ms);
            const auto heard = client::now();
            (void)::poll(nullptr, 0, 100);
            const auto ended = guardian.next_report();
            return ended && begin < ended->time && ended->time <= heard;
        },
        "exit 0");
}

struct Turns {
    int policy = ::sched_getscheduler(0);
    int nice = ::getpriority(PRIO_PROCESS, 0);
    int timer_slack = ::prctl(PR_GET_TIMERSLACK);
    bool operator==(const Turns&) const = default;
};

// Settings that this user may not change stay as they are, also for the command.
TEST(AGuardianInRealTime, StartsTheCommandWithTheTurnsThatItHadItself) {
    for (const int nice : {1, -5}) {
        expect_in_a_child(
            [](Guardian& guardian) {
                guardian.order(Order::Kind::prepare);
                const auto ready = await(guardian);
                if (!ready) return false;
                guardian.go({1}, protocol::never);
                if (!await(guardian)) return false;
                const auto command = static_cast<pid_t>(ready->value);
                Turns turns{.policy = ::sched_getscheduler(command),
                            .nice = ::getpriority(PRIO_PROCESS, static_cast<id_t>(command))};
                std::ifstream file{"/proc/" + std::to_string(command) + "/timerslack_ns"};
                if (int slack = 0; file >> slack) turns.timer_slack = slack;
                return turns == Turns{};
            },
            "kill -STOP $$",
            [nice](Program&) {
                const sched_param parameters{};
                (void)::sched_setscheduler(0, SCHED_BATCH, &parameters);
                (void)::setpriority(PRIO_PROCESS, 0, ::getpriority(PRIO_PROCESS, 0) + nice);
            });
    }
}

TEST(AGuardianInRealTime, ACgroupOfOneThatHadItsPidIsNotInItsWay) {
    expect_in_a_child(
        [](Guardian& guardian) {
            const Program program{.words = {"/bin/true"}, .environment = {}};
            Reaper reaper;
            const Guardian next{program, reaper};
            const bool has_cgroup = guardian.means().starts_with("cgroup ");
            return next.means().starts_with("cgroup ") == has_cgroup &&
                   (next.means() != guardian.means()) == has_cgroup;
        },
        "exit 0");
}

// A service manager signals all processes of a service, so the command as well.
TEST(AGuardianInRealTime, PassesASignalOnUnlessWhoeverSentItHasSentItToAll) {
    for (const bool sent_to_all : {false, true}) {
        const tests::TemporaryDirectory directory;
        const std::filesystem::path may_end = directory.path() / "may-end";
        expect_in_a_child(
            [&](Guardian& guardian) {
                guardian.order(Order::Kind::prepare);
                if (!await(guardian)) return false;
                guardian.go({1}, protocol::never);
                // The command has set its trap.
                if (const auto report = await(guardian); !report || report->kind != Report::Kind::stopped) return false;
                guardian.order(Order::Kind::resume);
                if (await(guardian).value_or(Report{}).kind != Report::Kind::continued) return false;
                if (sent_to_all) ::kill(guardian.pid(), SIGTERM);
                guardian.order(Order::Kind::pass_on, SIGTERM);
                if (sent_to_all && await(guardian).value_or(Report{}).kind != Report::Kind::in_doubt) return false;
                if (sent_to_all) std::filesystem::create_directory(may_end);
                const auto ended = await(guardian);
                return ended && WEXITSTATUS(int(ended->value)) == (sent_to_all ? 5 : 3);
            },
            "trap 'exit 3' TERM; kill -STOP $$; until [ -e " + may_end.string() +
                " ]; do sleep 0.1; done; sleep 1; exit 5",
            [](Program& program) { program.grace = 1h; });
    }
}

TEST(AGuardianInRealTime, TellsWhetherTheCommandHadLeftOthersBehind) {
    for (const bool leaves : {false, true}) {
        expect_in_a_child(
            [&](Guardian& guardian) {
                guardian.order(Order::Kind::prepare);
                if (!await(guardian)) return false;
                guardian.go({1}, protocol::never);
                const auto ended = await(guardian);
                return ended && ended->kind == Report::Kind::ended && ended->had_left_others == leaves;
            },
            leaves ? "sleep 1000 & exit 0" : "sleep 0; exit 0");
    }
}

void give_an_hour_to_finish(Program& program) { program.time_to_finish = 1h; }

TEST(AGuardianInRealTime, WaitsUntilTheOthersHaveFinishedAndNoLonger) {
    expect_in_a_child(
        [](Guardian& guardian) {
            guardian.order(Order::Kind::prepare);
            if (!await(guardian)) return false;
            const auto begin = client::now();
            guardian.go({1}, protocol::never);
            const auto ended = await(guardian);
            return ended && ended->kind == Report::Kind::ended && WEXITSTATUS(int(ended->value)) == 7 &&
                   !ended->had_left_others && ended->time >= begin + 200ms;
        },
        "sleep 0.1 & (setsid sleep 0.2 &); exit 7", give_an_hour_to_finish);
}

TEST(AGuardianInRealTime, DoesNotWaitForTheOthersOfACommandThatWasKilled) {
    expect_in_a_child(
        [](Guardian& guardian) {
            guardian.order(Order::Kind::prepare);
            if (!await(guardian)) return false;
            guardian.go({1}, protocol::never);
            const auto ended = await(guardian);
            return ended && ended->kind == Report::Kind::ended && ended->had_left_others;
        },
        "sleep 1000 & kill -KILL $$", give_an_hour_to_finish);
}

TEST(AGuardianInRealTime, GivesTheOthersNoTimeBeyondADeadlineOrAnOrder) {
    for (const auto kind : {Order::Kind::go, Order::Kind::stop, Order::Kind::kill}) {
        expect_in_a_child(
            [&](Guardian& guardian) {
                guardian.order(Order::Kind::prepare);
                const auto ready = await(guardian);
                if (!ready) return false;
                const node::Descriptor command{static_cast<int>(::syscall(SYS_pidfd_open, ready->value, 0))};
                guardian.go({1}, kind == Order::Kind::go ? client::now() + 2s : protocol::never);
                pollfd end{.fd = command.get(), .events = POLLIN, .revents = 0};
                if (::poll(&end, 1, tests::patience_ms) != 1) return false;
                if (kind != Order::Kind::go) guardian.order(kind, (client::now() + 100ms).time_since_epoch().count());
                const auto ended = await(guardian);
                const auto wanted = kind == Order::Kind::stop ? Report::Kind::overdue : Report::Kind::expired;
                return ended && ended->kind == wanted && ended->had_left_others;
            },
            "trap '' TERM; sleep 1000 & exit 0", give_an_hour_to_finish);
    }
}

TEST(AGuardianInRealTime, KillsAtTheDeadlineThatItWasToldLast) {
    expect_in_a_child(
        [](Guardian& guardian) {
            guardian.order(Order::Kind::prepare);
            if (!await(guardian)) return false;
            guardian.go({1}, client::now() + 1s);
            const auto due = client::now() + 1500ms;
            guardian.extend(due);
            const auto ended = await(guardian);
            return ended && ended->kind == Report::Kind::expired && client::now() >= due;
        },
        "exec sleep 1000");
}

TEST(AGuardianInRealTime, KillsAtTheDeadlineThatCameWithTheTokenIfNoOtherComes) {
    expect_in_a_child(
        [](Guardian& guardian) {
            guardian.order(Order::Kind::prepare);
            if (!await(guardian)) return false;
            guardian.go({1}, client::now() + 200ms);
            const auto ended = await(guardian);
            return ended && ended->kind == Report::Kind::expired;
        },
        "exec sleep 1000");
}

TEST(AGuardianInRealTime, StopsWithinTheTimeThatItWasGivenWhateverTheLease) {
    expect_in_a_child(
        [](Guardian& guardian) {
            guardian.order(Order::Kind::prepare);
            if (!await(guardian)) return false;
            guardian.go({1}, protocol::never);
            guardian.order(Order::Kind::stop, (client::now() + 200ms).time_since_epoch().count());
            guardian.extend(client::now() + 1h);
            const auto ended = await(guardian);
            return ended.has_value();
        },
        "trap '' TERM; while :; do sleep 1; done");
}

TEST(AGuardianInRealTime, PreparesTheCommandAgainAfterItHasEnded) {
    expect_in_a_child(
        [](Guardian& guardian) {
            for (int round = 0; round < 2; ++round) {
                guardian.order(Order::Kind::prepare);
                if (!await(guardian)) return false;
                guardian.go({1}, protocol::never);
                const auto ended = await(guardian);
                if (!ended || ended->kind != Report::Kind::ended) return false;
            }
            return true;
        },
        "exit 0");
}

TEST(AGuardianInRealTime, TellsOfTheCommandAgainThatStillWaits) {
    expect_in_a_child(
        [](Guardian& guardian) {
            guardian.order(Order::Kind::prepare);
            const auto first = await(guardian);
            guardian.order(Order::Kind::prepare);
            const auto second = await(guardian);
            return first && second && first->value == second->value;
        },
        "exit 0");
}

}  // namespace
}  // namespace bellwether::run
