// Compatibility with a leader of release 0.1.0 that hands over an election among local processes.
//
// A leader normally steps down, which frees its voters for the heir (its chosen successor). A leader of 0.1.0 does not.
// It keeps its term until its lease would have ended, names the heir, and says how much of the lease is left. An heir
// of 0.1.0 lets its process act on that rest before it is elected. So the voters must go on supporting the old leader,
// and may vote for that heir alone.
//
// A node of this release passes no lease on. As an heir it treats the offer as a step-down, and wins an election before
// its process acts (docs/internals/rules.md, 18.1).
#pragma once

#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

[[nodiscard]] inline bool passes_lease_on(const ElectionView& view) { return view.lease_left > Duration{}; }

[[nodiscard]] inline bool passes_lease_on_to(const ElectionView& view, NodeId heir) {
    return passes_lease_on(view) && view.heir == heir;
}

// The message of an heir that may not campaign. Without it, the old leader would keep its voters from electing another
// node until its lease ended.
[[nodiscard]] inline Transfer declined(Instance heir, const ElectionName& election, Term passed_on) {
    return {.sender = heir.node,
            .incarnation = heir.incarnation,
            .request = passed_on.value,
            .election = election,
            .step = TransferStep::declined};
}

}  // namespace bellwether::protocol
