// What the other nodes say of themselves in one election, by the newest heartbeat of each: which voters are free
// (support no node), and which nodes could lead. Workers are hosts that may lead but have no vote. All workers that
// wait count as one more node, `worker_id`.
//
// A view is the part of a heartbeat that is about one election. A node is linked while it acknowledges this node's
// heartbeats, and silent when it has not been heard for a second or more. An heir is the successor in a hand-over.
// Numbers in brackets are rules of docs/internals/rules.md.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "protocol/election/context.hpp"

namespace bellwether::protocol {

// Whether the voter that sent this view reports that a worker leads.
[[nodiscard]] inline bool relays_claim(const ElectionView& view) {
    return view.remarks.workers.token != Token{} && !view.remarks.workers.has_let_go;
}

// A time in which a node that has failed is passed over, so that it cannot disturb the leader again and again. The
// first wait is twice `preempt_delay`, but at least a lease. Each further one doubles, up to
// `max_handover_backoff` (11.13).
struct Wait {
    Time until = long_ago;
    Duration length{};
};

struct OtherNode {
    Incarnation incarnation{};
    Sent sent{};  // When the node sent the newest heartbeat that this election has read, by the node's own clock.
    ElectionView view{};  // What that heartbeat says about this election.
    bool has_voted_since{};  // A vote request or reply came after that heartbeat, so the node may no longer be free.
    Time eligible_since = never;
    Time leading_since = never;
    // The node has recently taken over by itself, or restarted soon after a win. It may fail again, so meanwhile it
    // preempts no leader (11.9).
    Wait damping{};
    // A hand-over to the node has failed, so the leader holds off the next one. This has nothing to do with the command
    // `bellwether pause` (11.9).
    Wait pause{};

    [[nodiscard]] Time waits_until() const { return std::max(damping.until, pause.until); }
};

class Others {
public:
    explicit Others(Duration preempt_delay) : preempt_delay_(preempt_delay) {}

    void change_delay(Duration preempt_delay) { preempt_delay_ = preempt_delay; }
    // The priority of this node has changed, so each other node must be well for `preempt_delay` anew before it
    // preempts this one (12.2).
    void begin_delay_anew(Time now);

    // Stores the sender's view of this election, and returns its previous view.
    ElectionView hear(const Context& context, const Heartbeat& news, const ElectionView& view);
    // Notes the time of a heartbeat that repeats the sender's last view. Returns false, and notes nothing, if the view
    // or the incarnation has changed, or if the sender has voted since.
    [[nodiscard]] bool hear_again(const Heartbeat& news, const ElectionView& view);
    void note_vote(NodeId node) { nodes_[node].has_voted_since = true; }
    // `ready` is the highest priority of a worker that could take over; 0: none could.
    void note_workers(Priority ready, Time now);
    // From when a waiting worker may preempt the leader; `never` if no worker waits.
    [[nodiscard]] Time workers_well_from(const Host& host) const;
    [[nodiscard]] const OtherNode* find(NodeId node) const;
    [[nodiscard]] const std::map<NodeId, OtherNode>& all() const { return nodes_; }

    // Whether that voter is linked, and its newest heartbeat says that it could vote now and supports no node (7.3).
    [[nodiscard]] bool shows_free(const Host& host, NodeId voter) const;
    // These three look at linked nodes only, and the first two also skip silent ones. A node stands while it campaigns
    // or leads. `better_ranked` counts the nodes that may campaign before a node of the rank `own` (7.4).
    [[nodiscard]] bool is_any_eligible(const Host& host) const;
    [[nodiscard]] std::size_t better_ranked(const Host& host, Rank own) const;
    [[nodiscard]] bool is_any_standing(const Host& host) const;

    // Whether a worker, or a node that is heard, wants to lead, even if something keeps it from leading now.
    [[nodiscard]] bool is_any_waiting(const Host& host) const;

    // For the status: the nodes that are heard and could become the leader, in no order. Normally these are the nodes
    // that call themselves eligible (ready to lead). If `nodes_stand`, the daemons themselves lead this election, and
    // not their local processes. Then the list also has the nodes that would lead only as a last resort: all others,
    // except those that an operator has drained (told to lead nothing), that shut down, or that have priority 0.
    [[nodiscard]] std::vector<std::pair<Eligible, Rank>> candidates(const Host& host, bool nodes_stand, Time now) const;

    // Whether `heir` is able to take over now: it is eligible and linked, and neither it nor a majority is silent.
    [[nodiscard]] bool is_able(const Host& host, NodeId heir) const;
    // The able node of the best rank, or `nobody`. A node whose service keeps failing comes last.
    [[nodiscard]] NodeId best_heir(const Host& host, const std::vector<NodeId>& except = {}) const;
    // The eligible, linked node of the best rank, which alone may preempt the leader. A silent node keeps this place,
    // or a short outage of it would let the second best node preempt (2.10, 12.1).
    [[nodiscard]] NodeId first_in_line(const Host& host) const;
    // Like `best_heir`, but prefers a node that has no `Wait`. A node to which a hand-over has just failed comes last
    // of all. Among equal priorities, the ids below `last_turn` go first, so that a lock goes round all hosts and not
    // only between the best two (19.19).
    [[nodiscard]] NodeId best_heir_without_wait(const Host& host, NodeId last_turn = nobody) const;
    // Whether the node has been linked and eligible for `preempt_delay`, measured up to the last heartbeat that it has
    // acknowledged (12.2).
    [[nodiscard]] bool was_well_long(const Host& host, NodeId node) const;

    [[nodiscard]] bool has_to_wait(NodeId heir, Time now) const { return now < nodes_.at(heir).waits_until(); }
    [[nodiscard]] bool is_paused(NodeId heir, Time now) const { return now < nodes_.at(heir).pause.until; }
    void wait_longer_for(const Context& context, NodeId heir) { lengthen(context, heir, nodes_[heir].damping); }
    void pause_longer_for(const Context& context, NodeId heir) { lengthen(context, heir, nodes_[heir].pause); }
    void end_wait_for(NodeId heir);
    [[nodiscard]] Time end_of_waits(Time now) const;  // When the next `Wait` ends; `never` if none runs.

private:
    [[nodiscard]] bool is_in_line(const Host& host, NodeId heir) const;  // Like `is_able`, but ignores silence.
    void lengthen(const Context& context, NodeId heir, Wait& wait) const;

    Duration preempt_delay_;
    std::map<NodeId, OtherNode> nodes_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
