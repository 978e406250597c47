// Which peers this node hears, and what it promised them for it. docs/internals/rules.md, "Liveness".
//
// This node promises each peer that it hears: "In each election in which I am bound to you, I stay so for one lease
// from now." The shorter of their two leases (D) counts, and the next heartbeat acks the promise. An ack that this node
// receives echoes its own send time, so it counts that promise on its own clock, from before the peer has made it. It
// counts only on D', which is a little less than D, because the two clocks may run at different rates.
//
// A peer is heard while this node's promise to it runs. It is linked while this node can count on its ack, which shows
// that messages pass both ways. A heartbeat is believed if its sender has the same mesh and voter list (14.2).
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

// The heartbeat interval of a worker that leads nothing (21.2). Half a lease would keep its links up. But a worker gets
// news only in the answers to its heartbeats, so with a long lease it sends more often than that.
[[nodiscard]] inline Duration interval_of_waiting_worker(Duration heartbeat, Duration lease) {
    return std::min(lease / 2, std::max<Duration>(1s, 4 * heartbeat));
}

// What a node knows of one voter.
struct Peer {
    Heartbeat last{};  // The newest heartbeat of the newest incarnation. Incarnation 0: none has come yet.
    Time heard_until = long_ago;  // The end of the promise to the newest incarnation.
    Time old_until = long_ago;  // Until then the peer is acked because of an outdated heartbeat (`hear_of_old`).
    Sent heard{};  // The `sent` of the newest believed heartbeat of this incarnation. This node's acks echo it.
    struct Promise {
        Incarnation to{};
        Time until{};
    };
    std::vector<Promise> earlier_promises{};  // To earlier incarnations. A promise holds to its end (2.1).
    // The highest ceiling that the peer has shown, in any incarnation. A voter has no vote above its ceiling.
    Term ceiling{};

    Sent echoed{};  // The newest `sent` of this node that the peer's present incarnation has echoed.
    Duration round_trip{};  // How old that echo was when it came, the wait for the next heartbeat included.
    Sent broken_at{};  // This node's newest `sent` when the connection broke. A link needs the echo of a later one.
    bool link_was_up{};
    Time link_up_since = never;

    Time received_at = long_ago;  // When `last` arrived, whether it was believed or not.
    Time disbelieved_since = never;  // Since then the peer's heartbeats name another voter list or another mesh.

    Time silent_from = long_ago;  // The peer counts as silent from then on, unless a heartbeat comes first (2.9).

    [[nodiscard]] bool is_silent(Time now) const { return now >= silent_from; }
    [[nodiscard]] Instance instance() const { return {last.sender, last.incarnation}; }
    [[nodiscard]] bool is_last_believed() const { return heard == last.sent; }
};

// The heartbeat's ack of `self`. Null if the heartbeat acks nothing of that incarnation.
[[nodiscard]] const Ack* ack_for(Instance self, const Heartbeat& heartbeat);

class Liveness {
public:
    Liveness(Instance self, bool is_voter, const Params& params);
    void change(const Params& params) { params_ = params; }  // Only a worker gets new timing while it runs.

    // Adds these voters to the peers, except this node. No peer is ever removed, since a promise to it may still run.
    void listen_to(const std::vector<NodeId>& voters);

    [[nodiscard]] const std::map<NodeId, Peer>& peers() const { return peers_; }
    [[nodiscard]] const Peer* find(NodeId node) const;

    // Whether the heartbeat is newer than the last one of that peer: of a later incarnation, or of the same one and
    // sent later. Only these are read (1.3).
    [[nodiscard]] bool is_news(const Heartbeat& heartbeat) const;

    // Takes a heartbeat that is no news, and promises nothing for it. This node goes on acking the newest incarnation
    // that it knows, so that a sender with an older one learns that its state is a copy (6.1).
    void hear_of_old(Time now, NodeId sender);

    // Whether the sender is still heard, believed and not silent, and this heartbeat shows the same flags and settings
    // as its last one. The elections in the heartbeat are not compared.
    [[nodiscard]] bool is_as_before(Time now, const Heartbeat& heartbeat) const;

    // Takes a heartbeat that is news: renews the promise to its sender (2.1), and notes its ack. A heartbeat that is
    // not `believed` is only kept for the status. With `repeats_list`, the heartbeat omits its elections, which are
    // those of the last one. Returns whether the peer was linked and `is_as_before`.
    bool hear(Time now, const Heartbeat& heartbeat, bool believed, bool repeats_list = false);

    // Renews the promise to a candidate that is granted a vote (8.3). Only the grant acks the request, and no heartbeat
    // does: the request may have overtaken the heartbeat by which the candidate lets go in another election.
    void hear_request(Time now, Instance candidate);

    // The connection broke. The link is down until the peer echoes a message after `last_sent`. No promise ends (2.8).
    void disconnect(NodeId node, Sent last_sent);

    // The connection has closed, so the peer is silent after `shortest_silence`, unless a heartbeat comes (2.9).
    void note_closed(Time now, NodeId node);
    // This node was stalled for `span` after `since`. That time does not count as silence of its peers (2.9).
    void excuse_silence(Time since, Duration span);
    [[nodiscard]] bool is_silent(NodeId node, Time now) const;  // False for an id that is no peer.

    // When the promise of this node to that instance ends; long_ago if it has made none.
    [[nodiscard]] Time promised_until(Instance instance) const;
    [[nodiscard]] bool hears(Instance instance, Time now) const { return now < promised_until(instance); }

    // When the link ends unless another echo comes: D' after this node sent the message that was echoed last.
    [[nodiscard]] Time link_until(const Peer& peer) const;
    [[nodiscard]] bool is_linked(const Peer& peer, Time now) const { return now < link_until(peer); }
    [[nodiscard]] bool is_linked(NodeId node, Time now) const;

    // Notes the links that have come up or gone down since the last call.
    void note_links(Time now);

    [[nodiscard]] std::vector<Ack> acks(Time now) const;  // For the next heartbeat of this node.

    // How long this node may count on a promise of a voter with this `lease`: D' of the shorter of their two D (2.4).
    [[nodiscard]] Duration worth(Duration lease) const;

    // The length of a promise to this peer: the shorter of their two D (2.1).
    [[nodiscard]] Duration promise_to(const Peer& peer) const { return std::min(longest_promise_, peer.last.lease); }

    // The first moment after `now` at which a link or a promise ends, or a peer falls silent.
    [[nodiscard]] Time next_deadline(Time now) const;

private:
    [[nodiscard]] Duration interval_of(const Peer& peer) const;  // The time between two heartbeats from that peer.

    Instance self_;
    Params params_;
    // A voter's own D. A node without a vote has no such limit, because no lease rests on its promises.
    Duration longest_promise_;
    std::map<NodeId, Peer> peers_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
