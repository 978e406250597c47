#include "protocol/base/params.hpp"

#include "protocol/base/wording.hpp"

#include <algorithm>

namespace bellwether::protocol {

Duration Params::counted(Duration span) const {
    constexpr std::int64_t million = 1'000'000;
    // Split so that 60 s in nanoseconds times a million does not overflow.
    const std::int64_t lost = span.count() / million * 2 * clock_drift_ppm +
                              (span.count() % million * 2 * clock_drift_ppm + million - 1) / million;
    return span - Duration{lost};
}

std::vector<std::string> Params::validate() const {
    std::vector<std::string> broken;
    const auto rule = [&](bool holds, const char* sentence) {
        if (!holds) {
            broken.emplace_back(sentence);
        }
    };
    rule(heartbeat >= 1ms, "heartbeat must be at least 1ms");
    rule(lease >= 4 * heartbeat, "lease must be at least 4 heartbeats");
    rule(lease <= max_lease, "lease must be at most 60s");
    rule(campaign_timeout >= heartbeat && campaign_timeout <= lease,
         "campaign_timeout must be from one heartbeat to one lease");
    rule(clock_drift_ppm <= 100'000, "clock_drift_ppm must be at most 100000 (10 %)");
    return broken;
}

Duration default_campaign_timeout(Duration heartbeat, Duration lease) {
    return std::max(heartbeat, std::min<Duration>(50ms, lease / 2));
}

// The process needs a moment to kill what has outlasted the grace, and to answer.
Duration time_to_stop(const ElectionSettings& settings, Duration grace) {
    const bool follows = settings.timeout_follows_grace && grace > Duration{};
    return follows ? std::max(settings.handover_timeout, grace + 2s) : settings.handover_timeout;
}

std::string objection_to_grace(const ElectionSettings& settings, Duration grace) {
    if (settings.timeout_follows_grace) {
        if (grace <= max_grace) return "";
        return "may be at most " + text(max_grace) + ", unless the file of the mesh sets a longer handover_timeout";
    }
    if (grace == Duration{} || grace < settings.handover_timeout - 1s) return "";
    return "must be more than 1 s below handover_timeout, which is " + std::to_string(settings.handover_timeout / 1ms) +
           " ms, or a hand-over never succeeds";
}

}  // namespace bellwether::protocol
