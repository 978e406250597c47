// Follows the stop that the core carries out. It tells the service manager and the log how that goes, and knows when
// the stop is overdue.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "node/os/service_manager.hpp"
#include "protocol/base/trouble.hpp"
#include "protocol/host/stop.hpp"

namespace bellwether::node {

class StopReporter {
public:
    explicit StopReporter(const ServiceManager& supervisor) : supervisor_{supervisor} {}

    // Call it in each turn. `time_for_handover` is asked only when the stop has moved on.
    void follow(protocol::Time now, const protocol::DaemonStop& stop,
                const std::function<protocol::Duration()>& time_for_handover);
    // Names the work in `report` for which the stop waits, unless it has done so before.
    void tell_of_wait(const protocol::SelfReport& report);

    [[nodiscard]] bool is_overdue(protocol::Time now) const { return deadline_ <= now; }
    [[nodiscard]] protocol::Time deadline() const { return deadline_; }

private:
    enum class Stage : std::uint8_t { none, waits, hands_over, exits };

    const ServiceManager& supervisor_;
    Stage stage_{};
    protocol::Time deadline_ = protocol::never;
    std::vector<protocol::Trouble> awaited_;  // As told last.
};

}  // namespace bellwether::node
