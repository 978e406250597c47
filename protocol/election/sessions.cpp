// Where sessions enter an election: whether a leader has work for one, and what it does if it has none.
// docs/internals/rules.md, "Sessions". holding has the rules for their tokens and deadlines.
#include <algorithm>

#include "protocol/election/election.hpp"
#include "protocol/election/holding.hpp"

namespace bellwether::protocol {

Holding Election::holding() { return {context(), settings_, std::get_if<Leader>(&role_), sessions_, service_}; }

void Election::join(SessionId id, const SessionJoin& wish) {
    last_event_ = host_.now;
    if (!has_listeners_) leader_view_.repeat();  // The session may want to know the leader.
    if (wish.is_lock && host_.is_voter && voter_.is_free()) hear_last_heartbeats();
    holding().join(id, wish, known_leader().node != nobody);
}

// 19.18. A new election would learn only from the next heartbeats that the voters are free. But the last ones tell that
// already, because a heartbeat is complete (1.4).
void Election::hear_last_heartbeats() {
    for (const auto& [id, peer] : host_.liveness.peers()) {
        if (others_.find(id) != nullptr || !host_.is_linked(id) || !peer.is_last_believed()) continue;
        const ElectionView* listed = find_view(peer.last, name_);
        const ElectionView said = listed == nullptr ? ElectionView{} : *listed;
        if (said.stands == Stands::none) hear(peer.last, said);
    }
}

void Election::on_session(const SessionEvent& event) {
    last_event_ = host_.now;
    holding().hear(event);
}

// Two cases in which the heartbeats do not show a better host. Neither arises in an election among the nodes
// themselves.
bool Election::awaits_better_host() const {
    // Workers do not hear each other, so each waits until the voters name it (21.8).
    if (host_.is_worker()) return !is_advised();
    // Processes that start on all hosts at once arrive in any order, and the first one shall not win by that (7.16).
    const Session* first = takes_sessions() ? sessions_.front() : nullptr;
    if (first == nullptr || host_.now >= first->patient_until) return false;
    return std::ranges::any_of(host_.possible_leaders(), [&](NodeId voter) {
        if (voter == host_.self.node || !host_.is_linked(voter) || host_.is_silent(voter)) return false;
        const Heartbeat& last = host_.liveness.find(voter)->last;
        const OtherNode* node = others_.find(voter);
        const bool has_process =
            node != nullptr && (node->view.eligible == Eligible::yes || node->view.remarks.hindered != Hindered::no);
        return configured_priority(voter) > rank().priority && !has_process && !last.unfit && !last.draining &&
               !last.leaving;
    });
}

// No hand-over interrupts a scheduled job (19.7). So a host begins none if it is drained or unfit, or if a host of
// higher priority has a call, too.
bool Election::has_work() const {
    const Session* first = sessions_.front();
    if (first == nullptr) return false;
    // 20.2. If two counts have begun at the same moment, the higher one gives way.
    if (const auto rival = rival_count(); rival && (sessions_.holder() == nullptr || rival->count < first->shards))
        return false;
    // 25.8. The next process of this host would probably fail, too.
    const bool has_failed_again = sessions_.repeated_failure() == std::get<Leader>(role_).token();
    // 11.16. A process whose own check does not pass is a last resort, also on the host that leads already.
    const bool is_last_choice = has_failed_again || first->condition.health != Health::passes;
    if (is_last_choice && sessions_.holder() == nullptr && relief() != nobody) return false;
    if (sessions_.holder() != nullptr) return true;
    if (first->is_job) return !is_drained() && condition().health == Health::passes && preemptor() == nobody;
    const auto& leader = std::get<Leader>(role_);
    const bool follows_lock = leader.has_held && sessions_.was_lock();
    // 19.19. A host with several callers always has one that waits, so it would keep the lock for ever.
    if (follows_lock && host_.now >= leader.end_of_turn() && relief() != nobody) return false;
    // 19.17. A drain or a removal has waited for the last holder of a lock, and must not find the next one in its way.
    if (first->is_lock || follows_lock) return !is_drained() && (!leaves_voters() || relief() == nobody);
    return true;
}

// The first that stands has the token; without any, leadership goes where one does.
void Election::drive_holding(Leader& leader) {
    // It has no session for which to lead on if the heir were unable, so it does not ask that one first.
    const auto hand_over = [&](Reason reason) {
        leader.handover = HandOver{.reason = reason, .phase = HandOver::Phase::expiring};
        drive_handover(leader);
    };
    if (!has_work()) return hand_over(Reason::session_ended);
    if (is_paused()) {  // 24.3
        if (!runs_job()) hand_over(Reason::drain);
        return;
    }
    switch (holding().grant(lease_until())) {
        case Holding::Grant::none: return;
        case Holding::Grant::given: return leader_view_.note_claim(leader.token());
        case Holding::Grant::no_token_left: return hand_over(Reason::session_ended);
    }
}

const ElectionView* Election::view_of_other_leader() const {
    if (is_leading()) return nullptr;
    const KnownLeader leader = known_leader();
    if (host_.means_workers(leader.node)) {
        const Peer* worker = host_.peer_of({leader.node, leader.life});
        return worker == nullptr ? nullptr : find_view(worker->last, name_);
    }
    const OtherNode* node = others_.find(leader.node);
    return node == nullptr ? nullptr : &node->view;
}

Duration Election::handover_time() const {
    if (is_leading()) {
        const Session* speaker = sessions_.speaker();
        if (speaker == nullptr) return time_to_stop(settings_, {});
        return time_to_stop(settings_, speaker->grace) + time_to_give_back(*speaker, settings_, host_);
    }
    // 17.8, by the word of the leader, if this node hears it.
    const ElectionView* view = view_of_other_leader();
    return std::max<Duration>(settings_.handover_timeout, view == nullptr ? 0s : view->remarks.handover_s * 1s);
}

bool Election::has_session_for_shard() const {
    const Session* any = sessions_.speaker() != nullptr ? sessions_.speaker() : sessions_.first_waiting();
    return any != nullptr && any->shards != 0;
}

Token Election::token_of_frozen_session() const {
    const Holder* holder = sessions_.holder();
    return holder != nullptr && holder->end == SessionEnd::silent ? holder->token : Token{};
}

Token Election::token_of_session(SessionId session) const {
    const Holder* holder = sessions_.holder();
    return holder != nullptr && holder->session.id == session ? holder->token : Token{};
}

}  // namespace bellwether::protocol
