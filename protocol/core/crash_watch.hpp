#pragma once

// Counts how often the daemon of each peer was back without having said that it leaves. The history tells only of
// leaders, and a follower that keeps crashing fails at the worst moment.

#include <deque>
#include <map>

#include "protocol/messages/messages.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

class CrashWatch {
public:
    void hear(Time now, const Heartbeat& heartbeat);
    void add_to(Status& status) const;

private:
    struct Seen {
        Incarnation incarnation{};
        bool is_leaving{};
        std::deque<Time> crashes{};  // Since it last stopped cleanly.
    };

    std::map<NodeId, Seen> peers_;
};

}  // namespace bellwether::protocol
