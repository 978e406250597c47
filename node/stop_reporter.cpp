#include "node/stop_reporter.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <spdlog/spdlog.h>

namespace bellwether::node {

namespace {

constexpr std::chrono::seconds leaving_allowance{5};  // Added to the time for the hand-over itself.

// After a signal has ended the grace. By then the leases have expired, unless they are long.
constexpr std::chrono::seconds longest_without_handover{1};

std::string outlook_of(const protocol::Trouble& work) {
    using enum protocol::TroubleState;
    if (work.state == kills_work) return fmt::format("; that work is told to end, and is killed in {} s", work.left_s);
    if (work.state == awaits_step) return fmt::format("; that work is told to end, and has {} s for that", work.left_s);
    return "; SIGTERM cuts that work short";
}

}  // namespace

// The time for the hand-over is asked anew when the waits are over: a lock that began meanwhile may have a longer
// grace.
void StopReporter::follow(protocol::Time now, const protocol::DaemonStop& stop,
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

void StopReporter::tell_of_wait(const protocol::SelfReport& report) {
    if (stage_ != Stage::waits) return;
    std::vector<protocol::Trouble> awaited = report.troubles;
    std::erase_if(awaited, [](const auto& each) {
        return each.code != protocol::code_of_waiting_stop() && each.code != "revoke_ignored";
    });
    for (const protocol::Trouble& work : awaited) {
        const auto is_same = [&](const auto& told) { return told.text == work.text && told.state == work.state; };
        if (std::ranges::any_of(awaited_, is_same)) continue;
        spdlog::info("the stop waits, because {}{}", work.text, outlook_of(work));
        supervisor_.tell("STATUS=The stop waits, because " + work.text);
    }
    awaited_ = std::move(awaited);
}

}  // namespace bellwether::node
