// What the other nodes say of themselves in one election, by the newest heartbeat of each: which voters are free, and
// which nodes could lead. All workers that wait count as one more node, `worker_id`.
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

// A time during which a node is passed over. The first wait is twice `preempt_delay`, but at least a lease. Each
// further one doubles, up to `max_handover_backoff` (11.13).
struct Wait {
    Time until = long_ago;
    Duration length{};
};

struct OtherNode {
    Incarnation incarnation{};
    Sent sent{};  // Of the newest heartbeat that this election has read.
    ElectionView view{};  // What that heartbeat says about this election.
    bool has_voted_since{};  // A vote request or reply came after that heartbeat, so the node may be bound now.
    Time eligible_since = never;
    Time leading_since = never;
    Wait damping{};  // The node has led recently and may fail again, so it preempts no leader.
    // A hand-over to the node has failed, so the leader holds off the next one. This is not `bellwether pause`.
    Wait pause{};

    [[nodiscard]] Time waits_until() const { return std::max(damping.until, pause.until); }
};

class Others {
public:
    explicit Others(Duration preempt_delay) : preempt_delay_(preempt_delay) {}

    void change_delay(Duration preempt_delay) { preempt_delay_ = preempt_delay; }
    // The priority of this node has changed, so `preempt_delay` begins again for all other nodes.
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
    // These three look at linked nodes only, and the first two also skip silent ones. `better_ranked` counts the nodes
    // that campaign before this one (7.4). A node stands while it campaigns or leads.
    [[nodiscard]] bool is_any_eligible(const Host& host) const;
    [[nodiscard]] std::size_t better_ranked(const Host& host, Rank own) const;
    [[nodiscard]] bool is_any_standing(const Host& host) const;

    // Whether a node that is heard, or a worker, wants to lead, even if something keeps it from that.
    [[nodiscard]] bool is_any_waiting(const Host& host) const;

    // For the status: the nodes that are heard and may lead, in no order. `nodes_stand` says that the election needs no
    // session. A node that is not eligible is then listed as a last resort, unless it is drained, leaves, or has
    // priority 0.
    [[nodiscard]] std::vector<std::pair<Eligible, Rank>> candidates(const Host& host, bool nodes_stand, Time now) const;

    // Whether `heir` could take over now: it is eligible and linked, and neither it nor a majority is silent.
    [[nodiscard]] bool is_able(const Host& host, NodeId heir) const;
    // The able node of the best rank, or `nobody`. A node whose service keeps failing comes last.
    [[nodiscard]] NodeId best_heir(const Host& host, const std::vector<NodeId>& except = {}) const;
    // The eligible, linked node of the best rank, even if it is silent: its outage must not let the next node preempt.
    [[nodiscard]] NodeId first_in_line(const Host& host) const;
    // Like `best_heir`, but prefers a node that has no `Wait`. A node with a `pause` comes last of all.
    // Among equal priorities, the ids below `last_turn` go first. So a lock goes round, and not between the best two.
    [[nodiscard]] NodeId best_heir_without_wait(const Host& host, NodeId last_turn = nobody) const;
    // Whether the node has been linked and eligible for `preempt_delay`, measured up to the last heartbeat that it
    // acked.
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
