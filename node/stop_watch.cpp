#include "node/stop_watch.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <spdlog/spdlog.h>

namespace bellwether::node {

namespace {

constexpr std::chrono::seconds leaving_allowance{5};  // Added to the time for the hand-over itself.

// After a signal has ended the grace. By then the leases have expired, unless they are long.
constexpr std::chrono::seconds longest_without_handover{1};

}  // namespace

// The time for the hand-over is asked anew when the waits are over: a lock that began meanwhile may have a longer
// grace.
void StopWatch::follow(protocol::Time now, const protocol::DaemonStop& stop,
                       const std::function<protocol::Duration()>& time_for_handover) {
    if (!stop.is_asked()) return;
    const Stage stage = stop.ends_grace() ? Stage::exits : now < stop.waits_until() ? Stage::waits : Stage::hands_over;
    if (std::exchange(stage_, stage) == stage) return;
    if (stage == Stage::exits) {
        spdlog::warn("exiting without waiting for processes to stop");
        deadline_ = std::min(deadline_, now + longest_without_handover);
        return;
    }
    deadline_ = std::max(now, stop.waits_until()) + time_for_handover() + leaving_allowance;
    // Without this, the service manager may kill the daemon during a hand-over that takes longer than its own timeout.
    supervisor_.tell("STOPPING=1\nSTATUS=\n" + request_for_time(deadline_ - now + leaving_allowance));
}

void StopWatch::tell_of_wait(const protocol::SelfReport& report) {
    if (stage_ != Stage::waits) return;
    std::vector<protocol::Trouble> awaited = report.troubles;
    std::erase_if(awaited, [](const auto& each) { return each.code != "stop_waits" && each.code != "revoke_ignored"; });
    for (const protocol::Trouble& work : awaited) {
        if (std::ranges::contains(awaited_, work)) continue;
        spdlog::info("the stop waits, because {}; SIGTERM cuts that work short", work.text);
        supervisor_.tell("STATUS=The stop waits, because " + work.text);
    }
    awaited_ = std::move(awaited);
}

}  // namespace bellwether::node
