#include "protocol/history/recorder.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "protocol/history/sentence.hpp"

namespace bellwether::protocol {

namespace {

// A mesh that works has a leader again much sooner.
constexpr Duration long_absence = 1500ms;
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

// A daemon that cannot write to its disk leaves, too.
bool tells_of_clean_stop(const Heartbeat& heartbeat) {
    return heartbeat.leaving && std::ranges::count(heartbeat.report.troubles, "disk_fails", &Trouble::code) == 0;
}

}  // namespace

Recorder::Recorder(const Setup& setup, Past past) : past_{std::move(past)}, sessions_{setup.params.lease} {
    go_by(setup);
    for (Account& account : std::exchange(past_.accounts, {})) {
        Track& track = tracks_[account.election];
        track.is_of_last_life = true;
        track.shards = account.shards;
        if (account.leader != nobody) {
            track.leader = account.leader;
            track.term = account.term();
        } else {
            track.leader = account.previous;
            track.term = account.previous_term;
            account.lost_ms = account.unix_ms;
            track.loss = Loss{.is_told = true, .account = std::move(account)};
        }
    }
}

void Recorder::go_by(const Setup& setup) {
    setup_ = setup;
    std::map<NodeId, Sight> voters;
    for (const std::vector<NodeId>& list : {setup.voters(), listed_}) {
        for (const NodeId voter : list) {
            if (voter != setup.self) voters[voter] = voters_[voter];
        }
    }
    voters_ = std::move(voters);
}

void Recorder::see_voters(const std::vector<NodeId>& listed) {
    if (listed == listed_) return;
    listed_ = listed;
    go_by(setup_);
}

void Recorder::see(Time now, const Event& event) {
    if (const auto* received = std::get_if<Received>(&event)) {
        const auto* heartbeat = std::get_if<Heartbeat>(&received->message);
        const auto voter = voters_.find(received->from);
        if (heartbeat == nullptr || voter == voters_.end()) return;
        voter->second.has_history = !heartbeat->version.empty();
        has_returned_ |= now >= voter->second.heard + setup_.params.lease;
        has_returned_ |= !std::exchange(voter->second.votes, heartbeat->votes) && heartbeat->votes;
        voter->second.heard = now;
        voter->second.is_told_to_stop = tells_of_clean_stop(*heartbeat);
    } else if (const auto* down = std::get_if<LinkDown>(&event)) {
        const auto voter = voters_.find(down->peer);
        if (voter != voters_.end() && !down->is_refused) voter->second.broke = now;
    } else if (const auto* of_session = std::get_if<SessionEvent>(&event)) {
        sessions_.see(now, *of_session);
    } else if (const auto* checked = std::get_if<Checked>(&event)) {
        condition_ = checked->condition;
    } else if (const auto* changed = std::get_if<Changed>(&event)) {
        go_by(changed->setup);
    }
}

void Recorder::see(Time now, const Decision& d) {
    if (const auto end = sessions_.see(now, d)) tracks_[d.election].session_end = end;
    switch (d.rule) {
        case Rule::session_granted: return note_grant(now, d, tracks_[d.election]);
        case Rule::work_killed: return note_kill(d, tracks_[d.election]);
        case Rule::campaign:
        case Rule::campaign_as_heir: return note_campaign(tracks_[d.election], {setup_.self, d.term, now});
        case Rule::own_vote_written:
            return note_ballot(now, tracks_[d.election], {setup_.self, setup_.self, d.term, Verdict::granted});
        case Rule::reply_counted:
            return note_ballot(now, tracks_[d.election], {d.peer, setup_.self, d.term, d.verdict});
        case Rule::vote_judged:
            note_campaign(tracks_[d.election], {d.peer, d.term, now});
            return note_ballot(now, tracks_[d.election], {setup_.self, d.peer, d.term, d.verdict});
        case Rule::campaign_late:
            if (!d.word.empty()) tracks_[d.election].slow_disk = d.span;
            return;
        case Rule::lease_lost: return end_own(now, d.span, tracks_[d.election]);
        case Rule::deposed: return end_own(now, {}, tracks_[d.election]);
        case Rule::clock_broken:
            end_own(now, {}, tracks_[d.election]);
            tracks_[d.election].own_end = Cause::clock;
            return;
        // Most elections come again, and then their last leader is worth knowing.
        case Rule::forgotten:
            if (tracks_.size() > 2 * max_elections) tracks_.erase(d.election);
            return;
        default: return;
    }
}

void Recorder::see(Time now, const Announce& announce) {
    const Announcement& said = announce.announcement;
    const Term term = term_of(said.token);
    if (said.leader_id != nobody && term == Term{}) return;  // Only others hear it, so its term is not known here.
    Track& track = tracks_[said.election];
    if (said.leader_id != nobody || announce.shards != 0) track.shards = announce.shards;
    if (said.leader_id == nobody) {
        suspect_brief_leader(now, track);
        if (!track.loss) {
            lose(now, said, track);
            // The others cannot see that a process has failed, and ask only once.
            const Cause session_end = track.loss->account.session_end;
            if (session_end != Cause::unknown && !is_planned(session_end)) tell_absence(*track.loss);
        } else if (track.leader != nobody && !track.loss->is_told) {
            look_around(now, track);
            if (now >= track.loss->noticed + long_absence) tell_absence(*track.loss);
        }
    } else if (said.leader_id != track.leader || term != track.term) {
        find(now, said, track);
    } else {
        // The leader that was known before is heard again.
        if (track.loss && track.loss->is_told) {
            track.loss->account.leader = said.leader_id;
            track.loss->account.token = said.token;
            tell_absence(*track.loss);
        }
        if (std::exchange(track.token, said.token) != said.token) {
            has_returned_ = true;
            track.led_since = now;
        }
        is_lost_new_ |= track.loss.has_value();
        track.loss.reset();
        track.is_of_last_life = false;
    }
}

// The winner of a campaign may have let go again before this node could announce it. Then only the others know of it.
void Recorder::suspect_brief_leader(Time now, Track& track) {
    if (track.campaigns.empty() || now < track.campaigns.back().begun + long_absence) return;
    const Term term = track.campaigns.back().term;
    has_returned_ |= std::exchange(track.suspected, term) != term;
}

// More voters may be gone since. What a leader lost its majority by is known already.
void Recorder::look_around(Time now, Track& track) {
    std::vector<Account::Absence>& known = track.loss->account.absent;
    if (track.leader == setup_.self && !known.empty()) return;
    std::vector<Account::Absence> absent = this->absent(now);
    is_lost_new_ |= absent != known;
    known = std::move(absent);
}

// A leader that is to be no voter any more makes room as if it were drained.
std::optional<Cause> Recorder::wish(Reason reason, const Track& track) const {
    const Member* leader = setup_.find(track.leader);
    const bool is_voter = leader != nullptr && leader->voter;
    return reason == Reason::drain && track.leader != nobody && !is_voter ? Cause::removed : wish_of(reason);
}

void Recorder::lose(Time now, const Announcement& said, Track& track) {
    is_lost_new_ = true;
    Loss& loss = track.loss.emplace(Loss{.noticed = now});
    Account& account = loss.account;
    account.election = said.election;
    account.previous = track.leader;
    account.previous_term = track.term;
    account.shards = track.shards;
    account.reason = said.reason;
    account.killed_after = track.killed_after;
    add_own_part(now, track, account);
    const auto wish = this->wish(said.reason, track);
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
        if (track.leader != setup_.self) return;
        account.cause = past_.end;
        account.lost_ms = past_.last_seen_ms;
    } else if (track.leader == setup_.self) {
        account.cause = track.own_end;
        account.absent = absent(now);
        loss.last_sign = track.led_until;
    } else if (!is_silence_its_own(now, track.leader)) {
        account.cause = absence_of(now, track.leader).value_or(Cause::unknown);
        account.absent = absent(now);
        loss.last_sign = voters_[track.leader].heard;
    }
}

// A pause of this node explains only as much of a silence as it has lasted.
bool Recorder::is_silence_its_own(Time now, NodeId voter) const {
    const auto sight = voters_.find(voter);
    if (!has_just_paused(now) || sight == voters_.end()) return has_just_paused(now);
    return now - pause_.span <= sight->second.heard + setup_.params.lease / 2;
}

void Recorder::find(Time now, const Announcement& said, Track& track) {
    if (!track.loss) lose(now, said, track);
    const Loss& loss = *track.loss;
    Account account = loss.account;
    account.leader = said.leader_id;
    account.token = said.token;
    account.shards = track.shards;
    account.reason = said.reason;
    account.cause = wish(said.reason, track).value_or(account.cause);
    add_own_part(now, track, account);
    const auto campaign = std::find_if(track.campaigns.begin(), track.campaigns.end(), [&](const Campaign& each) {
        return each.candidate == account.leader && each.term == account.term();
    });
    const bool is_known = campaign != track.campaigns.end();
    if (loss.last_sign) account.gap = now - *loss.last_sign;
    if (loss.last_sign && is_known) account.detection = campaign->begun - *loss.last_sign;
    if (is_known) account.vote = now - campaign->begun;
    for (const Account::Ballot& ballot : track.ballots) {
        if (ballot.term > account.previous_term && ballot.term <= account.term()) account.ballots.push_back(ballot);
    }
    is_lost_new_ = true;
    track = Track{.leader = account.leader,
                  .term = account.term(),
                  .token = account.token,
                  .shards = track.shards,
                  .led_since = now};
    told_.push_back(std::move(account));
}

// The next process of the same host leads without an election. That is worth an account if the one before has failed,
// or was killed.
void Recorder::note_grant(Time now, const Decision& grant, Track& track) {
    const auto end = std::exchange(track.session_end, {}).value_or(SessionWitness::End{Cause::session_ended, now});
    if (term_of(grant.token) != track.term || (is_planned(end.cause) && track.killed_after == Duration{})) return;
    Account account{.election = grant.election,
                    .previous = setup_.self,
                    .previous_term = track.term,
                    .leader = setup_.self,
                    .token = grant.token,
                    .reason = Reason::session_ended,
                    .cause = Cause::session_ended,
                    .gap = Duration{},
                    .session_end = end.cause,
                    .session_silence = now - end.last_sign,
                    .exit_status = end.exit_status,
                    .failure = end.failure,
                    .shards = track.shards,
                    .killed_after = std::exchange(track.killed_after, {})};
    add_own_part(now, track, account);
    told_.push_back(std::move(account));
}

void Recorder::note_kill(const Decision& kill, Track& track) {
    if (kill.term != track.term) return;
    track.killed_after = kill.span;
    if (track.loss) track.loss->account.killed_after = kill.span;
    is_lost_new_ = true;
}

void Recorder::tell_absence(Loss& loss) {
    loss.is_told = true;
    told_.push_back(loss.account);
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
    const bool is_known = std::any_of(track.campaigns.begin(), track.campaigns.end(), [&](const Campaign& each) {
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
        return each.voter == ballot.voter && each.candidate == ballot.candidate && each.term == ballot.term;
    });
    if (track.ballots.size() == max_ballots) track.ballots.erase(track.ballots.begin());
    track.ballots.push_back(ballot);
}

// A node that ends closes its connections at once. One that is stopped, cut off or without power does not, and ZeroMQ
// gives up its connection only after two leases.
std::optional<Cause> Recorder::absence_of(Time now, NodeId voter) const {
    const auto found = voters_.find(voter);
    if (found == voters_.end()) return std::nullopt;
    const Time heard = found->second.heard;
    const Time broke = found->second.broke;
    if (broke > heard) return broke < heard + setup_.params.lease ? Cause::ended : Cause::silent;
    return now > heard + setup_.params.lease / 2 ? std::optional{Cause::silent} : std::nullopt;
}

std::vector<Account::Absence> Recorder::absent(Time now) const {
    std::vector<Account::Absence> absent;
    for (const NodeId voter : counted_voters()) {
        const auto cause = absence_of(now, voter);
        if (cause) absent.push_back({voter, voters_.at(voter).is_told_to_stop ? Cause::shutdown : *cause});
    }
    return absent;
}

bool Recorder::hears_quorum(Time now) const {
    const std::size_t voters = counted_voters().size();
    return voters - absent(now).size() > voters / 2;
}

void Recorder::add_to(Status& status, Time now) const {
    for (ElectionStatus& election : status.elections) {
        const auto found = tracks_.find(election.name);
        if (found == tracks_.end()) continue;
        const Track& track = found->second;
        if (!track.loss && track.led_since) election.unchanged_for = now - *track.led_since;
        if (!track.loss || track.loss->noticed == long_ago) continue;
        election.unchanged_for = now - track.loss->noticed;
        election.was_let_go = track.leader != nobody && is_planned(track.loss->account.cause);
    }
}

std::vector<NodeId> Recorder::heard(Time now) const {
    std::vector<NodeId> heard;
    for (const auto& [voter, sight] : voters_) {
        if (sight.has_history && now < sight.heard + setup_.params.lease) heard.push_back(voter);
    }
    return heard;
}

std::optional<std::vector<Recorder::Lost>> Recorder::take_lost() {
    if (!std::exchange(is_lost_new_, false)) return std::nullopt;
    std::vector<Lost> lost;
    for (const auto& [election, track] : tracks_) {
        if (track.leader == nobody || !track.loss || !track.loss->last_sign) continue;
        lost.push_back({.account = track.loss->account, .last_sign = *track.loss->last_sign});
        lost.back().account.ballots = track.ballots;
    }
    return lost;
}

std::vector<Account> Recorder::take() { return std::exchange(told_, {}); }

std::vector<Account> Recorder::take_last() {
    for (auto& [election, track] : tracks_) {
        if (track.loss && !track.loss->is_told && track.leader != nobody) tell_absence(*track.loss);
    }
    return take();
}

}  // namespace bellwether::protocol
