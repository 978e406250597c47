// Extends the tripwire to the further process groups of the command, such as those that `timeout` and `setsid` make.
//
// An open file signals one group, but a pipe can be opened many times. So the daemon gets the only writing end of a
// pipe, which closes with the tripwire, and each group gets a reading end. That costs the daemon no descriptor.
// The kernel tells no process of a new group, so the guardian searches for them. docs/sessions.md.
#pragma once

#include <sys/types.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <set>
#include <vector>

#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"
#include "tools/run/tripwire.hpp"

namespace bellwether::run {

inline constexpr std::size_t most_group_wires = 1024;  // For one command. Each takes three descriptors.

// Most groups are made soon after the start. Later the pause grows with the cost of a search, which the guardians of
// all `commands` of this `run` have.
[[nodiscard]] constexpr protocol::Duration pause_between_searches(protocol::Duration age, int threads, int commands) {
    using namespace std::chrono_literals;
    const auto at_rest = std::clamp<protocol::Duration>(5ms * threads * commands, 100ms, 1s);
    return std::clamp<protocol::Duration>(age, 10ms, at_rest);
}

// Its end kills the groups.
class GroupWires {
public:
    GroupWires() = default;  // Never searches.
    // The tripwire itself kills the group `first`.
    GroupWires(pid_t first, int commands, protocol::Time now);

    [[nodiscard]] protocol::Time next_search() const { return next_search_; }
    // Gives a wire to each group that it finds by `until`. Returns false if that was not possible.
    [[nodiscard]] bool search(const Tripwire& tripwire, protocol::Time until);
    // A search has met a process whose children /proc hides.
    [[nodiscard]] bool has_met_hidden_process() const { return has_met_hidden_process_; }

private:
    // It serves one group after the other, and is never closed alone: before Linux 5.6, that signals all other readers.
    struct Wire {
        // A reading end of the pipe, and the two ends of a socket pair. If this process dies, the end of the pair that
        // closes first makes the other one signal.
        std::array<node::Descriptor, 3> ends;
        pid_t group = 0;  // 0: the wire is free.
    };

    void free_those_of_ended_groups();
    [[nodiscard]] bool wire_up(const std::set<pid_t>& groups, protocol::Time until);
    [[nodiscard]] bool lay_pipe(const Tripwire& tripwire);
    [[nodiscard]] Wire* free_wire();

    pid_t first_{};
    int commands_{};
    protocol::Time began_{};
    protocol::Time next_search_ = protocol::never;
    node::Descriptor pipe_;  // The reading end. Most commands have one group, and need none.
    std::vector<Wire> wires_;
    bool has_met_hidden_process_ = false;
};

}  // namespace bellwether::run
