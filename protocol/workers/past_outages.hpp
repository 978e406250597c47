// The services that last again on a host where they had failed: on this host, or on a worker that this voter serves.
// The heartbeats tell the standbys, which cannot try for themselves. docs/internals/rules.md 25.9.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "protocol/base/params.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

class PastOutages {
public:
    // A session speaks once a second. So this is told for as long as the service lasts, and hardly longer.
    static constexpr Duration told_for = 3s;

    void note(Time now, const ElectionName& service, Time first_failure, Time last_failure) {
        std::erase_if(outages_, [&](const auto& entry) { return now >= entry.second.told_until; });
        if (outages_.size() < max_past_outages || outages_.contains(service))
            outages_[service] = {first_failure, last_failure, now + told_for};
    }

    [[nodiscard]] std::vector<PastOutage> to_tell(Time now) const {
        const auto age = [&](Time time) { return static_cast<std::uint32_t>(std::min(now - time, max_hold) / 1ms); };
        std::vector<PastOutage> all;
        for (const auto& [service, outage] : outages_) {
            if (now < outage.told_until) all.push_back({service, age(outage.first_failure), age(outage.last_failure)});
        }
        return all;
    }

private:
    struct Outage {
        Time first_failure{};
        Time last_failure{};
        Time told_until{};
    };
    std::map<ElectionName, Outage> outages_;
};

}  // namespace bellwether::protocol
