// A hand-over by a leader of the first release, where processes stand.
//
// Such a leader does not let go. It stands for its term until its lease would have been over, names its heir, and says
// how much of the lease is left: an heir of that release lets its process act on the rest before it is voted for. So
// its voters stay bound to it, and are free for that heir alone. A node of this version passes nothing on, and as an
// heir it takes the offer for a letting go: it is voted for before its process acts.
#pragma once

#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

[[nodiscard]] inline bool passes_lease_on(const ElectionView& view) { return view.lease_left > Duration{}; }

[[nodiscard]] inline bool passes_lease_on_to(const ElectionView& view, NodeId heir) {
    return passes_lease_on(view) && view.heir == heir;
}

// The leader is told when its heir may not campaign, so that it frees its voters now and not when the lease is over.
[[nodiscard]] inline Transfer declined(Instance heir, const ElectionName& election, Term passed_on) {
    return {.sender = heir.node,
            .incarnation = heir.incarnation,
            .request = passed_on.value,
            .election = election,
            .step = TransferStep::declined};
}

}  // namespace bellwether::protocol
