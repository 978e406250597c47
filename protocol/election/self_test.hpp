// Whether this node can win any election at all. A node whose disk hangs, or whose vote requests get no answers, looks
// well in its heartbeats. Without this test, the others would wait for it for ever (docs/internals/rules.md, 7.17).
#pragma once

#include "protocol/election/rehearsal.hpp"

namespace bellwether::protocol {

// Notes that a write or the answers of a majority have not come in time. That happens to a busy host now and then, so
// by default it only raises a doubt, which `test_self` confirms or clears.
void raise_doubt(Host& host, Doubt doubt = Doubt::raised);

// Called in each step. While there is a doubt, the node holds one rehearsal (pre-vote) after the other, whichever nodes
// lead. A rehearsal that is written and answered clears the doubt, and one that times out confirms it.
void test_self(Host& host, Rehearsal& rehearsal);

}  // namespace bellwether::protocol
