#include "protocol/core/backing.hpp"

#include <algorithm>

#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

// One voter and one leader of an election. A candidate counts as a leader, because it may have won by now.
class Backing {
public:
    Backing(const Host& host, NodeId voter, const Election& election, Instance leader)
        : host_(host),
          election_(election),
          voter_(voter),
          leader_(leader),
          of_voter_(voter == host.self.node ? nullptr : &host.liveness.find(voter)->last),
          view_(of_voter_ == nullptr ? nullptr : find_view(*of_voter_, election.name())) {}

    [[nodiscard]] std::string lack() const {
        if (!is_heard_by_leader()) return say(" is not heard by ");
        if (shows_support()) return "";
        if (!is_for_lock()) return say(" does not support ");
        // Busy locks pass from host to host all the time, so the voters never show the same holders at one moment. A
        // voter that hears the holder is about to support it, unless one of these prevents that.
        if (!hears_leader()) return say(" does not hear ");
        if (knows_of_pause()) return say(" does not support ") + ", which is paused";
        if (has_bad_disk()) return say(" has a slow or failing disk, and does not support ");
        return "";
    }

private:
    // The leader's file may not have the voter yet, or a firewall may be between them. Of a worker that this node does
    // not hear, only the voter's support can tell.
    [[nodiscard]] bool is_heard_by_leader() const {
        const Peer* peer = host_.peer_of(leader_);
        if (host_.means_workers(leader_.node))
            return peer == nullptr || host_.reception->find(leader_.incarnation)->reaches(voter_);
        return leader_.node == host_.self.node || leader_.node == voter_ ||
               ack_for({voter_, of_voter_->incarnation}, peer->last) != nullptr;
    }

    [[nodiscard]] bool shows_support() const {
        return of_voter_ == nullptr ? election_.supported() == leader_ : view_ != nullptr && view_->supports == leader_;
    }

    // Only the leader's own word counts. So the lock of a worker that this node does not hear waits like a service,
    // because nothing tells which voters that worker reaches.
    [[nodiscard]] bool is_for_lock() const {
        if (leader_ == host_.self) return election_.shown().remarks.holds_lock;
        const Peer* peer = host_.peer_of(leader_);
        const ElectionView* view = peer == nullptr ? nullptr : find_view(peer->last, election_.name());
        return view != nullptr && view->remarks.holds_lock;
    }

    // A worker's link to a voter works both ways. A voter that does not list the election may have no room for it.
    [[nodiscard]] bool hears_leader() const {
        if (of_voter_ == nullptr) return host_.votes();
        return view_ != nullptr &&
               (host_.means_workers(leader_.node) || leader_.node == voter_ || ack_for(leader_, *of_voter_) != nullptr);
    }

    // A voter does not begin to support paused work (24.2).
    [[nodiscard]] bool knows_of_pause() const {
        return election_.is_paused() || (view_ != nullptr && view_->remarks.paused == Paused::yes);
    }

    // A voter shows its support only when its vote is on disk (4.2).
    [[nodiscard]] bool has_bad_disk() const {
        const SelfReport& report = of_voter_ == nullptr ? host_.report : of_voter_->report;
        return std::ranges::any_of(report.troubles, [](const Trouble& trouble) {
            return trouble.code == "slow_disk" || trouble.code == "disk_fails";
        });
    }

    [[nodiscard]] std::string say(const char* lack) const {
        std::string leader = host_.worker_name(leader_);
        if (leader.empty()) {
            const bool is_worker = host_.means_workers(leader_.node);
            leader = is_worker ? election_.known_leader().worker : name_or_id(host_, leader_.node);
        }
        return name_or_id(host_, voter_) + lack + leader + ", the leader of \"" + election_.name().str() + '"';
    }

    const Host& host_;
    const Election& election_;
    NodeId voter_;
    Instance leader_;
    const Heartbeat* of_voter_;  // Its last one. Null if the voter is this node.
    const ElectionView* view_;  // What that heartbeat says of the election, if anything.
};

// This node may miss the worker that leads, and know of it only from other voters (21.7).
std::string lack_for_worker(const Host& host, NodeId voter, const Election& election) {
    const Instance worker{worker_id, election.known_leader().life};
    return worker.incarnation == Incarnation{} ? "" : Backing{host, voter, election, worker}.lack();
}

}  // namespace

bool votes_by_same_list(const Host& host, NodeId peer) {
    const Peer* heard = host.liveness.find(peer);
    return heard != nullptr && !host.is_silent(peer) && host.is_linked(peer) && heard->last.votes &&
           heard->last.membership == host.mark;
}

std::string lack_of_backing(const Host& host, NodeId voter, const std::map<ElectionName, Election>& elections) {
    const bool is_self = voter == host.self.node;
    if (!is_self && !votes_by_same_list(host, voter)) {
        const bool is_there = host.is_linked(voter) && !host.is_silent(voter);
        return name_or_id(host, voter) + (is_there ? " does not vote yet" : " is not connected");
    }
    for (const auto& [name, election] : elections) {
        std::string lack = lack_for_worker(host, voter, election);
        if (lack.empty() && !is_self && election.is_bound())
            lack = Backing{host, voter, election, election.supported()}.lack();
        if (!lack.empty()) return lack;
    }
    return "";
}

bool backs_leading_worker(const Host& host, const Election& election) {
    return lack_for_worker(host, host.self.node, election).empty();
}

std::string name_or_id(const Host& host, NodeId node) {
    const std::string_view name = host.setup.name_of(node);
    return name.empty() ? "node " + std::to_string(node.value) : std::string{name};
}

}  // namespace bellwether::protocol
