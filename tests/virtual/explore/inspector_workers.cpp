// What a voter remembers of workers, and a worker of its connections, written down like the rest of a node.
#include "protocol/workers/limits.hpp"
#include "protocol/workers/reception.hpp"
#include "protocol/workers/uplink.hpp"
#include "tests/virtual/explore/inspector.hpp"

namespace bellwether::protocol {

using explore::Canon;

// Promises, silences and queues follow from the lives, and no answer is owed between steps. No term comes near the
// bound, no process has shards, and the rest is for people.
void Inspector::describe(Canon& out, const Reception& reception, const Host& host) {
    const auto& [term_bound, term_bound_since, lost, spreads, list_age, turned_away, opened_at, lives, promises,
                 silences, queues, owed] = reception;
    describe(out, list_age, host.self.node);
    out.add(lives.size());
    for (const auto& [id, life] : lives) {
        // The name, the start and the route go with the life, and no process has metadata or is a shard. The times and
        // the ends are for people, as `lost` is. The last two follow from the peer.
        const auto& [peer, name, started, links, links_since, came, works, ends, unix_s, metadata, route, concerns,
                     stands, is_silent] = life;
        describe(out, peer, host.self.node, false);
        describe_lists(out, peer, list_age, host.self);
        out.add(links);
        out.add(concerns.size());
    }
}

// No process ends, and no mesh is founded anew. Full voters are for people.
void Inspector::describe(Canon& out, const Uplink& uplink, const Host& host) {
    const auto& [began_at, list_age, is_young, links, works, is_busy, ends, full_voters, too_far_since, entries,
                 backlogs] = uplink;
    describe(out, list_age, worker_id);
    out.add(works.size());  // A change renews the list.
    out.add(links);
    out.since(began_at, youth_of_worker(host.params()));
    out.add(is_young);
    out.add(is_busy);
    for (const auto& [id, peer] : host.liveness.peers()) describe_lists(out, peer, list_age, host.self);
}

void Inspector::describe(Canon& out, const ListAge& age, NodeId self) {
    const auto& [list, changed, since, whole_since, edition] = age;  // The list is not long, so it changes as a whole.
    out.add(list);
    out.sent(self, since);
}

// The list that a short message of this peer stands for, and whether the peer gets short ones.
void Inspector::describe_lists(Canon& out, const Peer& peer, const ListAge& own, Instance self) {
    out.add(peer.last.elections);
    out.add(own.since_for(self, peer.last) != Sent{});
}

}  // namespace bellwether::protocol
