// Things go wrong on real hosts, and `bellwether why` says first what it was.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "client/clock.hpp"
#include "tests/support/lan.hpp"
#include "tests/support/real_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

const MeshPlan three_nodes{.priorities = {30, 20, 10}, .preempt = false};

class WhyTheLeaderChanged : public ::testing::Test {
protected:
    void start(const MeshPlan& plan = three_nodes) {
        prepare(nullptr, plan);
        start_rest();
    }
    void prepare(const Lan* lan = nullptr, MeshPlan plan = three_nodes) {
        plan.lan = lan;
        mesh_ = std::make_unique<RealMesh>(std::move(plan));
    }
    void start_rest() { (void)mesh_->start_all_behind("alpha"); }

    // What `why` says first, as soon as that contains these words: the word of a host may still be on its way.
    [[nodiscard]] std::string why(const std::string& words, std::vector<std::string> arguments = {},
                                  const std::string& node = "bravo") const {
        arguments.insert(arguments.begin(), "why");
        const protocol::Time deadline = client::now() + patience;
        for (;;) {
            const std::string said = mesh_->order(node, arguments).output;
            std::string sentence = said.substr(0, said.find('\n'));
            if (sentence.find(words) != std::string::npos) return sentence;
            if (client::now() > deadline) throw MissedTimeLimit("`why` still says: " + said);
            std::this_thread::sleep_for(20ms);
        }
    }

    // How the sentence about the next leader begins. On a busy host it need not be the best-ranked one.
    [[nodiscard]] std::string successor_of_alpha() const {
        const std::string leader = mesh_->await_any_leader().leader;
        return leader == "alpha" ? "alpha leads again after " : leader + " took over from alpha after ";
    }

    std::unique_ptr<RealMesh> mesh_;
};

TEST_F(WhyTheLeaderChanged, ItsDaemonWasKilled) {
    start();
    mesh_->kill("alpha");
    const std::string next = mesh_->await_any_leader().leader;
    const std::string seen = why("ended");
    EXPECT_THAT(seen, StartsWith(next + " took over from alpha after "));
    EXPECT_THAT(seen, HasSubstr("s without a leader: the daemon of alpha ended without handing over"));
    mesh_->start("alpha");
    const std::string known = "the daemon of alpha was killed or crashed, while its host ran on";
    EXPECT_THAT(why(known), HasSubstr(known));
    EXPECT_THAT(why(known, {}, "charlie"), HasSubstr(known));
    // Once known, it needs no alpha any more.
    mesh_->kill("alpha");
    EXPECT_THAT(mesh_->order("charlie", {"why"}).output, HasSubstr(known));
    EXPECT_THAT(content_of(mesh_->log("charlie")),
                HasSubstr(" warn more is known now: " + next + " took over from alpha"));
}

TEST_F(WhyTheLeaderChanged, ItWasToldToStop) {
    start();
    EXPECT_EQ(mesh_->terminate("alpha"), 0);
    const std::string next = mesh_->await_any_leader().leader;
    EXPECT_THAT(why("told to stop"), HasSubstr("the daemon of alpha was told to stop"));
    EXPECT_THAT(content_of(mesh_->log("charlie")), HasSubstr(" info " + next + " took over from alpha"));
}

TEST_F(WhyTheLeaderChanged, PeopleWantedItSo) {
    start();
    (void)why("alpha");
    const std::size_t lines_before = lines_of(mesh_->order("bravo", {"history"}).output).size();
    EXPECT_EQ(mesh_->order("alpha", {"transfer", "charlie"}).status, 0);
    (void)mesh_->await_leader("charlie");
    EXPECT_THAT(why("charlie took over"), HasSubstr("a person or a script asked for this transfer"));
    EXPECT_EQ(mesh_->order("charlie", {"stepdown"}).status, 0);
    (void)mesh_->await_leader("alpha");
    EXPECT_THAT(why("alpha took over"), HasSubstr("a person or a script asked charlie to step down"));
    EXPECT_EQ(mesh_->order("alpha", {"drain"}).status, 0);
    (void)mesh_->await_leader("bravo");
    EXPECT_THAT(why("bravo took over"), HasSubstr("alpha was drained"));

    const Finished history = mesh_->order("bravo", {"history"});
    EXPECT_THAT(history.output, HasSubstr("charlie  alpha "));
    EXPECT_EQ(lines_of(history.output).size(), lines_before + 3) << history.output;
}

TEST_F(WhyTheLeaderChanged, ABetterOneCameBack) {
    MeshPlan plan = three_nodes;
    plan.preempt = true;
    start(plan);
    mesh_->kill("alpha");
    (void)mesh_->await_leader("bravo");
    mesh_->start("alpha");
    (void)mesh_->await_leader("alpha");
    EXPECT_THAT(why("priority"), HasSubstr("alpha has the higher priority"));
}

TEST_F(WhyTheLeaderChanged, ASignalHadStoppedIt) {
    start();
    mesh_->pause("alpha");
    (void)mesh_->await_any_leader();
    EXPECT_THAT(why("silent"), HasSubstr("alpha fell silent, and can say more when it is back"));
    mesh_->resume("alpha");
    EXPECT_THAT(why("signal"), HasSubstr("a signal had stopped the daemon of alpha for "));
}

// Takes processor 0 from all usual processes for a while.
class BusyProcessor {
public:
    explicit BusyProcessor(std::chrono::milliseconds span) : thread_{[this, span] { worked_ = spin(span); }} {}
    [[nodiscard]] bool worked() {
        thread_.join();
        return worked_;
    }

private:
    static bool spin(std::chrono::milliseconds span) {
        cpu_set_t first;
        CPU_ZERO(&first);
        CPU_SET(0, &first);
        const sched_param urgent{.sched_priority = 10};
        if (::sched_setaffinity(0, sizeof first, &first) != 0) return false;
        if (::sched_setscheduler(0, SCHED_FIFO, &urgent) != 0) return false;
        const protocol::Time end = client::now() + span;
        while (client::now() < end) {
        }
        return true;
    }

    bool worked_ = false;
    std::thread thread_;
};

TEST_F(WhyTheLeaderChanged, ItsDaemonGotNoProcessor) {
    if (std::thread::hardware_concurrency() < 2) GTEST_SKIP() << "needs a processor for the other nodes";
    MeshPlan plan = three_nodes;
    plan.lease = short_lease;  // The kernel lets an urgent process keep a processor for less than a second.
    prepare(nullptr, plan);
    Launch launch = mesh_->launch_of("alpha");
    launch.arguments.insert(launch.arguments.begin(), {"-c", "0", launch.program});
    launch.program = "/usr/bin/taskset";
    mesh_->start("alpha", launch);
    start_rest();
    if (!BusyProcessor{700ms}.worked()) GTEST_SKIP() << "no process may be urgent here";
    EXPECT_THAT(why("processor"), HasSubstr("the daemon of alpha got no processor for "));
}

TEST_F(WhyTheLeaderChanged, ItsCableWasPulled) {
    if (!Lan::can_be_made()) GTEST_SKIP() << "needs root and iproute2, to make a network";
    const Lan lan{3};
    prepare(&lan);
    start_rest();
    mesh_->unplug("alpha");
    EXPECT_THAT(why(" took over from alpha after "), HasSubstr("alpha fell silent"));
    EXPECT_THAT(why("majority", {}, "alpha"),
                HasSubstr(": alpha lost its majority: bravo fell silent; charlie fell silent"));
    mesh_->plug_in("alpha");
    EXPECT_THAT(why("cut off"), HasSubstr("alpha was cut off from bravo and charlie, and all of them ran on"));
    mesh_.reset();
}

// As on a host that has booted a moment ago: its clock began anew, and the boot has another id.
Launch just_booted(Launch launch, const fs::path& boot_id) {
    std::ofstream{boot_id} << "00000000-0000-4000-8000-000000000000\n";
    const auto seconds_up = std::chrono::floor<std::chrono::seconds>(client::now().time_since_epoch()).count();
    launch.arguments.insert(
        launch.arguments.begin(),
        {"--mount", "--time", "--boottime=-" + std::to_string(seconds_up), "--fork", "--kill-child", "/bin/sh", "-c",
         "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"", boot_id, launch.program});
    launch.program = "/usr/bin/unshare";
    return launch;
}

TEST_F(WhyTheLeaderChanged, ItsHostLostPower) {
    if (!Lan::can_be_made()) GTEST_SKIP() << "needs root and iproute2, to make a network";
    const Lan lan{3};
    prepare(&lan);
    start_rest();
    std::this_thread::sleep_for(1s);  // The new boot, which is up to a second old, must be younger than the daemon.
    mesh_->unplug("alpha");
    mesh_->kill("alpha");
    EXPECT_THAT(why("silent"), HasSubstr("alpha fell silent, and can say more when it is back"));
    mesh_->plug_in("alpha");
    mesh_->start("alpha", just_booted(mesh_->launch_of("alpha"), mesh_->directory() / "boot_id"));
    EXPECT_THAT(why("went down"), HasSubstr("the host of alpha went down without stopping the daemon"));
    mesh_.reset();
}

// A group of processes that may use little memory.
class NarrowMemory {
public:
    NarrowMemory() {
        const std::string name = "bellwether-test-" + std::to_string(::getpid());
        for (const auto& [base, limit] : {std::pair{"/sys/fs/cgroup/memory/", "memory.limit_in_bytes"},
                                          std::pair{"/sys/fs/cgroup/", "memory.max"}}) {
            std::error_code error;
            const fs::path group = base + name;
            if (!fs::create_directory(group, error)) continue;
            group_ = group;
            if (std::ofstream{group / limit} << (100 << 20) << std::flush) return;
            fs::remove(std::exchange(group_, {}), error);
        }
    }
    ~NarrowMemory() {
        std::error_code ignored;
        if (!group_.empty()) fs::remove(group_, ignored);
    }
    NarrowMemory(const NarrowMemory&) = delete;
    NarrowMemory& operator=(const NarrowMemory&) = delete;

    [[nodiscard]] bool is_there() const { return !group_.empty(); }
    void add(pid_t process) const { std::ofstream{group_ / "cgroup.procs"} << process << std::flush; }
    // Until the kernel ends something in it.
    void use_up() const {
        ChildProcess hog{{.program = "/bin/sh",
                          .arguments = {"-c", "echo $$ > \"$0\" && exec tail /dev/zero", group_ / "cgroup.procs"}}};
        (void)hog.await_end();
    }

private:
    fs::path group_;
};

TEST_F(WhyTheLeaderChanged, MemoryRanOut) {
    if (::access("/dev/kmsg", R_OK) != 0) GTEST_SKIP() << "may not read what the kernel reports";
    const NarrowMemory memory;
    if (!memory.is_there()) GTEST_SKIP() << "may not limit memory here";
    start();
    const pid_t alpha = mesh_->process("alpha").pid();
    std::ofstream{"/proc/" + std::to_string(alpha) + "/oom_score_adj"} << 1000;  // The kernel takes it first.
    memory.add(alpha);
    memory.use_up();
    ASSERT_FALSE(mesh_->process("alpha").runs());
    mesh_->kill("alpha");
    mesh_->start("alpha");
    EXPECT_THAT(why("kernel"), HasSubstr("the kernel killed the daemon of alpha, as memory had run out"));
}

TEST_F(WhyTheLeaderChanged, ItCouldNotWriteToItsDisk) {
    MeshPlan plan = three_nodes;
    plan.more_tables = "[elections.jobs]\ncandidate = \"session\"\n";
    prepare(nullptr, plan);
    Launch launch = mesh_->launch_of("alpha");
    launch.ignores_file_size_signal = true;
    mesh_->start("alpha", launch);
    start_rest();
    const rlimit no_more{.rlim_cur = 12'000, .rlim_max = 12'000};
    ASSERT_EQ(::prlimit(mesh_->process("alpha").pid(), RLIMIT_FSIZE, &no_more, nullptr), 0);
    // Another election makes it write its vote.
    const Launch job{
        .program = bellwether(),
        .arguments = {"run", "--election", "jobs", "--run-dir", mesh_->run_dir("bravo"), "--", "sleep", "60"}};
    const ChildProcess run{job};
    EXPECT_EQ(mesh_->await_end("alpha"), 1);
    (void)mesh_->await_any_leader();
    mesh_->start("alpha");
    EXPECT_THAT(why("disk"), AllOf(HasSubstr("alpha found itself unfit to lead: " + mesh_->state_dir("alpha").string()),
                                   HasSubstr("disk I/O error")));
}

TEST_F(WhyTheLeaderChanged, TheProcessThatLedHasEnded) {
    start();
    const auto run_on = [&](const std::string& node) {
        return std::make_unique<ChildProcess>(
            Launch{.program = bellwether(),
                   .arguments = {"run", "--election", "jobs", "--run-dir", mesh_->run_dir(node), "--", "sleep", "60"}});
    };
    const auto first = run_on("alpha");
    EXPECT_THAT(why("alpha leads", {"--election", "jobs"}), HasSubstr("alpha leads: "));
    const auto second = run_on("bravo");
    mesh_->await_status("bravo", "a process stands for jobs", [](const cli::Json& status) {
        const cli::Json* election = cli::election_of(status, *protocol::ElectionName::parse("jobs"));
        return election != nullptr && cli::text_of(*election, "eligible") == "yes";
    });
    first->kill();
    EXPECT_THAT(why("bravo took over", {"--election", "jobs"}),
                HasSubstr("the process that led through alpha has ended"));
}

TEST_F(WhyTheLeaderChanged, NoMajorityWasLeft) {
    start();
    mesh_->kill("bravo");
    mesh_->kill("charlie");
    mesh_->await_nobody();
    const std::string at_once = mesh_->order("alpha", {"why"}).output;
    EXPECT_THAT(at_once, StartsWith("alpha has known no leader for "));
    EXPECT_THAT(at_once, HasSubstr(": alpha lost its majority: the daemon of bravo ended without handing over; "));
    EXPECT_THAT(mesh_->order("alpha", {"history"}).output, HasSubstr("no majority"));
    mesh_->start("charlie");
    EXPECT_THAT(why("killed", {}, "alpha"), HasSubstr("the daemon of charlie was killed or crashed"));
    const std::string said = successor_of_alpha();
    EXPECT_THAT(why(said, {}, "charlie"), StartsWith(said));
}

TEST_F(WhyTheLeaderChanged, AllHostsWereDown) {
    start();
    for (const char* node : {"alpha", "bravo", "charlie"}) mesh_->kill(node);
    std::this_thread::sleep_for(1s);
    mesh_->start_all();
    const std::string said = successor_of_alpha();
    const std::string cause = " s without a leader: the daemon of alpha was killed or crashed";
    const std::string seen = why(cause);
    EXPECT_THAT(seen, AllOf(StartsWith(said), HasSubstr(cause)));
}

}  // namespace
}  // namespace bellwether::tests
