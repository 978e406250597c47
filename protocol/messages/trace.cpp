#include "protocol/messages/trace.hpp"

#include <array>

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

namespace {

struct NamedDecision : Decision {
    std::string peer_name;
    std::string other_name;
};

std::string judged(const NamedDecision& d) {
    switch (d.verdict) {
        case Verdict::granted: return "free";
        case Verdict::bound:
            if (d.other == nobody) return "bound to another count of shards";
            return "bound to " + d.other_name + (d.span == Duration::zero() ? "" : for_more(d.span));
        case Verdict::stale_term: return "term " + text(d.other_term) + " is known";
        case Verdict::voted: return "vote of that term is spent";
        case Verdict::not_standing: return "not heard as a candidate";
        case Verdict::quarantine: return "quarantine" + for_more(d.span);
        case Verdict::new_state: return "state is new";
        case Verdict::membership: return "voter list differs";
        case Verdict::limit: return text(d.have) + " elections known";
    }
    return {};
}

std::string answer(Verdict verdict) { return verdict == Verdict::granted ? "grant" : "refuse (" + text(verdict) + ")"; }

std::string cause_of_handover(const NamedDecision& d) {
    switch (d.reason) {
        case Reason::preempted: return "preempted: " + d.peer_name + " outranks me";
        case Reason::stepdown: return "step down requested";
        case Reason::transfer:
        case Reason::drain:
        case Reason::shutdown: return text(d.reason) + " requested";
        case Reason::session_ended: return "no candidate is left here";
        case Reason::no_quorum: return "no majority renews the lease";
        default: return text(d.reason);
    }
}

std::string heir(const NamedDecision& d) {
    return d.peer == nobody ? "no successor" : "successor " + d.peer_name + " ready";
}

std::string cause_of_letting_go(const NamedDecision& d) {
    const std::string cause = d.reason != Reason::session_ended ? heir(d)
                              : !d.word.empty()                 ? std::string{d.word}
                              : d.have == 0                     ? cause_of_handover(d)
                                                                : "no token is left for the next session";
    return cause + ", the last deadline has passed";
}

std::string known_copy(const NamedDecision& d) {
    if (d.term <= d.other_term) return "peer " + d.peer_name + " knows a later incarnation of mine";
    return "peer " + d.peer_name + " knows a higher ceiling of mine, " + text(d.term) + " > " + text(d.other_term);
}

constexpr std::string_view slow_disk_text = "the disk is slower than the lease";

std::string inability(const NamedDecision& d) {
    if (d.is_disk_slow) return std::string{slow_disk_text};
    return d.need == 0 ? "not eligible" : text(d.have) + " of " + text(d.need) + " would grant";
}

std::string let_go(const NamedDecision& d) { return " -> let go of term " + text(d.term); }

// Layer 1 and the state of the whole node; nothing if the rule is of another group, like those below.
std::string words_of_node(const NamedDecision& d) {
    switch (d.rule) {
        case Rule::quarantine_over: return "quarantine of " + text(d.span) + " over -> vote";
        case Rule::new_state_over:
            return text(d.have) + " voters of old state heard, floor " + text(d.term) + " -> state is whole";
        case Rule::state_is_copy: return known_copy(d) + " -> new state";
        case Rule::outlived: return "peer " + d.peer_name + " knows a later incarnation of mine -> begin a new one";
        case Rule::forgotten: return "nothing for " + text(d.span) + " -> forget, floor " + text(d.term);
        case Rule::limit: return text(d.have) + " elections known -> refuse";
        case Rule::voters_changed:
            return "a list of " + text(d.have) + " voters is " + (d.self == worker_id ? "newer" : "on disk") +
                   " -> go by it";
        case Rule::membership_differs: return "voter list of " + d.peer_name + " differs -> believe none of its votes";
        case Rule::counted_as_voter: return "the newer list of " + d.peer_name + " counts me -> restart as a voter";
        case Rule::other_mesh: return "the state of " + d.peer_name + " is of another mesh -> ignore it";
        case Rule::stands_aside: return "a majority of a mesh that goes first is heard -> stand aside";
        case Rule::stands_aside_no_more: return "no mesh goes first any more -> stop standing aside";
        case Rule::leaving: return "shutdown requested -> leave";
        default: return {};
    }
}

std::string words_of_candidate(const NamedDecision& d) {
    switch (d.rule) {
        case Rule::campaign:
            return text(d.have) + " of " + text(d.need) + " voters free, no better node linked -> campaign for term " +
                   text(d.term);
        case Rule::campaign_as_heir:
            return d.peer_name + " names me as its successor -> campaign for term " + text(d.term);
        case Rule::own_vote_written: return "own vote for term " + text(d.term) + " on disk -> counts";
        case Rule::reply_counted:
            return "reply of " + d.peer_name + ", term " + text(d.term) + ": " + text(d.verdict) + ", " + text(d.have) +
                   " of " + text(d.need) + " -> count";
        case Rule::reply_contradicts:
            return "reply of " + d.peer_name + ", term " + text(d.term) + ": second and different -> keep the first";
        case Rule::win:
            return text(d.have) + " grants of " + text(d.need) + ", lease running for " + text(d.span) +
                   " -> lead term " + text(d.term);
        case Rule::campaign_refused: return "no majority left, " + text(d.have) + " refused" + let_go(d);
        case Rule::campaign_yields:
            return d.peer_name + " outranks me and campaigns for term " + text(d.other_term) + let_go(d);
        case Rule::campaign_of_copy: return "this state turned out to be a copy" + let_go(d);
        case Rule::campaign_of_old_list: return "the voters have changed" + let_go(d);
        case Rule::campaign_late:
            return "no win within " + text(d.span) + (d.is_disk_slow ? ": " + std::string{slow_disk_text} : "") +
                   let_go(d);
        case Rule::campaign_rehearsed: return text(d.have) + " failures in a row -> ask the voters first";
        case Rule::cannot_win: return "the disk does not write, or no majority answers -> let no host wait for me";
        case Rule::can_win_again: return "the disk writes, and a majority answers -> show that I may lead";
        case Rule::cool_down: return text(d.have) + " failures in a row -> cool down for " + text(d.span);
        case Rule::cool_down_over: return "a claim was heard -> end cool-down";
        default: return {};
    }
}

std::string words_of_voter(const NamedDecision& d) {
    switch (d.rule) {
        case Rule::vote_judged:
            return "vote request from " + d.peer_name + ", term " + text(d.term) + ": " + judged(d) + " -> " +
                   answer(d.verdict);
        case Rule::probe_judged: return "probe of " + d.peer_name + ": " + judged(d) + " -> " + answer(d.verdict);
        case Rule::vote_dropped:
            return "vote for " + d.peer_name + " in term " + text(d.term) +
                   " written, but no longer bound to it -> no reply";
        case Rule::bind_to_claim:
            return "claim of " + d.peer_name + ", term " + text(d.term) + ", heard while free -> support it";
        case Rule::free_let_go: return d.peer_name + " let go -> free";
        case Rule::free_ran_out: return "promise to " + d.peer_name + " ran out -> free";
        default: return {};
    }
}

std::string words_of_leader(const NamedDecision& d) {
    switch (d.rule) {
        case Rule::lease_lost: return "lease ran out " + text(d.span) + " ago -> lead no more";
        case Rule::deposed:
            return "claim of " + d.peer_name + ", term " + text(d.term) + " above " + text(d.other_term) +
                   " -> lead no more";
        case Rule::clock_broken:
            return "claim of " + d.peer_name + ", term " + text(d.term) + ", while the own lease runs" +
                   for_more(d.span) + " -> a clock is out of bounds";
        case Rule::handover_prepare: return cause_of_handover(d) + " -> prepare " + d.peer_name;
        case Rule::handover_refused: return "successor " + d.peer_name + " is unable -> lead on";
        case Rule::handover_late: return "successor " + d.peer_name + " silent for " + text(d.span) + " -> lead on";
        case Rule::handover_expire: return heir(d) + " -> no new deadlines, the last passes in " + text(d.span);
        case Rule::handover_let_go: return cause_of_letting_go(d) + let_go(d);
        default: return {};
    }
}

std::string words_of_heir(const NamedDecision& d) {
    switch (d.rule) {
        case Rule::heir_probe: return "prepare from " + d.peer_name + " -> probe the voters";
        case Rule::heir_ready:
            return "prepare from " + d.peer_name + ", " + text(d.have) + " of " + text(d.need) +
                   " would grant -> ready";
        case Rule::heir_unable: return "prepare from " + d.peer_name + ", " + inability(d) + " -> unable";
        case Rule::has_to_wait:
            return "leadership went to " + d.peer_name + ", or failed to -> wait " + text(d.span) +
                   " before it goes there by itself again";
        case Rule::heir_wait:
            return d.peer_name + " names " + d.other_name + " as its successor -> wait " + text(d.span) + " for it";
        default: return {};
    }
}

std::string session(const NamedDecision& d) { return "session " + text(d.session); }
std::string with_token(const NamedDecision& d) { return session(d) + " with token " + text(d.token); }

std::string words_of_session(const NamedDecision& d) {
    switch (d.rule) {
        case Rule::session_joined: return session(d) + " joined, " + text(d.have) + " waiting here -> wait";
        case Rule::session_refused: return session(d) + " would join: " + std::string{d.word} + " -> refuse";
        case Rule::session_granted:
            return session(d) + " is first, no other process may act here -> grant token " + text(d.token) + " for " +
                   text(d.span);
        case Rule::session_revoked:
            return text(d.reason) + ": token " + text(d.token) + " of " + session(d) +
                   " is to end -> revoke it, for an answer within " + text(d.span);
        case Rule::session_stopped: return session(d) + " acts no more with token " + text(d.token) + " -> release it";
        case Rule::session_late: return session(d) + " did not stop within " + text(d.span) + " -> lead on";
        case Rule::session_silent:
            return "nothing of " + session(d) + " for " + text(d.span) + " -> refuse it, extend no more";
        case Rule::session_lost:
            return "process of " + session(d) + " is dead or out of sight -> extend no more, kill what it named, " +
                   "wait up to " + text(d.span);
        case Rule::session_killed:
            return "token " + text(d.token) + " of " + session(d) + " ends in " + text(d.span) +
                   " -> kill what it named";
        case Rule::session_ran_out: return "time of " + with_token(d) + " is over -> release it";
        case Rule::work_killed:
            if (is_cut_short(d.span, d.overrun))
                return "the work on " + d.peer_name + " in term " + text(d.term) + " is cut short -> report it";
            return "the work on " + d.peer_name + " in term " + text(d.term) + " had not stopped within " +
                   text(d.span) + " -> report it (" + std::string{to_string(d.overrun)} + ")";
        case Rule::worker_joined:
            return d.peer_name + " is heard, " + text(d.have) + " of at most " + text(d.need) + " workers -> serve it";
        case Rule::worker_gone: return d.peer_name + (d.has_left ? " has left" : " is silent") + " -> forget it";
        case Rule::worker_silent:
            return d.peer_name + " has not been heard for " + text(d.span) + " -> give it no more work";
        case Rule::worker_back: return d.peer_name + " is heard again -> count on it";
        case Rule::run_failed:
            return "the run with token " + text(d.token) + " on " + d.peer_name + " has failed -> report it";
        case Rule::worker_advised:
            return "free, and " + d.peer_name + " is the best of " + text(d.have) + " -> advise it to campaign";
        case Rule::campaign_advised:
            return text(d.have) + " of " + text(d.need) + " voters are free, and I am advised -> campaign for term " +
                   text(d.term);
        case Rule::worker_stranded:
            return "no majority has accepted this life for " + text(d.span) + " -> begin a new one";
        case Rule::shard_to_move: return d.worker + " has fewer shards -> advise the owner to let go";
        case Rule::workers_keep_failing:
            return "new workers keep failing -> give shards first to those that are " + text(d.span) + " old";
        case Rule::session_left: return session(d) + " " + std::string{d.word} + " -> drop it";
        case Rule::campaign_unmanned: return "no candidate is left here" + let_go(d);
        default: return {};
    }
}

}  // namespace

std::string words(const Decision& decision) {
    return words_with_names(decision, text(decision.peer), text(decision.other));
}

std::string words_with_names(const Decision& decision, const std::string& peer, const std::string& other) {
    const NamedDecision named{decision, decision.worker.empty() ? peer : decision.worker, other};
    constexpr std::array groups{words_of_node,   words_of_candidate, words_of_voter,
                                words_of_leader, words_of_heir,      words_of_session};
    for (const auto group : groups) {
        std::string line = group(named);
        if (!line.empty()) return line;
    }
    return {};
}

std::string_view to_string(Rule rule) {
    constexpr std::array<std::string_view, rule_count> names{"quarantine_over",   "new_state_over",
                                                             "state_is_copy",     "outlived",
                                                             "campaign",          "campaign_as_heir",
                                                             "own_vote_written",  "vote_judged",
                                                             "vote_dropped",      "reply_counted",
                                                             "reply_contradicts", "win",
                                                             "campaign_refused",  "campaign_yields",
                                                             "campaign_of_copy",  "campaign_of_old_list",
                                                             "campaign_late",     "campaign_rehearsed",
                                                             "cool_down",         "cool_down_over",
                                                             "bind_to_claim",     "free_let_go",
                                                             "free_ran_out",      "lease_lost",
                                                             "deposed",           "clock_broken",
                                                             "handover_prepare",  "handover_refused",
                                                             "handover_late",     "handover_expire",
                                                             "handover_let_go",   "heir_probe",
                                                             "heir_ready",        "heir_unable",
                                                             "has_to_wait",       "heir_wait",
                                                             "forgotten",         "limit",
                                                             "voters_changed",    "membership_differs",
                                                             "leaving",           "probe_judged",
                                                             "session_joined",    "session_refused",
                                                             "session_granted",   "session_revoked",
                                                             "session_stopped",   "session_late",
                                                             "session_silent",    "session_lost",
                                                             "session_killed",    "session_ran_out",
                                                             "session_left",      "campaign_unmanned",
                                                             "counted_as_voter",  "other_mesh",
                                                             "work_killed",       "worker_joined",
                                                             "worker_gone",       "worker_advised",
                                                             "campaign_advised",  "worker_stranded",
                                                             "shard_to_move",     "workers_keep_failing",
                                                             "cannot_win",        "can_win_again",
                                                             "stands_aside",      "stands_aside_no_more",
                                                             "worker_silent",     "worker_back",
                                                             "run_failed"};
    return names.at(static_cast<std::size_t>(rule));
}

bool is_notable(Rule rule) {
    switch (rule) {
        case Rule::campaign_rehearsed:  // Perhaps several times a second, for as long as no node can win.
        case Rule::heir_probe:
        case Rule::has_to_wait:
        case Rule::probe_judged:
        case Rule::limit: return false;
        default: return true;
    }
}

std::string_view to_string(RoleName role) {
    constexpr std::array<std::string_view, 3> names{"follower", "candidate", "leader"};
    return names.at(static_cast<std::size_t>(role));
}

std::string words(const RoleChange& change) {
    return "election=" + change.election.str() + " term=" + text(change.term) + " role=" + text(change.role) +
           " leader=" + text(change.leader) + " reason=" + text(change.reason) +
           (change.worker.empty() ? "" : " worker=" + change.worker);
}

}  // namespace bellwether::protocol
