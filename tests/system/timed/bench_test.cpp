// bellwether bench: measures what it should, and leaves nothing behind.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "tests/support/child_process.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/places.hpp"
#include "tests/support/real_mesh.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::tests {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class BenchInRealTime : public ::testing::Test {
protected:
    [[nodiscard]] Launch bench(std::vector<std::string> words) const {
        words.insert(words.begin(), "bench");
        return {.program = bellwether(),
                .arguments = std::move(words),
                .environment = {"TMPDIR=" + directory_.path().string()},
                .output = output_.path() / "output"};
    }

    // The command lines of processes that use the directory.
    [[nodiscard]] std::vector<std::string> processes() const {
        std::vector<std::string> found;
        for (const auto& entry : fs::directory_iterator{"/proc"}) {
            const std::string line = content_of(entry.path() / "cmdline");
            if (line.contains(directory_.path().string())) found.push_back(line);
        }
        return found;
    }

    void expect_nothing_left() const {
        EXPECT_TRUE(fs::is_empty(directory_.path()));
        // The command of `run` is ended by its guardian a moment later.
        EXPECT_TRUE(eventually([&] { return processes().empty(); }, patience)) << processes().front();
    }

    [[nodiscard]] static std::vector<pid_t> children_of(pid_t parent) {
        const std::string id = std::to_string(parent);
        std::ifstream list{"/proc/" + id + "/task/" + id + "/children"};
        return {std::istream_iterator<pid_t>{list}, {}};
    }

private:
    TemporaryDirectory directory_;
    TemporaryDirectory output_;
};

TEST_F(BenchInRealTime, MeasuresEverythingOnce) {
    const Launch launch = bench({"--nodes", "3", "--observers", "1", "--rounds", "1", "--for", "1s", "--json"});
    ChildProcess process{launch};
    ASSERT_EQ(process.await_end(120s), 0) << content_of(launch.output);
    const auto said = nlohmann::json::parse(content_of(launch.output));
    std::vector<std::string> names;
    for (const auto& figure : said.at("figures")) {
        const std::string name = names.emplace_back(figure.at("name"));
        // A round counts, or it is said why not.
        EXPECT_GE(figure.at("values").size() + figure.at("left_out").size(), name.ends_with("_gap") ? 0U : 1U) << name;
        for (const double value : figure.at("values")) EXPECT_GE(value, 0) << name;
    }
    EXPECT_THAT(names,
                ::testing::ElementsAre("crash", "stop", "stop_gap", "session", "transfer", "transfer_gap", "idle_voter",
                                       "memory_voter", "idle_observer", "memory_observer", "steady", "lease"));
    expect_nothing_left();
}

TEST_F(BenchInRealTime, MeasuresAMeshWhoseBestNodeTakesOverAgainAndAgain) {
    const RealMesh mesh{{.priorities = {30, 20, 10}, .lease = std::chrono::milliseconds{300}}};  // For its file.
    const Launch launch = bench({mesh.config(), "--only", "crash", "--rounds", "4", "--json"});
    ChildProcess process{launch};
    ASSERT_EQ(process.await_end(120s), 0) << content_of(launch.output);
    const auto crash = nlohmann::json::parse(content_of(launch.output)).at("figures").at(0);
    EXPECT_GE(crash.at("values").size() + crash.at("left_out").size(), 1U);
    // The others wait for the lease, less the time since the last heartbeat.
    for (const double value : crash.at("values")) EXPECT_GE(value, 200);
    expect_nothing_left();
}

TEST_F(BenchInRealTime, EndsAllThatItStartedAtCtrlC) {
    ChildProcess process{bench({"--only", "session", "--rounds", "1000"})};
    // Five daemons, five times `run`, its guardian and more.
    ASSERT_TRUE(eventually([&] { return processes().size() >= 10; }, patience));
    process.send(SIGINT);
    EXPECT_EQ(process.await_end(), 130);
    expect_nothing_left();
}

TEST_F(BenchInRealTime, SaysWhatIsWrongWithACall) {
    const auto complaint = [&](std::vector<std::string> words) {
        const Finished finished = run(bench(std::move(words)));
        EXPECT_EQ(finished.status, 2);
        return finished.errors;
    };
    const std::string config = tests::source_dir() / "configs/five-nodes.toml";
    EXPECT_THAT(complaint({"--only", "crush"}), HasSubstr("crush"));
    EXPECT_THAT(complaint({"--nodes", "2"}), HasSubstr("--nodes"));
    EXPECT_THAT(complaint({"--lease", "100ms", "--heartbeat", "50ms"}), HasSubstr("at least 4 heartbeats"));
    EXPECT_THAT(complaint({"--daemon", "/nowhere"}), HasSubstr("/nowhere"));
    EXPECT_THAT(complaint({config, "--lease", "25ms"}), HasSubstr("--config excludes --lease"));
    EXPECT_THAT(complaint({config, "--only", "lease"}), HasSubstr("leave out CONFIG"));
    EXPECT_THAT(complaint({"--for", "0s"}), HasSubstr("write 1s or more"));
    EXPECT_THAT(complaint({"--only", "crash,idle", "/no/such.toml"}), HasSubstr("/no/such.toml: cannot be opened"));
    EXPECT_THAT(processes(), IsEmpty());
}

// The file is refused before a daemon starts.
TEST_F(BenchInRealTime, RunsNoSecondDaemonOfARealMesh) {
    const TemporaryDirectory directory;
    const fs::path config = directory.path() / "mesh.toml";
    const auto node = [](const std::string& name, const std::string& id, const std::string& host) {
        return "[[node]]\nname = \"" + name + "\"\nid = " + id + "\nheartbeat = \"tcp://" + host +
               ":7101\"\nvote = \"tcp://" + host + ":7102\"\n";
    };
    const std::string head = "cluster = \"demo\"\n[security]\nallow_plaintext = true\n";
    std::ofstream{config} << head << node("a", "1", "192.0.2.1");
    Finished refused = run(bench({config}));
    EXPECT_EQ(refused.status, 2);
    EXPECT_THAT(refused.errors, HasSubstr("a is at tcp://192.0.2.1:7101"));
    std::ofstream{config} << head << node("a", "1", "127.0.0.1") << node("b", "2", "192.0.2.2")
                          << "role = \"observer\"\n";
    refused = run(bench({config}));
    EXPECT_EQ(refused.status, 2);
    EXPECT_THAT(refused.errors, HasSubstr("b is at tcp://192.0.2.2:7101"));
}

TEST_F(BenchInRealTime, SaysWhatItCannotMeasureWhereOnlyProcessesLead) {
    const TemporaryDirectory directory;
    const fs::path config = directory.path() / "mesh.toml";
    std::ofstream{config} << "cluster = \"demo\"\n[election]\ncandidate = \"session\"\n[[node]]\nname = \"a\"\nid = 1\n"
                             "heartbeat = \"tcp://127.0.0.1:7101\"\nvote = \"tcp://127.0.0.1:7102\"\n";
    const Finished refused = run(bench({"--only", "idle", config}));
    EXPECT_EQ(refused.status, 2);
    EXPECT_THAT(refused.errors, HasSubstr("no node leads by itself"));
}

TEST_F(BenchInRealTime, SaysThatItsFilesHaveNoPlace) {
    const TemporaryDirectory directory;
    const auto complaint = [&](const std::string& place) {
        Launch launch = bench({"--only", "idle", "--nodes", "3"});
        launch.environment = {"TMPDIR=" + place};
        const Finished finished = run(launch);
        EXPECT_EQ(finished.status, 1);
        EXPECT_THAT(finished.errors, HasSubstr("with TMPDIR"));
        return finished.errors;
    };
    EXPECT_THAT(complaint("/no/such"), HasSubstr("cannot make a directory in /no/such: No such file"));
    const fs::path deep = directory.path() / std::string(60, 'x');
    fs::create_directory(deep);
    EXPECT_THAT(complaint(deep), HasSubstr("is too long for a socket"));
    EXPECT_TRUE(fs::is_empty(deep));
}

// Only its load costs the bench so much processor time, and by then it has seen the leader.
TEST_F(BenchInRealTime, DoesNotCallAMeshQuietThatHasLostItsLeaderForGood) {
    const Launch launch = bench({"--only", "steady", "--nodes", "3", "--for", "8s"});
    ChildProcess process{launch};
    const auto processor_time = [&] {
        clockid_t clock{};
        timespec time{};
        (void)::clock_getcpuclockid(process.pid(), &clock);
        (void)::clock_gettime(clock, &time);
        return std::chrono::seconds{time.tv_sec} + std::chrono::nanoseconds{time.tv_nsec};
    };
    ASSERT_TRUE(eventually([&] { return processor_time() > 400ms; }, patience));
    const std::vector<pid_t> daemons = children_of(process.pid());
    ASSERT_EQ(daemons.size(), 3U);
    for (const pid_t daemon : daemons) ::kill(daemon, SIGKILL);
    EXPECT_EQ(process.await_end(), 1);
    EXPECT_THAT(content_of(launch.output), HasSubstr("has ended"));
    expect_nothing_left();
}

}  // namespace
}  // namespace bellwether::tests
