// When the hosts were away, as far as this node has seen it since its start. The history of leaders cannot tell that:
// it knows nothing of a host that does not lead, nor when a host came back.
#pragma once

#include <map>
#include <optional>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::protocol {

class Absences {
public:
    explicit Absences(Time started_at) : start_{started_at} {}

    // For each heartbeat. Returns the absence that it ends: a silence of more than `patience`, or a restart.
    [[nodiscard]] std::optional<Duration> hear(Time now, NodeId node, Incarnation life, Duration patience);

    // This node did not run for so long, which says nothing of the others.
    void excuse(Duration pause);

private:
    struct LastHeard {
        Time at{};
        Incarnation life{};
    };

    Time start_;
    std::map<NodeId, LastHeard> heard_;
};

}  // namespace bellwether::protocol
