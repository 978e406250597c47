#include "tools/run/supervisor.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <csignal>
#include <functional>
#include <string>
#include <thread>

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/clock.hpp"
#include "tests/support/patient_node.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;
namespace session = protocol::session;

// Runs in a process of its own, because a guardian must be created while there is only one thread. `node` runs in
// another thread and decides what happens.
bool holds_of_attempt(const std::string& script, const std::function<void(tests::PatientNode&)>& node_life,
                      const std::function<bool(const Outcome&, const Signals&)>& holds) {
    const bellwether::tests::TemporaryDirectory directory;
    const pid_t child = ::fork();
    if (child == 0) {
        const Program program{.words = {"/bin/sh", "-c", script}, .environment = {{"RUN", std::to_string(::getpid())}}};
        const Signals signals;
        Unit unit;
        Supervisor supervisor{{{program, {.run_dir = directory.path(), .name = {}}}}, std::nullopt, unit, signals};
        tests::PatientNode node{directory.path()};
        std::thread life{[&] { node_life(node); }};
        const Outcome outcome = supervisor.run();
        life.join();
        ::_exit(holds(outcome, signals) ? 0 : 1);
    }
    int status = 0;
    while (::waitpid(child, &status, WUNTRACED) == child && WIFSTOPPED(status)) {
        // Everything that the process finds when it continues happens while it is stopped.
        (void)::poll(nullptr, 0, 300);
        ::kill(child, SIGCONT);
    }
    return status == 0;
}

// The session names two processes, the guardian and the command.
void await_both(tests::PatientNode& node) {
    for (int i = 0; i < 2; ++i) (void)node.await<session::Holds>();
}

void grant_at_once(tests::PatientNode& node) {
    await_both(node);
    node.grant({1001}, 1h);
}

TEST(AnAttemptInRealTime, TellsHowLongTheCommandRanAndNotHowLongItWaited) {
    const auto begin = client::now();
    EXPECT_TRUE(holds_of_attempt(
        "exit 7",
        [](tests::PatientNode& node) {
            await_both(node);
            // Its first sign of life comes when it has stood for a second.
            (void)node.await<session::Alive>();
            node.grant({1001}, 1h);
        },
        [&](const Outcome& outcome, const Signals&) {
            const auto span = client::now() - begin;
            return outcome.kind == Outcome::Kind::ended && outcome.ran > 0s && outcome.ran < span - 900ms;
        }));
}

TEST(AnAttemptInRealTime, LosesNoSignalThatComesAsTheCommandEnds) {
    EXPECT_TRUE(holds_of_attempt(
        // When it continues, both events are waiting, and it handles the end of the command first.
        "kill -STOP $RUN; kill -TERM $RUN; exit 0", grant_at_once, [](const Outcome& outcome, const Signals& signals) {
            return outcome.was_told_to_end || signals.next() == SIGTERM;
        }));
}

}  // namespace
}  // namespace bellwether::run
