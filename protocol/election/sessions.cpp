// Where sessions enter an election: whether a leader has work for one, and what it does if it has none. A session is a
// local process that wants to lead. holding.cpp has the rules for the tokens and deadlines of sessions.
//
// A worker is a host that may lead, but has no vote and no disk. Numbers in brackets are rules of
// docs/internals/rules.md.
#include <algorithm>

#include "protocol/election/election.hpp"
#include "protocol/election/holding.hpp"
#include "protocol/peers/stopping.hpp"

namespace bellwether::protocol {

Holding Election::holding() { return {context(), settings_, std::get_if<Leader>(&role_), sessions_, service_}; }

void Election::join(SessionId id, const SessionJoin& wish) {
    last_event_ = host_.now;
    // The new session may want to know the leader, so the node announces it again now, though no program subscribes.
    if (!has_listeners_) leader_view_.repeat();
    if (wish.is_lock && host_.is_voter && voter_.is_free()) hear_last_heartbeats();
    holding().join(id, wish, known_leader().node != nobody);
}

// Reads the last heartbeat of each peer that this election has not heard yet. Otherwise the new election of a lock
// would have to wait for the next heartbeats to learn that the voters support no leader. The last ones tell that
// already: in an election that a heartbeat does not list, its sender supports no node (1.4, 19.18).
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

// Whether this host should hold back its campaign for a better host that the heartbeats do not show as a candidate.
// That happens in two cases, both only where sessions lead.
bool Election::awaits_better_host() const {
    // Workers do not hear each other, so each waits until the voters advise it to campaign (21.8).
    if (host_.is_worker()) return !is_advised();
    // Processes that start on all hosts at once arrive in any order, and the first one shall not win by that. So this
    // host waits briefly for a healthy voter of higher priority that has no session yet (7.16).
    const Session* first = takes_sessions() ? sessions_.front() : nullptr;
    if (first == nullptr || host_.now >= first->patient_until) return false;
    return std::ranges::any_of(host_.possible_leaders(), [&](NodeId voter) {
        if (voter == host_.self.node || !host_.is_linked(voter) || host_.is_silent(voter)) return false;
        const Heartbeat& last = host_.liveness.find(voter)->last;
        const OtherNode* node = others_.find(voter);
        const bool has_process =
            node != nullptr && (node->view.eligible == Eligible::yes || node->view.remarks.hindered != Hindered::no);
        return configured_priority(voter) > rank().priority && !has_process && !last.unfit && !last.draining &&
               !is_stopping(last);
    });
}

// Why this leader should step down although its lease runs, in words for the debug log. The first rule that applies
// gives the reason. The result is "" if a session of this host may keep the token or get the next one.
std::string_view Election::reason_to_let_go() const {
    const Session* first = sessions_.front();
    if (first == nullptr) return "no candidate is left here";
    // Two hosts may have begun a set of shards with different counts, and the two splits of the work must not both run.
    // So this host begins no work while it hears another count, and ends its work if that count is lower (20.2).
    if (const auto rival = rival_count(); rival && (sessions_.holder() == nullptr || rival->count < first->shards))
        return "another host runs this set with another count of shards";
    if (sessions_.holder() != nullptr) return "";  // No rule below interrupts work that has begun.

    // Work that keeps failing on this host, or whose own check does not pass, would probably fail again. So such work
    // starts here only if no other host can take over (25.8, 11.16).
    const auto& leader = std::get<Leader>(role_);
    const bool has_failed_again = sessions_.repeated_failure() == leader.token();
    const bool is_last_choice = has_failed_again || first->condition.health != Health::passes;
    if (is_last_choice && relief() != nobody)
        return has_failed_again ? "the work keeps failing here" : "the check of the work does not pass here";

    // A hand-over waits for a scheduled job to end, so no job begins on a host that should hand over (19.7).
    if (first->is_job) {
        if (is_drained()) return "this host is drained";
        if (condition().health != Health::passes) return "a check does not pass here";
        return preemptor() == nobody ? "" : "a host of higher priority has a call, too";
    }

    // A host with several callers always has one that waits, so without turns it would keep a lock for ever (19.19).
    const bool follows_lock = leader.has_held && sessions_.was_lock();
    if (follows_lock && host_.now >= leader.end_of_turn() && relief() != nobody) return "the turn of this host is over";
    // A drain, or the removal of this voter, waits for the holder of a lock. That wait would never end if the next
    // caller got the lock at once (19.17).
    if (first->is_lock || follows_lock) {
        if (is_drained()) return "this host is drained";
        if (leaves_voters() && relief() != nobody) return "this host leaves the voters";
    }
    return "";
}

// A leader's step where sessions lead: grants the token to the first session. If no session may have the token, the
// leader steps down so that a host with a session can lead (17.10).
void Election::drive_holding(Leader& leader) {
    // This hand-over does not first ask the successor whether it could win. Even if the answer were no, this leader
    // would have no work for which to keep the leadership (17.10).
    const auto hand_over = [&](Reason reason) {
        leader.handover = HandOver{.reason = reason, .phase = HandOver::Phase::expiring};
        drive_handover(leader);
    };
    if (!reason_to_let_go().empty()) return hand_over(Reason::session_ended);
    // An operator has paused the work, so the leader grants no token and steps down. A scheduled job or a lock that has
    // begun may finish first (24.3).
    if (is_paused()) {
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
    // Another host leads. Its heartbeat says if its work needs longer to stop than the configured timeout (17.8).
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
