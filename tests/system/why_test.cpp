// `bellwether why` knows that a daemon got no processor. This needs the short lease; tests/drill/ has the other causes.
#include <gtest/gtest.h>

#include <sched.h>

#include <chrono>
#include <string>
#include <thread>

#include "client/clock.hpp"
#include "tests/support/real_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;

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

TEST(WhyTheLeaderChanged, ItsDaemonGotNoProcessor) {
    if (std::thread::hardware_concurrency() < 2) GTEST_SKIP() << "needs a processor for the other nodes";
    // The kernel lets an urgent process keep a processor for less than a second.
    RealMesh mesh{{.priorities = {30, 20, 10}, .lease = short_lease, .preempt = false}};
    Launch launch = mesh.launch_of("alpha");
    launch.arguments.insert(launch.arguments.begin(), {"-c", "0", launch.program});
    launch.program = "/usr/bin/taskset";
    mesh.start("alpha", launch);
    (void)mesh.start_all_behind("alpha");
    if (!BusyProcessor{700ms}.worked()) GTEST_SKIP() << "no process may be urgent here";

    const protocol::Time deadline = client::now() + patience;
    for (;;) {  // The word of alpha may still be on its way.
        const std::string said = mesh.order("bravo", {"why"}).output;
        if (said.find("the daemon of alpha got no processor for ") < said.find('\n')) return;
        if (client::now() > deadline) throw MissedTimeLimit("`why` still says: " + said);
        std::this_thread::sleep_for(20ms);
    }
}

}  // namespace
}  // namespace bellwether::tests
