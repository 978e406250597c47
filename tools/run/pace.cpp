#include "tools/run/pace.hpp"

#include <sched.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <string>

namespace bellwether::run {

namespace {

using namespace std::chrono_literals;

constexpr int starts_without_wait = 4;
constexpr protocol::Duration gap_for_each_thread = 200ms;  // That waits, on each processor.
constexpr protocol::Duration longest_gap = 1s;
constexpr protocol::Duration end_of_series = 2 * longest_gap;

}  // namespace

// The gap between two starts grows with the queue that they have caused. So cheap commands start at once, and dear ones
// about as fast as the host gets them going.
bool Pace::allows_start(protocol::Time now, int runnable) {
    if (now >= last_start_ + end_of_series) {
        starts_ = 0;
        runnable_before_ = runnable;
    }
    const int waiting = runnable - runnable_before_ - processors_;
    const protocol::Duration gap = std::min(waiting * gap_for_each_thread / processors_, longest_gap);
    if (starts_ >= starts_without_wait && now < last_start_ + gap) return false;
    starts_ = std::min(starts_ + 1, starts_without_wait);
    last_start_ = now;
    return true;
}

int own_processors() {
    cpu_set_t allowed;
    return ::sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? CPU_COUNT(&allowed) : CPU_SETSIZE;
}

// The line looks like "0.20 0.18 0.12 3/80 11206".
int runnable_threads() {
    std::string average;
    int runnable = 0;
    std::ifstream{"/proc/loadavg"} >> average >> average >> average >> runnable;
    return runnable;
}

}  // namespace bellwether::run
