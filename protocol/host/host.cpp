#include "protocol/host/host.hpp"

#include <algorithm>
#include <cassert>

#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

// Null unless the candidate is a worker in the table of this voter.
const Life* find_worker(const Host& host, Instance candidate) {
    const bool may_be_known = host.reception != nullptr && host.means_workers(candidate.node);
    return may_be_known ? host.reception->find(candidate.incarnation) : nullptr;
}

bool votes_and_answers(const Host& host, NodeId peer) {
    return host.is_linked(peer) && !host.is_silent(peer) && host.liveness.find(peer)->last.votes;
}

}  // namespace

Host::Host(Setup given, const Durable& stored, Time start)
    : setup(std::move(given)),
      wanted_voters(setup.voters()),
      self{setup.self, stored.incarnation},
      is_voter(setup.own().voter || stored.membership.has(self.node)),
      has_new_disk(stored.new_state && stored.elections.empty()),
      membership(is_voter ? stored.membership : single_list(wanted_voters)),
      mark(membership.mark()),
      quorum(membership),
      now(start),
      liveness(self, is_voter, setup.params),
      recovery(start, std::max(stored.largest_promise, setup.params.lease), stored.new_state),
      floor(stored.floor),
      largest_promise(stored.largest_promise),
      drained_until(stored.drained ? never : long_ago),
      condition{.health = setup.is_checked ? Health::unsure : Health::passes},
      awake_since(start) {
    if (is_worker()) (void)recovery.end_quarantine(never, {});  // It has never promised anything.
    liveness.listen_to(voters_to_hear());
    note_metadata();
}

void Host::change(const Setup& next) {
    assert(next.self == setup.self);
    setup = next;
    liveness.change(setup.params);
    has_joined_last = has_joined_last && wanted_voters == setup.voters();
    wanted_voters = setup.voters();
    liveness.listen_to(voters_to_hear());
    note_metadata();
}

void Host::go_by(const Membership& list) {
    const bool joins = has_joined_last || !membership.has(self.node);
    membership = list;
    has_joined_last = joins && list.has(self.node) && listed_voters() != wanted_voters &&
                      std::ranges::includes(listed_voters(), wanted_voters);
    mark = membership.mark();
    quorum = Quorum{membership};
    liveness.listen_to(voters_to_hear());
}

void Host::learn_mesh(MeshId mesh) {
    if (membership.mesh != MeshId{} || mesh == MeshId{}) return;
    membership.mesh = mesh;
    if (stores()) write();
}

// Those of the list and of the file, and every node that may be on the list of another voter, as long as this one may
// not know the newest.
std::vector<NodeId> Host::voters_to_hear() const {
    std::vector<NodeId> voters = listed_voters();
    const bool may_be_late = is_voter && (recovery.is_new() || wanted_voters != listed_voters());
    for (const Member& member : setup.members) {
        if (member.voter || (member.speaks && may_be_late)) voters.push_back(member.id);
    }
    return voters;
}

void Host::note_metadata() {
    metadata_versions_.clear();
    for (const Member& member : setup.members) {
        metadata_versions_[member.id] = metadata_version(member.metadata);
    }
}

Duration Host::with_round_trip(Duration timeout) const {
    if (!params().timeout_follows_network) return timeout;
    // When a host dies, a voter is asked in all elections at once, and answers one after the other.
    constexpr Duration time_for_a_vote = 250us;
    Duration slowest{};
    for (const auto& [id, peer] : liveness.peers()) {
        if (!liveness.is_linked(peer, now)) continue;
        slowest = std::max(slowest, peer.round_trip + std::ssize(peer.last.elections) * time_for_a_vote);
    }
    return std::min(timeout + slowest, params().lease);
}

const Peer* Host::peer_of(Instance candidate) const {
    if (!means_workers(candidate.node)) return liveness.find(candidate.node);
    const Life* life = find_worker(*this, candidate);
    return life == nullptr ? nullptr : &life->peer;
}

Time Host::promised_until(Instance candidate) const {
    if (!means_workers(candidate.node)) return liveness.promised_until(candidate);
    const Peer* worker = peer_of(candidate);
    return worker == nullptr ? long_ago : worker->heard_until;
}

void Host::promise_with_grant(Instance candidate, const ElectionName& election) {
    if (means_workers(candidate.node)) {
        reception->hear_request(candidate.incarnation, election, now + params().lease);
    } else {
        liveness.hear_request(now, candidate);
    }
}

std::string Host::name_of(NodeId node) const {
    return means_workers(node) ? "a worker" : std::string{setup.name_of(node)};
}

std::string Host::worker_name(Instance candidate) const {
    const Life* life = find_worker(*this, candidate);
    return life == nullptr ? "" : life->name;
}

bool Host::votes() const { return is_voter && !recovery.in_quarantine() && !recovery.is_new(); }

bool Host::is_same_membership(const MembershipMark& other) const {
    return may_lead() ? other == mark : other.voters_hash == mark.voters_hash;
}

bool Host::has_records() const {
    if (!copied) return true;
    return copied->generation == mark.generation && quorum.reached([&](NodeId voter) {
        return voter == self.node || (copied->has(voter) && liveness.find(voter)->last.votes);
    });
}

bool Host::quorum_linked() const {
    return quorum.reached([&](NodeId voter) {
        if (voter == self.node) {
            return true;
        }
        const Heartbeat& last = liveness.find(voter)->last;
        return is_linked(voter) && last.votes && !last.leaving;
    });
}

bool Host::is_quorum_silent() const {
    const auto answers = [&](NodeId voter) {
        return voter == self.node || (votes_and_answers(*this, voter) && !liveness.find(voter)->last.leaving);
    };
    return !quorum.reached(answers) && quorum_linked();
}

NodeId Host::first_voter() const {
    assert(is_worker());
    const auto first =
        std::ranges::find_if(listed_voters(), [&](NodeId voter) { return votes_and_answers(*this, voter); });
    return first == listed_voters().end() ? nobody : *first;
}

Time Host::quorum_linked_until() const {
    return quorum.lasts([&](NodeId voter) {
        return voter == self.node ? now + params().counted_lease() : liveness.link_until(*liveness.find(voter));
    });
}

bool Host::quorum_linked_soon() const {
    return quorum.reached([&](NodeId voter) {
        if (voter == self.node) {
            return true;
        }
        const Heartbeat& last = liveness.find(voter)->last;
        return is_linked(voter) && !last.leaving && (last.votes || last.quarantine || last.new_state);
    });
}

Sent Host::next_sent() {
    last_sent_ = {std::max(ns_of(now), last_sent_.value + 1)};
    return last_sent_;
}

std::uint64_t Host::write() {
    if (is_worker()) return 0;  // Its life ends with its memory, so that is as good as a disk.
    assert(stores());  // What an observer stored when it was a voter stays as it is.
    write_wanted_ = true;
    return last_write_ + 1;
}

std::uint64_t Host::begin_write() {
    write_wanted_ = false;
    return ++last_write_;
}

void Host::decide(Decision decision) {
    decision.self = self.node;
    if (decision.worker.empty() && means_workers(decision.peer)) decision.worker = name_of(decision.peer);
    actions.emplace_back(std::move(decision));
}

void Host::send_to_voters(const Message& message) {
    for (const NodeId voter : listed_voters()) {
        if (voter != self.node) send(voter, message);
    }
}

void Host::end_session(SessionId session) {
    sessions.erase(session);
    actions.emplace_back(SessionOver{session});
}

const std::vector<std::uint8_t>* Host::configured_metadata(NodeId node, std::uint32_t version) const {
    const auto known = metadata_versions_.find(node);
    return known != metadata_versions_.end() && known->second == version ? &setup.member(node).metadata : nullptr;
}

}  // namespace bellwether::protocol
