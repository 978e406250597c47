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

// Its sender supports a worker that leads.
[[nodiscard]] inline bool relays_claim(const ElectionView& view) {
    return view.remarks.workers.token != Token{} && !view.remarks.workers.has_let_go;
}

// 11.13: it doubles each time, from twice `preempt_delay` on.
struct Wait {
    Time until = long_ago;
    Duration length{};
};

struct OtherNode {
    Incarnation incarnation{};
    Sent sent{};
    ElectionView view{};
    bool has_voted_since{};  // A vote request or reply came after that heartbeat: the node is bound now.
    Time eligible_since = never;
    Time leading_since = never;
    Wait damping{};  // It has led and may fail again: it preempts no leader.
    Wait pause{};  // A hand-over to it has failed: it gets another one only if an operator asks for that.

    [[nodiscard]] Time waits_until() const { return std::max(damping.until, pause.until); }
};

class Others {
public:
    explicit Others(Duration preempt_delay) : preempt_delay_(preempt_delay) {}

    void change_delay(Duration preempt_delay) { preempt_delay_ = preempt_delay; }
    // The ranks have changed: no node has outranked this one for longer than since now.
    void begin_delay_anew(Time now);

    // Returns what the sender said before.
    ElectionView hear(const Context& context, const Heartbeat& news, const ElectionView& view);
    // Whether it says the same again, and no vote has come from it since.
    [[nodiscard]] bool hear_again(const Heartbeat& news, const ElectionView& view);
    void note_vote(NodeId node) { nodes_[node].has_voted_since = true; }
    // The highest priority of a worker that could take over; 0: none could.
    void note_workers(Priority ready, Time now);
    [[nodiscard]] Time workers_well_from(const Host& host) const;  // When they may preempt; never if none waits.
    [[nodiscard]] const OtherNode* find(NodeId node) const;
    [[nodiscard]] const std::map<NodeId, OtherNode>& all() const { return nodes_; }

    // Whether the newest heartbeat of that voter says that it could vote now and supports no node (7.3).
    [[nodiscard]] bool shows_free(const Host& host, NodeId voter) const;
    // These three look at linked nodes only. The second counts the eligible ones that campaign first (7.4).
    [[nodiscard]] bool is_any_eligible(const Host& host) const;
    [[nodiscard]] std::size_t better_ranked(const Host& host, Rank own) const;
    [[nodiscard]] bool is_any_standing(const Host& host) const;

    // The nodes that are heard and may lead, in no order. Where the nodes themselves stand, one that is not eligible is
    // a last resort, unless it says that it is drained or leaves.
    [[nodiscard]] std::vector<std::pair<Eligible, Rank>> candidates(const Host& host, bool nodes_stand, Time now) const;

    // It could take the lead now.
    [[nodiscard]] bool is_able(const Host& host, NodeId heir) const;
    [[nodiscard]] NodeId best_heir(const Host& host, const std::vector<NodeId>& except = {}) const;
    // The same, but a silent node keeps its place, so that its outage lets no other node preempt.
    [[nodiscard]] NodeId first_in_line(const Host& host) const;
    // The best of the nodes that need not wait, or else of those without a pause, or else of all.
    [[nodiscard]] NodeId best_heir_without_wait(const Host& host) const;
    // Whether it acked a heartbeat that was sent `preempt_delay` after the link came up and the node became eligible.
    [[nodiscard]] bool was_well_long(const Host& host, NodeId node) const;

    [[nodiscard]] bool has_to_wait(NodeId heir, Time now) const { return now < nodes_.at(heir).waits_until(); }
    [[nodiscard]] bool is_paused(NodeId heir, Time now) const { return now < nodes_.at(heir).pause.until; }
    void wait_longer_for(const Context& context, NodeId heir) { lengthen(context, heir, nodes_[heir].damping); }
    void pause_longer_for(const Context& context, NodeId heir) { lengthen(context, heir, nodes_[heir].pause); }
    void end_wait_for(NodeId heir);
    [[nodiscard]] Time end_of_waits(Time now) const;  // The first one after now.

private:
    [[nodiscard]] bool is_in_line(const Host& host, NodeId heir) const;  // It is able, or only silent.
    void lengthen(const Context& context, NodeId heir, Wait& wait) const;

    Duration preempt_delay_;
    std::map<NodeId, OtherNode> nodes_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
