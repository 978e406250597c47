// Layer 1: which peers this node hears, and what it promised them for it. docs/internals/rules.md, "Liveness".
//
// This node promises each peer that it hears: "In each election in which I am bound to you, I stay so for one lease
// from now." The shorter of their two leases (D) counts, and the next heartbeat acks the promise. An ack that this node
// receives echoes its own send time, so it counts that promise on its own clock, from before the peer has made it.
#pragma once

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "protocol/base/params.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

// 2.9: a host is silent when it has missed three heartbeats or its connection has closed, but not within a second.
inline constexpr Duration shortest_silence = 1s;
[[nodiscard]] inline Duration silent_after(Duration interval) { return std::max(shortest_silence, 3 * interval); }

// 21.2. A waiting worker only has to keep its links, which last for almost D. But only the answers bring it news.
[[nodiscard]] inline Duration interval_of_waiting_worker(Duration heartbeat, Duration lease) {
    return std::min(lease / 2, std::max<Duration>(1s, 4 * heartbeat));
}

// What a node knows of one voter.
struct Peer {
    Heartbeat last{};  // The newest of the newest incarnation; incarnation 0: never heard.
    Time heard_until = long_ago;  // The end of the promise to the newest incarnation.
    Time old_until = long_ago;  // The same for words that are no news: they promise nothing, and are acked so long.
    Sent heard{};  // Newest `sent` of this incarnation in a heartbeat: what we ack.
    struct Promise {
        Incarnation to{};
        Time until{};
    };
    std::vector<Promise> earlier_promises{};
    Term ceiling{};  // Highest ever heard of this node, in any incarnation.

    Sent echoed{};  // Newest own `sent` that this incarnation echoed.
    Duration round_trip{};  // How old that echo was when it came, the wait for the next heartbeat included.
    Sent broken_at{};  // Our newest `sent` when its connection broke: an echo of it or older is not fresh.
    bool link_was_up{};
    Time link_up_since = never;

    // For people.
    Time received_at = long_ago;  // `last`, believed or not.
    Time disbelieved_since = never;  // Since then it is heard, with another list or of another mesh.

    Time silent_from = long_ago;  // Unless it is heard before (2.9).

    [[nodiscard]] bool is_silent(Time now) const { return now >= silent_from; }
    [[nodiscard]] Instance instance() const { return {last.sender, last.incarnation}; }
    [[nodiscard]] bool is_last_believed() const { return heard == last.sent; }
};

// What the heartbeat says that its sender last heard of `self`; nullptr if nothing of this incarnation.
[[nodiscard]] const Ack* ack_for(Instance self, const Heartbeat& heartbeat);

class Liveness {
public:
    Liveness(Instance self, bool is_voter, const Params& params);
    void change(const Params& params) { params_ = params; }  // Only a worker is given others than at its start.

    // From now on to these as well, itself left out. No node is left out again: a promise to it may run.
    void listen_to(const std::vector<NodeId>& voters);

    [[nodiscard]] const std::map<NodeId, Peer>& peers() const { return peers_; }
    [[nodiscard]] const Peer* find(NodeId node) const;

    // Rule 1.3: reads a heartbeat only if it is newer than the last one, and of the newest incarnation.
    [[nodiscard]] bool is_news(const Heartbeat& heartbeat) const;

    // One that is no news. Its sender is acked with what is known of its later life, so that it learns of that.
    void hear_of_old(Time now, NodeId sender);

    // The sender of this one is heard, and says the same of itself as in its last heartbeat, which was believed.
    [[nodiscard]] bool is_as_before(Time now, const Heartbeat& heartbeat) const;

    // Takes a heartbeat that is news, and the echo of ours in it. With `believed` false it is kept for status, but
    // promises nothing, acks nothing and counts for no link (another voter list). Returns whether the peer was linked,
    // and is as before.
    bool hear(Time now, const Heartbeat& heartbeat, bool believed, bool repeats_list = false);

    // To grant a vote promises as much as to hear a heartbeat. Only the grant acks the request, which may have
    // overtaken the heartbeat by which the candidate lets go in another election.
    void hear_request(Time now, Instance candidate);

    // A monitor saw the connection break: no link until an echo of something sent after that.
    void disconnect(NodeId node, Sent last_sent);

    // 2.9. The peer is silent soon, unless it connects again.
    void note_closed(Time now, NodeId node);
    // 2.9. This node has not run for that span after `since`, so it could not hear its peers.
    void excuse_silence(Time since, Duration span);
    [[nodiscard]] bool is_silent(NodeId node, Time now) const;  // False for an id that is no peer.

    // When the promise of this node to that instance ends; long_ago if it has made none.
    [[nodiscard]] Time promised_until(Instance instance) const;
    [[nodiscard]] bool hears(Instance instance, Time now) const { return now < promised_until(instance); }

    // Up to when the link would last without another echo: as long as the peer's promise is counted on.
    [[nodiscard]] Time link_until(const Peer& peer) const;
    [[nodiscard]] bool is_linked(const Peer& peer, Time now) const { return now < link_until(peer); }
    [[nodiscard]] bool is_linked(NodeId node, Time now) const;

    // Notes the links that have come up or gone down since the last call.
    void note_links(Time now);

    [[nodiscard]] std::vector<Ack> acks(Time now) const;

    // How long this node counts on a promise of a voter with this D.
    [[nodiscard]] Duration worth(Duration lease) const;

    // What hearing this peer promises it: the shorter of its D and the own one.
    [[nodiscard]] Duration promise_to(const Peer& peer) const { return std::min(longest_promise_, peer.last.lease); }

    // The first moment after `now` at which a link or a promise ends, or a peer falls silent.
    [[nodiscard]] Time next_deadline(Time now) const;

private:
    [[nodiscard]] Duration interval_of(const Peer& peer) const;

    Instance self_;
    Params params_;
    Duration longest_promise_;  // No node counts on an observer: it hears a leader for as long as that one's D.
    std::map<NodeId, Peer> peers_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
