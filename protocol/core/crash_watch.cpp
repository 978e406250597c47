#include "protocol/core/crash_watch.hpp"

#include <algorithm>

namespace bellwether::protocol {

void CrashWatch::hear(Time now, const Heartbeat& heartbeat) {
    constexpr std::size_t most_counted = 1000;
    Seen& seen = peers_[heartbeat.sender];
    if (heartbeat.incarnation < seen.incarnation) return;
    if (heartbeat.incarnation > seen.incarnation && seen.incarnation != Incarnation{} && !seen.is_leaving) {
        if (seen.crashes.size() == most_counted) seen.crashes.pop_front();
        seen.crashes.push_back(now);
    }
    seen.incarnation = heartbeat.incarnation;
    seen.is_leaving = heartbeat.leaving;
    if (heartbeat.leaving) seen.crashes.clear();
}

void CrashWatch::add_to(Status& status) const {
    for (PeerStatus& peer : status.peers) {
        const auto seen = peers_.find(peer.id);
        if (seen == peers_.end()) continue;
        const auto is_recent = [&](Time crash) { return status.now < crash + crash_memory; };
        peer.crashes = static_cast<std::size_t>(std::ranges::count_if(seen->second.crashes, is_recent));
    }
}

}  // namespace bellwether::protocol
