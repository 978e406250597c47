// Tests whether this node's disk and vote requests work, once a campaign has raised a doubt about them. The test is a
// rehearsal (pre-vote) with a trial write. If the test fails too, the node shows that it is not eligible, so that no
// other node waits for it (docs/internals/rules.md, 7.17).
#include "protocol/election/self_test.hpp"

#include <algorithm>

namespace bellwether::protocol {

// Only a voter doubts itself. A worker (a host that leads without a vote) has no disk that could hang. Its vote
// requests take the same way as its heartbeats, so they cannot fail unnoticed.
void raise_doubt(Host& host, Doubt doubt) {
    if (host.stores()) host.doubt = std::max(host.doubt, doubt);
}

void test_self(Host& host, Rehearsal& rehearsal) {
    if (rehearsal.is_under_way() && rehearsal.is_answered(host)) host.doubt = Doubt::none;
    // While the node reaches no majority, missing answers say nothing about the node itself, so the test rests.
    if (host.doubt == Doubt::none || !host.quorum_linked()) {
        rehearsal = {};
        return;
    }
    if (rehearsal.is_under_way()) {
        if (host.now < rehearsal.deadline()) return;
        host.doubt = Doubt::confirmed;
    }
    const ElectionName known_to_all;
    const VoteRequest probe{
        .sender = host.self.node, .incarnation = host.self.incarnation, .election = known_to_all, .term = Term{1}};
    rehearsal.begin({host, known_to_all}, probe, host.now + host.params().brief(host.params().lease));
}

}  // namespace bellwether::protocol
