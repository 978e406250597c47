// Measures how late the turns of the loop begin and how long they take, and finds when the daemon was paused: stopped,
// swapped out or suspended with its host.
#pragma once

#include <cstdint>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::node {

class LoopTimes {
public:
    // A turn begins at `now` and was due at `due`. `worked` is the processor time that the thread has used: on a busy
    // host a turn takes longer than its work. Returns how long the daemon was paused before, if it was.
    protocol::Duration begin_turn(protocol::Time due, protocol::Time now, protocol::Duration worked);
    void end_turn(protocol::Time now, protocol::Duration worked);

    [[nodiscard]] std::vector<protocol::Counter> counters() const;

private:
    protocol::Time begin_{};
    protocol::Duration worked_before_{};
    std::uint64_t turns_ = 0;
    std::uint64_t pauses_ = 0;
    protocol::Duration lateness_{};  // Of all turns together.
    protocol::Duration longest_pause_{};
    protocol::Duration longest_lateness_{};  // Without the pauses.
    protocol::Duration longest_turn_{};
    protocol::Duration longest_work_{};  // Processor time of one turn.
};

}  // namespace bellwether::node
