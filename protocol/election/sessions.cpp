// The processes that stand through this host, and which of them acts with which token until when.
// docs/internals/rules.md, "Sessions".
#include <algorithm>
#include <utility>

#include "protocol/election/election.hpp"

namespace bellwether::protocol {

void Election::tell(SessionId session, session::FromNode message) {
    host_.actions.emplace_back(TellSession{session, std::move(message)});
}

void Election::session_ends(SessionId session, const char* word) {
    decide({.rule = Rule::session_left, .session = session, .word = word});
    host_.end_session(session);
}

// --- What becomes of a session ---

void Election::join(SessionId id, const SessionJoin& wish) {
    const Session joining{.id = id,
                          .priority = wish.priority.value_or(Priority{max_priority}),
                          .forks = wish.forks,
                          .metadata = wish.metadata,
                          .metadata_version = metadata_version(wish.metadata),
                          .heard_at = host_.now,
                          .condition = wish.condition,
                          .is_job = wish.once.has_value(),
                          .patient_until = host_.now + (wish.shards == 0 ? wish.patience : patience_of_shards),
                          .is_service = wish.is_service,
                          .shards = wish.shards,
                          .stands_back = wish.stands_back,
                          .pid = wish.pid,
                          .grace = wish.grace};
    sessions_.join(joining);
    if ((wish.is_service || wish.shards != 0) && known_leader().node == nobody) service_.note(joining);
    last_event_ = host_.now;
    tell(id, session::Joined{.session = id.value, .shards = wish.shards, .grace = wish.grace});
    decide({.rule = Rule::session_joined, .have = sessions_.size(), .session = id});
}

bool Election::has_session_for_shard() const {
    const Session* any = sessions_.speaker() != nullptr ? sessions_.speaker() : sessions_.first_waiting();
    return any != nullptr && any->shards != 0;
}

void Election::on_session(const SessionEvent& event) {
    Holder* holder = sessions_.holder();
    const bool is_holder = holder != nullptr && holder->session.id == event.session;
    const auto* alive = std::get_if<SessionAlive>(&event.news);
    const auto* revoked = std::get_if<SessionRevoked>(&event.news);
    const bool resigns = std::holds_alternative<SessionResign>(event.news);
    last_event_ = host_.now;
    if (alive != nullptr) {
        sessions_.hear(event.session, host_.now, alive->condition, alive->priority);
    } else if (revoked != nullptr) {
        sessions_.hear(event.session, host_.now);
        if (is_holder) holder->session.has_ignored_revoke = false;
        if (is_holder && revoked->token == holder->token) {
            decide({.rule = Rule::session_stopped, .session = event.session, .token = holder->token});
            note_kill(*holder, revoked->killed_after, revoked->overrun);
            release_holder("acts no more");
        }
    } else if (is_holder && !resigns) {
        end_holder(*holder, event);
    } else if (is_holder) {
        const auto& resign = std::get<SessionResign>(event.news);
        note_resignation(holder->session, resign);
        note_kill(*holder, resign.killed_after, resign.overrun);
        holder->end = SessionEnd::gone;  // By its own word.
        release_holder("resigned");
    } else if (sessions_.leave(event.session)) {
        // 11.14. A host that has to wait holds no token, and is restarted after a repair all the same.
        if (resigns && holder == nullptr && std::get<SessionResign>(event.news).was_stopped()) sessions_.note_stop();
        session_ends(event.session, resigns ? "resigned" : "is dead or out of sight");
    }
}

// A service that is stopped cleanly says so, or resigns without an end of its work to report.
void Election::note_resignation(const Session& session, const SessionResign& resign) {
    if (resign.was_stopped()) sessions_.note_stop();
    const bool is_clean = resign.was_stopped() || (!resign.exit_status && !resign.late);
    if (session.is_service && is_clean) service_.note_stop();
}

// 17.13. The process reports a kill or an interrupt of its own. Otherwise, work that outlasts its hand-over runs on.
void Election::note_kill(const Holder& holder, Duration reported_after, Overrun reported) {
    if (!holds(holder)) return;
    if (reported_after > Duration{}) {
        sessions_.note_kill(std::max<Duration>(reported_after, 1ms), reported);
    } else if (host_.now >= holder.stop_by) {
        sessions_.note_kill(std::max<Duration>(holder.stop_by - holder.revoked_at, 1ms), Overrun::ran_on);
    } else if (holder.session.has_ignored_revoke) {
        sessions_.note_kill(handover_time(), Overrun::ran_on);
    } else {
        return;
    }
    decide({.rule = Rule::work_killed,
            .peer = host_.self.node,
            .term = term_of(holder.token),
            .span = killed_after(),
            .overrun = overrun()});
}

// Its process is dead; those that it named may live.
void Election::end_holder(Holder& holder, const SessionEvent& event) {
    const bool is_gone = std::holds_alternative<SessionGone>(event.news);
    if (is_gone && !holder.session.forks) {
        holder.end = SessionEnd::gone;
        release_holder("is dead");
        return;
    }
    if (holder.end < SessionEnd::lost) {
        decide({.rule = Rule::session_lost, .session = holder.session.id});
    }
    if (!is_gone) {
        host_.actions.emplace_back(KillHeld{holder.session.id});
        holder.killed = true;
    }
    holder.end = is_gone ? SessionEnd::gone : SessionEnd::lost;
}

// No process here acts with its token any more.
void Election::release_holder(const char* end) {
    const Holder holder = *sessions_.holder();
    sessions_.release();
    if (holder.end != SessionEnd::none) {
        session_ends(holder.session.id, end);
    }
}

// --- What time makes true ---

void Election::drive_sessions() {
    if (sessions_.empty()) {
        return;
    }
    end_silent_sessions();
    if (host_.is_worker() && !takes_sessions()) {  // They have joined before it had the voters' settings.
        for (const SessionId session : sessions_.leave_silent(never)) {
            tell(session, session::Refused{.reason = "node_stands", .text = hosts_stand_text});
            session_ends(session, "may not stand here");
        }
    }
    if (Holder* holder = sessions_.holder()) {
        drive_holder(*holder);
    }
}

// While this node itself stood still, no session counts as silent.
void Election::end_silent_sessions() {
    const Duration timeout = host_.setup.session_timeout;
    const auto is_silent = [&](Time heard) { return host_.now >= std::max(heard, host_.awake_since) + timeout; };
    const auto refuse = [&](SessionId session) {
        decide({.rule = Rule::session_silent, .span = timeout, .session = session});
        tell(session, session::Refused{.reason = "silent", .text = "nothing was heard of it for too long"});
    };
    Holder* holder = sessions_.holder();
    if (holder != nullptr && holder->end == SessionEnd::none && is_silent(holder->session.heard_at)) {
        holder->end = SessionEnd::silent;
        refuse(holder->session.id);
    }
    if (!is_silent(sessions_.heard_since())) {
        return;
    }
    for (const SessionId session : sessions_.leave_silent(host_.now - timeout)) {
        refuse(session);
        session_ends(session, "was silent");
    }
}

// It is the holder of the present leadership.
bool Election::holds(const Holder& holder) const {
    const auto* leader = std::get_if<Leader>(&role_);
    return leader != nullptr && holder.token == leader->token();
}

bool Election::may_be_extended(const Holder& holder) const {
    return holds(holder) && holder.end == SessionEnd::none && host_.now < holder.stop_by;
}

// All shards of a host are extended at the same moments, so that one wake-up and one message serve them all.
Time Election::next_extension(const Holder& holder) const {
    const Duration early =
        holder.session.shards == 0 ? Duration{} : holder.told_at.time_since_epoch() % host_.interval();
    return holder.told_at - early + host_.interval();
}

void Election::drive_holder(Holder& holder) {
    const Duration margin = host_.kill_margin();
    const bool is_extended = may_be_extended(holder);
    if (is_extended) {
        const Time until = lease_until();
        const Time due = std::min(next_extension(holder), holder.valid_until - margin);
        if (host_.now >= due && until > holder.valid_until) extend(holder, until);
    }
    if (!holder.killed && host_.now >= holder.valid_until - margin) {
        kill_held(holder);
    }
    if (!is_extended && host_.now >= holder.valid_until) {
        decide({.rule = Rule::session_ran_out, .session = holder.session.id, .token = holder.token});
        note_kill(holder, {}, {});
        release_holder("ran out of time");
    }
}

void Election::extend(Holder& holder, Time until) {
    holder.valid_until = until;
    holder.told_at = host_.now;
    holder.killed = false;
    tell(holder.session.id, session::Extended{holder.token, until, host_.now});
}

void Election::kill_held(Holder& holder) {
    decide({.rule = Rule::session_killed,
            .span = std::max(holder.valid_until - host_.now, Duration{}),
            .session = holder.session.id,
            .token = holder.token});
    host_.actions.emplace_back(KillHeld{holder.session.id});
    holder.killed = true;
}

// --- Leading through a session ---

// No hand-over interrupts a scheduled job (19.7). So a host begins none if it is drained or unfit, or if a host of
// higher priority has a call, too.
bool Election::has_work() const {
    const Session* first = sessions_.front();
    if (first == nullptr) return false;
    // 20.2. If two counts have begun at the same moment, the higher one gives way.
    if (const auto rival = rival_count(); rival && (sessions_.holder() == nullptr || rival->count < first->shards))
        return false;
    if (!first->is_job || sessions_.holder() != nullptr) return true;
    return !is_drained() && condition().health == Health::passes && preemptor() == nobody;
}

// The first that stands has the token; without any, leadership goes where one does.
void Election::drive_holding(Leader& leader) {
    if (!has_work()) {
        // It has no session for which to lead on if the heir were unable, so it does not ask that one first.
        leader.handover = HandOver{.reason = Reason::session_ended, .phase = HandOver::Phase::expiring};
        drive_handover(leader);
        return;
    }
    if (is_paused()) {  // 24.3
        if (runs_job()) return;
        leader.handover = HandOver{.reason = Reason::drain, .phase = HandOver::Phase::expiring};
        drive_handover(leader);
        return;
    }
    const Holder* holder = sessions_.holder();
    if (holder != nullptr) {
        const bool is_present = holds(*holder) && holder->end == SessionEnd::none;
        if (is_present && holder->stop_by == never) {
            return;
        }
        if (!is_present) {
            return;  // It may act until its time is over.
        }
    }
    // Nothing is begun that would have to be killed at once.
    const bool has_time = host_.now < lease_until() - host_.kill_margin();
    if (has_time && !may_be_believed(leader)) {
        grant(leader);
    }
}

// A token names one holder and one time of holding. A session that is granted the leadership again, because a hand-over
// has failed, gets a new token: its answer for the old one may be on its way, and must not take the new one back.
void Election::grant(Leader& leader) {
    if (leader.has_held && leader.holder == max_holder) {
        leader.handover = HandOver{.reason = Reason::session_ended, .phase = HandOver::Phase::expiring};
        drive_handover(leader);
        return;
    }
    if (leader.has_held) {
        ++leader.holder;
    }
    leader.has_held = true;
    leader.valid_until = long_ago;
    leader.shown_until.reset();
    const Token token = leader.token();
    leader_view_.note_claim(token);
    const Holder& holder = sessions_.grant(token, lease_until(), host_.now);
    service_.note(holder.session);
    decide({.rule = Rule::session_granted,
            .span = holder.valid_until - host_.now,
            .session = holder.session.id,
            .token = token});
    tell(holder.session.id, session::Granted{token, holder.valid_until, host_.now});
}

// While no session acts, a leader of a session election gives no new deadline; nor does any that is not heard.
bool Election::publishes_deadlines(const Leader& leader) const {
    if (!has_listeners_ || (leader.handover && leader.handover->phase == HandOver::Phase::expiring)) {
        return false;
    }
    const Holder* holder = sessions_.holder();
    return !takes_sessions() ||
           (holder != nullptr && holds(*holder) && holder->end == SessionEnd::none && holder->stop_by == never);
}

// 11.3. Whether a process of this host may still act on a deadline that it was shown. While that is not known, the last
// one announced counts.
bool Election::may_be_believed(Leader& leader) {
    if (host_.now < leader.believed_until() && !leader.is_hidden) {
        leader.is_hidden = true;
        host_.actions.emplace_back(HideDeadline{name_, leader.valid_until});
    }
    return host_.now < leader.believed_until();
}

void Election::revoke(Holder& holder, Reason reason, Time stop_by) {
    if (holder.end != SessionEnd::none) {
        return;  // Its process is gone.
    }
    holder.stop_by = stop_by;
    holder.revoked_at = host_.now;
    decide({.rule = Rule::session_revoked,
            .span = std::max(Duration{}, stop_by - host_.now),
            .reason = reason,
            .session = holder.session.id,
            .token = holder.token});
    tell(holder.session.id, session::Revoke{holder.token, reason, stop_by});
}

Duration Election::handover_time() const {
    if (is_leading()) {
        const Session* speaker = sessions_.speaker();
        return time_to_stop(settings_, speaker == nullptr ? Duration{} : speaker->grace);
    }
    // 17.8, by the word of the leader, if this node hears it.
    const KnownLeader leader = known_leader();
    const ElectionView* view = nullptr;
    if (host_.means_workers(leader.node)) {
        const Peer* worker = host_.peer_of({leader.node, leader.life});
        if (worker != nullptr) view = find_view(worker->last, name_);
    } else if (const OtherNode* node = others_.find(leader.node)) {
        view = &node->view;
    }
    return std::max<Duration>(settings_.handover_timeout, view == nullptr ? 0s : view->remarks.handover_s * 1s);
}

// A hand-over is about to let go: no process of this host may still act. One that does not stop in time keeps
// leading, if it is people's wish alone that it should not; else it is extended no more, and its time waited for.
bool Election::holder_has_stopped(Leader& leader) {
    Holder* holder = sessions_.holder();
    if (holder == nullptr) {
        return true;
    }
    const HandOver& handover = *leader.handover;
    const bool must_go =
        host_.leaving || handover.heir == nobody || handover.reason == Reason::session_ended || is_paused();
    if (holder->end != SessionEnd::none) {
        return false;
    }
    const Time stop_by = host_.now + (host_.leaving_at_once ? Duration{} : handover_time());
    if (holder->stop_by == never) {
        revoke(*holder, handover.reason, stop_by);
    } else if (host_.now >= holder->stop_by && !must_go) {
        decide({.rule = Rule::session_late,
                .term = leader.term,
                .span = handover_time(),
                .reason = handover.reason,
                .session = holder->session.id,
                .overrun = Overrun::ran_on});
        others_.pause_longer_for(context(), handover.heir);
        holder->session.has_ignored_revoke = true;
        lead_on(leader, ignored_revoke_text() + "; it leads on");
    } else {
        holder->stop_by = std::min(holder->stop_by, stop_by);
    }
    return false;
}

Time Election::next_session_deadline() const {
    Time next = never;
    const auto consider = [&](Time time) { next = time > host_.now ? std::min(next, time) : next; };
    const auto silent_at = [&](Time heard) { return std::max(heard, host_.awake_since) + host_.setup.session_timeout; };
    if (sessions_.empty()) {
        return next;
    }
    consider(silent_at(sessions_.heard_since()));
    if (const Session* first = sessions_.front()) consider(first->patient_until);
    const auto* leader = std::get_if<Leader>(&role_);
    const Holder* holder = sessions_.holder();
    if (leader != nullptr && !leader->handover) {
        consider(leader->believed_until());  // Then the next one may be granted.
    }
    if (holder == nullptr) {
        return next;
    }
    if (holder->end == SessionEnd::none) {
        consider(silent_at(holder->session.heard_at));
        consider(holder->stop_by);
    }
    if (sleep_.extension) {
        return next;  // The agenda has the rest.
    }
    if (may_be_extended(*holder)) {
        consider(next_extension(*holder));
    }
    if (!holder->killed) {
        consider(holder->valid_until - host_.kill_margin());
    }
    consider(holder->valid_until);
    return next;
}

}  // namespace bellwether::protocol
