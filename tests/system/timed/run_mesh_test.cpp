// bellwether run on five hosts: one command at a time, whatever dies or stands still.
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <memory>
#include <regex>
#include <sstream>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "client/clock.hpp"
#include "tests/support/benchmark.hpp"
#include "tests/support/child_process.hpp"
#include "tests/support/places.hpp"
#include "tests/support/real_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
namespace fs = std::filesystem;
using protocol::Duration;
using protocol::Time;

struct Line {
    std::string word;
    Time time;
    std::uint64_t token{};
    pid_t pid{};
    std::string node;
};

std::size_t number_from(const char* variable, std::size_t otherwise) {
    const char* text = std::getenv(variable);
    return text == nullptr ? otherwise : std::stoul(text);
}

double ms(Duration span) { return std::chrono::duration<double, std::milli>{span}.count(); }

// Waits for the end of a process, be it ours or not. Returns when it was last seen alive, as this one may wake up late.
Time await_death(pid_t pid) {
    const node::Descriptor pidfd{static_cast<int>(::syscall(SYS_pidfd_open, pid, 0))};
    pollfd item{.fd = pidfd.get(), .events = POLLIN, .revents = 0};
    Time seen{};
    for (const Time deadline = client::now() + 20s; client::now() < deadline;) {
        const Time before = client::now();
        if (!pidfd || ::poll(&item, 1, 1) > 0) return seen;
        seen = before;
    }
    ADD_FAILURE() << "process " << pid << " does not end";
    return seen;
}

class RunOnFiveHosts : public ::testing::Test {
protected:
    // Daemons, then `run` on each, with what its options are.
    void start(const std::vector<std::string>& options) {
        options_ = options;
        mesh_.start_all();
        (void)mesh_.await_any_leader();
        for (const std::string& name : mesh_.names()) start_run(name);
        leader_ = await_start(0);
    }

    void start_run(const std::string& name) {
        std::vector<std::string> arguments{"run", "--run-dir", mesh_.run_dir(name), "--election", "work"};
        arguments.append_range(options_);
        arguments.insert(arguments.end(), {"--", tests::bin_dir() / "only-one", lock_, log_});
        runs_[name] = std::make_unique<ChildProcess>(
            Launch{.program = bellwether(), .arguments = arguments, .output = errors_of(name)});
    }

    [[nodiscard]] std::vector<Line> lines() const {
        std::vector<Line> found;
        for (const std::string& text : lines_of(content_of(log_))) {
            std::istringstream words{text};
            Line line;
            std::uint64_t ns = 0;
            words >> line.word >> ns >> line.token >> line.pid >> line.node;
            line.time = protocol::at_ns(ns);
            found.push_back(line);
        }
        return found;
    }

    // The newest start with a higher token.
    Line await_start(std::uint64_t above) {
        for (const Time deadline = client::now() + patience; client::now() < deadline;
             std::this_thread::sleep_for(1ms)) {
            auto all = lines();
            std::ranges::reverse(all);
            for (const Line& line : all) {
                if (line.word == "start" && line.token > above) return line;
            }
        }
        throw std::runtime_error("no command starts after token " + std::to_string(above) + '\n' + account());
    }

    // Never two, also in a test that has waited in vain.
    void TearDown() override {
        std::uint64_t last = 0;
        for (const Line& line : lines()) {
            EXPECT_NE(line.word, "taken") << "UNSAFE: " << line.node << " with token " << line.token << '\n'
                                          << account();
            if (line.word != "start") continue;
            EXPECT_GT(line.token, last) << "UNSAFE\n" << account();
            last = line.token;
        }
    }

    // What was said of the time that was left, in ms, by the run of this node; below 0 if it was over.
    [[nodiscard]] std::vector<double> margins_of(const std::string& name) const {
        std::vector<double> found;
        const std::string text = content_of(errors_of(name));
        const std::regex words{R"(the command has stopped ([0-9.]+) ms (before|after))"};
        for (std::sregex_iterator match{text.begin(), text.end(), words}, end; match != end; ++match) {
            const double left = std::stod((*match)[1]);
            found.push_back((*match)[2] == "before" ? left : -left);
        }
        return found;
    }

    [[nodiscard]] fs::path errors_of(const std::string& name) const { return mesh_.directory() / (name + ".run"); }
    [[nodiscard]] std::string account() const {
        std::string text = "--- the end of the log of the commands:\n" + last_lines_of(log_, 12);
        for (const std::string& name : mesh_.names())
            text += "--- run on " + name + ":\n" + last_lines_of(errors_of(name), 6);
        return text;
    }

    RealMesh mesh_{{.lease = long_lease, .preempt = false, .topic = client::Topic::view}};
    fs::path lock_ = mesh_.directory() / "lock";
    fs::path log_ = mesh_.directory() / "commands";
    std::vector<std::string> options_;
    std::map<std::string, std::unique_ptr<ChildProcess>> runs_;
    Line leader_;
};

TEST_F(RunOnFiveHosts, TheNextCommandStartsWithoutWaitingForALease) {
    start({"--restart"});
    std::vector<double> waits;
    const std::size_t rounds = number_from("BELLWETHER_RUN_KILLS", 6);
    for (std::size_t i = 0; i < rounds; ++i) {
        // Everybody stands again.
        std::this_thread::sleep_for(1500ms);
        const bool kill_run = i % 2 == 1;
        const Time killed = client::now();
        ::kill(kill_run ? runs_[leader_.node]->pid() : leader_.pid, SIGKILL);
        const std::string node = leader_.node;
        std::this_thread::sleep_for(100ms);  // To look for it takes time from those who start it.
        leader_ = await_start(leader_.token);
        waits.push_back(ms(leader_.time - killed));
        // Anew: after each command that ends it waits longer before it stands again.
        start_run(node);
    }
    std::ranges::sort(waits);
    std::cout << "from the death to the next start: median " << waits[waits.size() / 2] << " ms, most " << waits.back()
              << " ms of " << waits.size() << '\n';
    EXPECT_LT(waits[waits.size() / 2], is_benchmark() ? 250.0 : ms(long_lease / 2));
}

TEST_F(RunOnFiveHosts, TheCommandIsGoneBeforeItsLeaseIsOverWhenTheDaemonIsKilledOrStopped) {
    start({"--restart"});
    std::vector<double> margins;
    const std::size_t trials = number_from("BELLWETHER_RUN_TRIALS", 4);
    for (std::size_t i = 0; i < trials; ++i) {
        const Line last = leader_;
        const std::size_t known = margins_of(last.node).size();
        const Time begin = client::now();
        if (i % 2 == 0) mesh_.kill(last.node);
        if (i % 2 == 1) mesh_.pause(last.node);
        const Time dead = await_death(last.pid);
        EXPECT_LT(dead - begin, long_lease) << "UNSAFE\n" << account();
        leader_ = await_start(last.token);
        EXPECT_GT(leader_.time, dead) << account();
        for (const Time deadline = client::now() + patience; margins_of(last.node).size() == known;) {
            ASSERT_LT(client::now(), deadline) << account();
            std::this_thread::sleep_for(1ms);
        }
        margins.push_back(margins_of(last.node).back());
        EXPECT_GT(margins.back(), 0.0) << account();
        if (i % 2 == 0) mesh_.start(last.node);
        if (i % 2 == 1) mesh_.resume(last.node);
        mesh_.await_whole();
    }
    std::ranges::sort(margins);
    std::cout << "left before the lease is over: least " << margins.front() << " ms, median "
              << margins[margins.size() / 2] << " ms of " << margins.size() << '\n';
}

}  // namespace
}  // namespace bellwether::tests
