// How the recorder writes an account: it begins one when a leader is lost, and completes it when the next is found.
#include <algorithm>
#include <utility>

#include "protocol/history/recorder.hpp"
#include "protocol/history/sentence.hpp"
#include "protocol/host/identity.hpp"

namespace bellwether::protocol {

namespace {

constexpr std::size_t max_campaigns = 16;

// The causes that nodes tell each other, because a node or a person wanted it so.
std::optional<Cause> wish_of(Reason reason) {
    switch (reason) {
        case Reason::stepdown: return Cause::stepdown;
        case Reason::transfer: return Cause::transfer;
        case Reason::drain: return Cause::drain;
        case Reason::shutdown: return Cause::shutdown;
        case Reason::health: return Cause::health;
        case Reason::preempted: return Cause::preempted;
        case Reason::session_ended: return Cause::session_ended;
        default: return std::nullopt;
    }
}

// A leader names the reason for which the one before it has let go. If this node has missed a term, as while it was
// down, that may be another leader than the one that this node knew last.
Reason reason_for_end_of(Term term, const Announcement& said) {
    const bool has_missed_term = said.leader_id != nobody && term_of(said.token).value > term.value + 1;
    return has_missed_term ? Reason::unknown : said.reason;
}

}  // namespace

// A leader whose work is paused, or that is to be no voter any more, makes room as if it were drained.
std::optional<Cause> Recorder::wish(Reason reason, const Track& track) const {
    if (reason == Reason::drain && track.is_paused) return Cause::work_paused;
    const Member* leader = setup_.find(track.leader);
    const bool is_voter = leader != nullptr && leader->voter;
    const bool is_node = track.leader != nobody && track.worker.empty();
    return reason == Reason::drain && is_node && !is_voter ? Cause::removed : wish_of(reason);
}

void Recorder::lose(Time now, const Announcement& said, Track& track) {
    is_lost_new_ = true;
    Loss& loss = track.loss.emplace(Loss{.noticed = now});
    Account& account = loss.account;
    account.election = said.election;
    account.previous = track.leader;
    account.previous_term = track.term;
    account.previous_worker = track.worker;
    account.shards = track.shards;
    account.reason = said.reason;
    account.killed_after = track.killed_after;
    account.overrun = track.overrun;
    add_own_part(now, track, account);
    if (!track.worker.empty()) return lose_worker(now, said, track);
    const auto wish = this->wish(reason_for_end_of(track.term, said), track);
    if (wish == Cause::session_ended && track.leader == setup_.self && track.session_end) {
        account.session_end = track.session_end->cause;
        account.session_silence = now - track.session_end->last_sign;
        account.exit_status = track.session_end->exit_status;
        account.failure = track.session_end->failure;
        account.process_died = track.session_end->has_died;
    }
    const bool is_killed =
        sessions_.is_killed(said.election) || (track.session_end && track.session_end->cause == Cause::lease_late);
    const bool may_lack_lease = wish == Cause::session_ended || (wish && is_killed);
    if (track.leader == nobody) {
        account.cause = Cause::first;
    } else if (may_lack_lease && track.leader == setup_.self && !has_just_paused(now) && !hears_quorum(now)) {
        // A process ends its session, too, because nothing extends its lease any more. So does one in its grace.
        account.cause = Cause::cut_off;
        account.absent = absent(now);
        loss.last_sign = now;
    } else if (wish) {
        account.cause = *wish;
        loss.last_sign = now;
    } else if (track.is_of_last_life) {
        account.unix_ms = past_.last_seen_ms;  // This life has had no sign of that leader.
        if (track.leader != setup_.self) return;
        account.cause = past_.end;
        account.lost_ms = past_.last_seen_ms;
    } else if (track.leader == setup_.self && track.own_end == Cause::health) {
        account.cause = Cause::health;
        account.own_text = stands_aside_text;
        loss.last_sign = now;
    } else if (track.leader == setup_.self) {
        account.cause = track.own_end;
        account.absent = track.outage.value_or(absent(now));
        loss.last_sign = track.led_until;
    } else if (!is_silence_its_own(now, track.leader)) {
        account.cause = absence_of(now, track.leader).value_or(Cause::unknown);
        account.absent = absent(now);
        // A daemon that restarts within the lease is heard again, but not as the leader.
        const Sight& sight = voters_[track.leader];
        const bool has_restarted = track.led_since && sight.heard_before_restart >= *track.led_since;
        loss.last_sign = has_restarted ? sight.heard_before_restart : sight.heard;
        loss.unread_for = pause_just_before(*loss.last_sign);
    }
}

// More voters may be gone since. A leader that has lost its majority keeps the list of the voters that it missed then.
void Recorder::look_around(Time now, Track& track) {
    std::vector<Account::Absence>& known = track.loss->account.absent;
    if (track.leader == setup_.self && !known.empty()) return;
    std::vector<Account::Absence> absent = this->absent(now);
    is_lost_new_ |= absent != known;
    known = std::move(absent);
}

// 16.7. Behind a partial cut, this node sees the end of a leadership only when the supporters give it up.
void Recorder::follow_supporters(Time now, const Announce& announce, Track& track) {
    Loss& loss = *track.loss;
    const Cause cause = loss.account.cause;
    const bool is_presumed = cause == Cause::silent || cause == Cause::ended || cause == Cause::unknown;
    if (is_presumed && track.leader != nobody && announce.unheard_leader == track.leader) {
        if (!loss.term_of_supporters) loss.term_of_supporters = std::max(track.term, announce.term_of_supporters);
        if (announce.term_of_supporters <= *loss.term_of_supporters) {
            is_lost_new_ |= !std::exchange(loss.supported_at, now);
            return;
        }
    }
    if (!loss.supported_at) return;
    // The supporters had heard the leader within a lease. Only they know why it has gone, if they can still be asked.
    loss.last_sign = std::max(loss.last_sign.value_or(long_ago), *loss.supported_at - setup_.params.lease);
    loss.supported_at.reset();
    loss.noticed = now;
    ask_again_at_ = now + 2 * long_absence;
    loss.account.unix_ms = 0;
    if (hears_quorum(now)) loss.account.cause = Cause::unknown;
    is_lost_new_ = true;
}

void Recorder::find(Time now, const Announce& announce, Track& track) {
    const Announcement& said = announce.announcement;
    if (!track.loss) lose(now, said, track);
    follow_supporters(now, announce, track);
    const Loss& loss = *track.loss;
    Account account = loss.account;
    account.unix_ms = 0;
    account.leader = said.leader_id;
    account.token = said.token;
    account.shards = track.shards;
    account.reason = said.reason;
    if (means_worker(said.leader_id)) {
        account.leader_worker = name_of_worker(announce, track);
        if (track.shards != 0 && track.leader != nobody && !is_same_worker(announce, track)) ++workers_.shard_moves;
    }
    // A node names the reason that the last leader gave it. Workers hear each other only through the voters.
    if (track.worker.empty() && account.leader_worker.empty() && account.cause != Cause::work_paused)
        account.cause = wish(reason_for_end_of(track.term, said), track).value_or(account.cause);
    add_own_part(now, track, account);
    const auto campaign = std::ranges::find_if(track.campaigns, [&](const Campaign& each) {
        return each.candidate == account.leader && each.term == account.term();
    });
    const bool is_known = campaign != track.campaigns.end();
    if (loss.last_sign) account.gap = now - *loss.last_sign;
    if (loss.last_sign && is_known) account.detection = campaign->begun - *loss.last_sign;
    if (is_known) account.vote = now - campaign->begun;
    for (const Account::Ballot& ballot : track.ballots) {
        if (ballot.term > account.previous_term && ballot.term <= account.term()) account.ballots.push_back(ballot);
    }
    std::optional<Takeover> takeover;
    if (account.cause == Cause::silent && !track.worker.empty() && track.life != announce.life) {
        takeover = Takeover{.silent = track.life, .at = now, .account = account};
    }
    is_lost_new_ = true;
    track = Track{.leader = account.leader,
                  .term = account.term(),
                  .token = account.token,
                  .led_since = now,
                  .shards = track.shards,
                  .worker = account.leader_worker,
                  .life = announce.life,
                  .work_end = track.work_end,
                  .takeover = std::move(takeover)};
    told_.push_back(std::move(account));
}

// The next process of the same host leads without an election. That is worth an account if the one before has failed,
// died or was killed. So is the new token of a process whose work has made a hand-over fail.
void Recorder::note_grant(Time now, const Decision& grant, Track& track) {
    const auto end = std::exchange(track.session_end, {}).value_or(SessionWitness::End{Cause::session_ended, now});
    const Reason failed_handover = std::exchange(track.failed_handover, {});
    const bool has_ended_well = is_planned(end.cause) && !end.has_died && track.killed_after == Duration{};
    if (term_of(grant.token) != track.term || has_ended_well) return;
    Account account{.election = grant.election,
                    .previous = setup_.self,
                    .previous_term = track.term,
                    .leader = setup_.self,
                    .token = grant.token,
                    .reason = failed_handover,
                    .cause = wish(failed_handover, track).value_or(Cause::session_ended),
                    .gap = Duration{},
                    .shards = track.shards,
                    .killed_after = std::exchange(track.killed_after, {}),
                    .overrun = std::exchange(track.overrun, {})};
    if (failed_handover == Reason::unknown) {
        account.reason = Reason::session_ended;
        account.session_end = end.cause;
        account.session_silence = now - end.last_sign;
        account.exit_status = end.exit_status;
        account.failure = end.failure;
        account.process_died = end.has_died;
    }
    add_own_part(now, track, account);
    told_.push_back(std::move(account));
}

void Recorder::note_kill(const Decision& kill, Track& track) {
    if (kill.term != track.term) return;
    track.killed_after = kill.span;
    track.overrun = kill.overrun;
    if (track.loss) {
        track.loss->account.killed_after = kill.span;
        track.loss->account.overrun = kill.overrun;
    }
    is_lost_new_ = true;
}

void Recorder::tell_absence(Time now, Loss& loss) {
    loss.is_told = true;
    Account& account = told_.emplace_back(loss.account);
    const Time since = loss.last_sign.value_or(loss.noticed) - loss.unread_for;
    if (account.leader == nobody && since != long_ago && since < now) account.age = now - since;
}

// This node led until `ago`. That it heard too few others is no cause if it did not run itself.
void Recorder::end_own(Time now, Duration ago, Track& track) const {
    track.led_until = now - ago;
    if (has_just_paused(now)) {
        track.own_end = pause_.why;
        return;
    }
    track.own_end = hears_quorum(now) ? Cause::unheard : Cause::cut_off;
}

void Recorder::add_own_part(Time now, const Track& track, Account& account) const {
    if (account.own != Cause::unknown) return;
    if (track.is_of_last_life) {
        account.own = past_.end;
        account.own_text = past_.text;
    } else if (has_just_paused(now)) {
        account.own = pause_.why;
        account.own_span = pause_.span;
    } else if (track.slow_disk > Duration{}) {
        account.own = Cause::disk_slow;
        account.own_span = track.slow_disk;
    } else if (condition_.health != Health::passes && track.leader != nobody) {
        account.own = Cause::health;
        account.own_text = condition_.text;
    }
}

void Recorder::note_campaign(Track& track, const Campaign& campaign) const {
    const bool is_known = std::ranges::any_of(track.campaigns, [&](const Campaign& each) {
        return each.candidate == campaign.candidate && each.term == campaign.term;
    });
    if (is_known) return;
    if (track.campaigns.size() == max_campaigns) track.campaigns.erase(track.campaigns.begin());
    track.campaigns.push_back(campaign);
}

// A candidate that repeats its question is judged again: the last verdict counts.
void Recorder::note_ballot(Time now, Track& track, Account::Ballot ballot) {
    is_lost_new_ = true;
    if (ballot.candidate == setup_.self && !track.campaigns.empty() && track.campaigns.back().term == ballot.term) {
        ballot.after = now - track.campaigns.back().begun;
    }
    std::erase_if(track.ballots, [&](const Account::Ballot& each) {
        return each.voter == ballot.voter && each.candidate == ballot.candidate && each.term == ballot.term &&
               each.worker == ballot.worker;
    });
    if (track.ballots.size() == max_ballots) track.ballots.erase(track.ballots.begin());
    track.ballots.push_back(std::move(ballot));
}

}  // namespace bellwether::protocol
