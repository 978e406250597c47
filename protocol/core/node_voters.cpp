// The list of voters: how a node takes a newer one, and how the leader of its election changes it step by step.
// docs/internals/rules.md, "Membership".
#include <algorithm>
#include <utility>

#include "protocol/core/node.hpp"
#include "protocol/host/identity.hpp"
#include "protocol/peers/voter_steps.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

bool leads_voters(const Heartbeat& heartbeat) {
    const ElectionView* view = find_view(heartbeat, voters_election());
    return view != nullptr && view->stands == Stands::leading;
}

// As far as its sender knows: it leads itself, or the sender supports it.
bool knows_as_leader(const Heartbeat& heartbeat, NodeId node) {
    return std::any_of(heartbeat.elections.begin(), heartbeat.elections.end(), [&](const ElectionView& view) {
        return view.supports.node == node || (heartbeat.sender == node && view.stands == Stands::leading);
    });
}

bool has(const std::vector<NodeId>& nodes, NodeId node) {
    return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

// 21.7. This node may miss the worker that leads, and know of it only from other voters.
bool backs_worker(const Host& host, NodeId voter, const Election& election) {
    const Instance worker{worker_id, election.known_leader().life};
    if (worker.incarnation == Incarnation{}) return true;
    const Life* life = host.reception == nullptr ? nullptr : host.reception->find(worker.incarnation);
    if (life != nullptr && !life->reaches(voter)) return false;
    if (voter == host.self.node) return election.supported() == worker;
    const ElectionView* view = find_view(host.liveness.find(voter)->last, election.name());
    return view != nullptr && view->supports == worker;
}

}  // namespace

// --- Taking a list ---

// A newer list is taken from any node of this mesh that goes by it. One that never agreed on a list with others, as its
// state is new or it is an observer, takes that of a whole voter, unless such a voter goes by its own.
void Node::take_newer_list(const Heartbeat& heartbeat) {
    const MembershipMark& theirs = heartbeat.membership;
    const Membership& own = coming_list_ ? *coming_list_ : host_.membership;
    const bool is_foreign = are_different_meshes(heartbeat.mesh, own.mesh);
    if (heartbeat.voters.empty() || (theirs == host_.mark && !is_foreign)) {
        return;
    }
    // A worker stays with the first mesh that it has learnt. It takes no list from a voter that has lost its state,
    // because that voter may not know the present list or the terms that were used (21.7).
    if (host_.is_worker() && (is_foreign || heartbeat.new_state)) return;
    const Membership list{.generation = theirs.generation,
                          .phase = theirs.phase,
                          .lists = {heartbeat.voters},
                          .mesh = heartbeat.mesh == MeshId{} ? own.mesh : heartbeat.mesh};
    if (list.mark() != theirs) {
        return;
    }
    if (is_foreign) {
        if (!coming_list_ && new_state_write_ == 0 && belongs_rather_to(host_, list.mesh))
            begin_list(list, heartbeat.floor);
        return;
    }
    const std::uint64_t known = own.generation;
    bool is_newer = theirs.generation > known;
    if (theirs.generation == known && !coming_list_ && (!host_.is_voter || host_.recovery.is_new())) {
        is_newer = heartbeat.votes &&
                   std::none_of(host_.liveness.peers().begin(), host_.liveness.peers().end(), [&](const auto& entry) {
                       const Peer& peer = entry.second;
                       return peer.last.votes && host_.now < peer.heard_until &&
                              peer.last.membership.voters_hash == host_.mark.voters_hash;
                   });
    }
    if (is_newer) {
        begin_list(list, heartbeat.floor);
    }
}

// 14.8: this node began as an observer, but a list that it has missed counts it. It stores that list with the votes
// that it has kept, and its next life is that of a voter.
void Node::resume_voting(const Heartbeat& heartbeat) {
    if (!kept_ || last_write_of_life_ != 0 || !host_.setup.own().speaks) return;
    const Membership& list = host_.membership;
    const bool has_missed_it = list.has(host_.self.node) && list.generation > kept_->membership.generation;
    if (has_missed_it && heartbeat.membership == host_.mark &&
        !are_different_meshes(list.mesh, kept_->membership.mesh)) {
        host_.decide({.rule = Rule::counted_as_voter, .peer = heartbeat.sender});
        kept_->membership = list;
        kept_->floor = std::max(kept_->floor, heartbeat.floor);
        last_write_of_life_ = host_.begin_write();
        host_.actions.emplace_back(Store{last_write_of_life_, *kept_});
    }
}

// The list carries the highest term that may have been won before it. The two are on disk in one commit.
void Node::begin_list(const Membership& list, Term floor) {
    coming_list_ = list;
    if (host_.may_lead()) host_.floor = std::max(host_.floor, floor);
    if (!host_.stores()) {
        return go_by_coming_list();
    }
    list_write_ = floor_write_ = host_.write();
}

void Node::go_by_coming_list() {
    for (auto& [name, election] : elections_) {
        election.keep_lease();
    }
    host_.go_by(*coming_list_);
    coming_list_.reset();
    settled_from_ = never;
    gauge_.excuse();
    host_.decide({.rule = Rule::voters_changed, .have = host_.listed_voters().size()});
    host_.actions.emplace_back(VotersChanged{host_.listed_voters()});
    host_.publish_within({});
    for (auto& [name, election] : elections_) {
        wake(election);
        election.voters_changed();
    }
    rank_shards_anew();
}

// The voters of another file, for a node that knows of no mesh. It begins as after a restart.
void Node::begin_with_voters_of_file() {
    const Membership list = single_list(host_.wanted_voters);
    const auto& peers = host_.liveness.peers();
    const bool has_agreed =
        is_agreed(host_.membership, host_.recovery.is_new(), host_.floor) ||
        std::any_of(peers.begin(), peers.end(), [](const auto& peer) { return peer.second.last.votes; });
    if (!host_.setup.own().voter || has_agreed || coming_list_ || list.lists == host_.membership.lists) return;
    host_.recovery.begin_new(host_.now);
    begin_list(list, {});
}

// --- Changing it ---

// What the elections go by in this step.
void Node::compare_voters() {
    const std::vector<NodeId>& wanted = host_.wanted_voters;
    const std::vector<NodeId>& listed = host_.listed_voters();
    const auto is_heard = [&](NodeId voter) {
        return voter != host_.self.node && host_.is_linked(voter) &&
               host_.liveness.find(voter)->last.membership == host_.mark;
    };
    const auto agrees = [&](NodeId voter) {
        return voter == host_.self.node || (is_heard(voter) && host_.liveness.find(voter)->last.wanted == wanted);
    };
    const bool all_know_changes = std::none_of(listed.begin(), listed.end(), [&](NodeId voter) {
        return is_heard(voter) && host_.liveness.find(voter)->last.voters.empty();
    });
    host_.may_change_voters = host_.is_voter && host_.membership.has(host_.self.node) && wanted != listed &&
                              all_know_changes && host_.quorum.reached(agrees);
    const bool leads_unlisted = leads_ && !host_.membership.has(host_.self.node);
    // 14.14. As long as no voter that stays is there to take over, the old ones lead on.
    const auto is_replaced_by = [&](const std::vector<NodeId>& next) {
        const auto is_listed = [&](NodeId voter) { return has(listed, voter); };
        const auto can_take_over = [&](NodeId voter) {
            const Member* member = host_.setup.find(voter);
            return is_listed(voter) && is_heard(voter) && (member == nullptr || member->priority > Priority{});
        };
        return !has(next, host_.self.node) &&
               (std::ranges::any_of(next, can_take_over) || std::ranges::all_of(next, is_listed));
    };
    const auto replaces_it = [&](NodeId voter) {
        if (!is_heard(voter)) return false;
        const Heartbeat& last = host_.liveness.find(voter)->last;
        return leads_voters(last) && is_replaced_by(last.wanted);
    };
    host_.is_to_go = host_.is_voter && (leads_unlisted || (host_.may_change_voters && is_replaced_by(wanted)) ||
                                        std::ranges::any_of(listed, replaces_it));
}

void Node::change_voters() {
    const std::pair before{host_.may_change_voters, host_.is_to_go};
    compare_voters();
    if (before != std::pair{host_.may_change_voters, host_.is_to_go}) {
        wake_all();
    }
    const auto place = elections_.find(voters_election());
    if (place == elections_.end()) {
        if (!host_.is_list_unfinished()) return;
        // 13.3. Without room the change waits. A refusal would be a decision in each round, so `settle` would not end.
        if (elections_.size() >= max_elections) make_room();
        if (elections_.size() < max_elections) (void)find_or_create(voters_election());
        return;
    }
    Election* election = &place->second;
    if (!election->leads_without_handover() || coming_list_) {
        return;  // Another list now would make that hand-over fail.
    }
    wake(*election);  // No announcement wakes it, and the lease of a single voter moves with each step.
    const Membership& list = host_.membership;
    const std::uint64_t first = first_generation(election->term());
    const std::uint64_t first_of_next = first_generation({election->term().value + 1});
    if (list.generation < first) {
        // The list of a leader before this one may be on a few disks. From now on it is older than this one.
        return say_list_again(first, list.phase);
    }
    if (!is_list_settled()) {
        return;
    }
    if (list.phase == just_made) {
        return say_list_again(list.generation + 1, known_to_majority);
    }
    if (host_.may_change_voters && list.generation + 2 < first_of_next) {
        if (majority_has_records()) take_step();
        return;
    }
    election->give_up();  // It is done, or the files say something else now, or it goes on in another term.
}

void Node::take_step() {
    const auto is_voter_here = [&](NodeId node) {
        const Peer* peer = host_.liveness.find(node);
        if (host_.is_silent(node)) return false;
        return peer != nullptr && host_.is_linked(node) && peer->last.votes && peer->last.membership == host_.mark;
    };
    const auto may_go = [&](NodeId node) { return node != host_.self.node && !leads_still(node); };
    // Each leadership has a majority of the next list behind it, too.
    const auto stands_behind_leaders = [&](NodeId node) {
        const bool backs_nodes =
            node == host_.self.node || (is_voter_here(node) && supports_the_same(host_.liveness.find(node)->last));
        return backs_nodes && std::ranges::all_of(elections_, [&](const auto& entry) {
                   return backs_worker(host_, node, entry.second);
               });
    };
    const auto is_backed = [&](const std::vector<NodeId>& list) {
        return Quorum{single_list(list)}.reached(stands_behind_leaders);
    };
    const auto voters = next_voters({.present = host_.listed_voters(),
                                     .wanted = host_.wanted_voters,
                                     .may_join = is_voter_here,
                                     .may_go = may_go,
                                     .is_backed = is_backed});
    if (!voters) {
        return;
    }
    Membership next = single_list(*voters);
    next.generation = host_.membership.generation + 1;
    next.phase = just_made;
    next.mesh = host_.membership.mesh;
    begin_list(next, highest_known_term());
}

// With the highest term that is known now: voters may have voted by the list before, until they took this one.
void Node::say_list_again(std::uint64_t generation, std::uint8_t phase) {
    Membership same = host_.membership;
    same.generation = generation;
    same.phase = phase;
    if (same.mesh == MeshId{}) same.mesh = identity_of(host_.listed_voters());
    begin_list(same, highest_known_term());
}

// A leader that this node does not hear is known to a voter that it does hear.
bool Node::leads_still(NodeId node) const {
    const auto& peers = host_.liveness.peers();
    return std::any_of(peers.begin(), peers.end(), [&](const auto& peer) {
        return host_.is_linked(peer.first) && knows_as_leader(peer.second.last, node);
    });
}

// A majority goes by the present list, and did so before every promise that it made under an earlier one has run out.
bool Node::is_list_settled() {
    Duration longest = host_.params().lease;
    const bool is_known = host_.quorum.reached([&](NodeId voter) {
        if (voter == host_.self.node) return true;
        const Heartbeat& last = host_.liveness.find(voter)->last;
        longest = std::max({longest, last.lease, last.largest_promise});
        return host_.is_linked(voter) && last.membership == host_.mark;
    });
    if (settled_from_ == never && is_known) {
        settled_from_ = host_.now + host_.params().outlasting(longest);
    }
    return host_.now >= settled_from_;
}

// 19.9. Else a majority of the next list might know nothing of a slot that was claimed under the list before.
bool Node::majority_has_records() const {
    return host_.quorum.reached([&](NodeId voter) {
        if (voter == host_.self.node) return host_.has_records();
        const Heartbeat& last = host_.liveness.find(voter)->last;
        return last.membership == host_.mark && last.votes && !last.lacks_records;
    });
}

// In each election in which this node is bound to one. And that leader hears the sender: its file may not have it yet.
bool Node::supports_the_same(const Heartbeat& heartbeat) const {
    const auto is_heard_by = [&](Instance leader) {
        if (host_.means_workers(leader.node)) return reception_->find(leader.incarnation)->reaches(heartbeat.sender);
        return leader.node == host_.self.node || leader.node == heartbeat.sender ||
               ack_for({heartbeat.sender, heartbeat.incarnation}, host_.peer_of(leader)->last) != nullptr;
    };
    return std::all_of(elections_.begin(), elections_.end(), [&](const auto& entry) {
        const Instance leader = entry.second.supported();
        const ElectionView* view = find_view(heartbeat, entry.first);
        return leader == Instance{} || (view != nullptr && view->supports == leader && is_heard_by(leader));
    });
}

// Of all votes that this node knows of, its own that are being written among them.
Term Node::highest_known_term() const {
    Term highest = host_.floor;
    for (const auto& [id, peer] : host_.liveness.peers()) {
        highest = std::max(highest, peer.ceiling);
    }
    for (const auto& [name, election] : elections_) {
        highest = std::max(highest, election.record().term);
    }
    return highest;
}

// --- What people are told ---

std::string Node::what_changes_voters() const {
    const std::vector<NodeId>& wanted = host_.wanted_voters;
    const std::vector<NodeId>& listed = host_.listed_voters();
    if (wanted == listed && host_.membership.phase != just_made) return "";
    const auto names = [&](const std::vector<NodeId>& nodes, const auto& which) {
        std::string text;
        for (const NodeId node : nodes) {
            if (!which(node)) continue;
            const std::string_view name = host_.setup.name_of(node);
            text +=
                (text.empty() ? "" : ", ") + (name.empty() ? "node " + std::to_string(node.value) : std::string{name});
        }
        return text;
    };
    const auto last_of = [&](NodeId node) -> const Heartbeat* {
        return node != host_.self.node && host_.is_linked(node) ? &host_.liveness.find(node)->last : nullptr;
    };
    const std::string full = names(listed, [&](NodeId node) {
        if (node == host_.self.node)
            return elections_.size() >= max_elections && !elections_.contains(voters_election());
        const Heartbeat* last = last_of(node);
        return last != nullptr && last->elections.size() >= max_elections &&
               find_view(*last, voters_election()) == nullptr;
    });
    const std::string wait_for_room =
        full.empty() ? ""
                     : "waits for room on " + full + ": the change needs an election of its own, and all " +
                           std::to_string(max_elections) + " are in use, so stop a service or a set of shards";
    if (wanted == listed) return full.empty() ? "waits until a majority has confirmed the new list" : wait_for_room;
    const std::string old = names(listed, [&](NodeId node) { return last_of(node) && last_of(node)->voters.empty(); });
    if (!old.empty()) return "waits until " + old + " can change voters: their daemons are of an older version";
    if (!host_.may_change_voters) {
        const std::string others = names(listed, [&](NodeId node) {
            return node != host_.self.node && (!last_of(node) || last_of(node)->wanted != wanted);
        });
        if (others.empty()) return "waits until the other voters have changed the list";
        return "waits until a majority of the voters has the new voter list; it is missing on " + others;
    }
    std::string text = wait_for_room;
    const auto tell = [&](const char* before, const std::string& nodes, const char* after = "") {
        if (!nodes.empty()) text += (text.empty() ? "" : "; ") + (before + nodes) + after;
    };
    const auto is_added = [&](NodeId node) { return !has(listed, node); };
    const auto is_removed = [&](NodeId node) { return !has(wanted, node); };
    tell("adds ", names(wanted, is_added));
    tell("waits until it hears ", names(wanted, [&](NodeId node) { return is_added(node) && !last_of(node); }));
    tell("may have to wait until ",
         names(listed,
               [&](NodeId node) { return last_of(node) && last_of(node)->wanted != wanted && leads_still(node); }),
         " has this file");
    if (!majority_has_records()) tell("waits until a majority has copied ", "the records of scheduled jobs");
    tell("removes ", names(listed, is_removed));
    tell("waits until another host can lead what ",
         names(listed, [&](NodeId node) { return is_removed(node) && leads_still(node); }),
         " leads, or until a job or lock there has ended");
    return text;
}

}  // namespace bellwether::protocol
