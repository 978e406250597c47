// What the recorder of a voter knows of a worker that led. A worker keeps no history and may never come back, so only
// its own last words count: if it has not let go, it fell silent, whatever reason its successor names.
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/history/recorder.hpp"
#include "protocol/history/sentence.hpp"
#include "protocol/workers/names.hpp"

namespace bellwether::protocol {

namespace {

void add_end(Account& account, const SessionWitness::End& end) {
    account.session_end = end.cause;
    account.exit_status = end.exit_status;
    account.failure = end.failure;
    account.process_died = end.has_died;
}

}  // namespace

void Recorder::hear_worker(Time now, const WorkerHeartbeat& message) {
    if (workers_heard_.insert_or_assign(message.heartbeat.incarnation, now).second)
        std::erase_if(workers_heard_, [&](const auto& heard) { return heard.second + setup_.params.lease < now; });
    for (const WorkEnd& end : message.ends) hear_end_of_work(now, end);
    for (const ElectionView& view : message.heartbeat.elections) hear_of_outage(now, message, view);
}

// A worker repeats it for a while. It may come after another voter has said that the worker let go.
void Recorder::hear_end_of_work(Time now, const WorkEnd& end) {
    const auto found = tracks_.find(end.election);
    if (found == tracks_.end()) return;
    const Track& first = found->second;
    const bool is_known = first.work_end && first.work_end->first == end.token;
    if (is_known || end.token < first.token) return;
    note_end_of_work(now, end, found->second);

    // One process has all shards that a worker owns of a set, and they may be more than its heartbeat has room for.
    const auto shard = split_shard_name(end.election, first.shards);
    if (!shard || !end.froze || end.token != first.token) return;
    for (auto& [name, track] : tracks_) {
        const auto other = track.life == first.life ? split_shard_name(name, track.shards) : std::nullopt;
        const bool is_told = track.work_end && track.work_end->first == track.token;
        if (other && other->set == shard->set && !is_told)
            note_end_of_work(now, {.election = name, .token = track.token, .froze = true}, track);
    }
}

void Recorder::note_end_of_work(Time now, const WorkEnd& end, Track& track) {
    track.work_end = {end.token, SessionWitness::end_on_worker(now, end)};
    if (!track.loss || end.token != track.token || track.loss->account.cause != Cause::session_ended) return;
    add_end(track.loss->account, track.work_end->second);
    is_lost_new_ = true;
    if (track.loss->is_told || !is_planned(track.loss->account.session_end)) tell_absence(now, *track.loss);
}

// A worker that has stopped its work in an outage says so when it is heard again.
void Recorder::hear_of_outage(Time now, const WorkerHeartbeat& message, const ElectionView& view) {
    const bool leads = view.stands == Stands::leading;
    const auto found = leads || view.reason == Reason::no_quorum ? tracks_.find(view.name) : tracks_.end();
    if (found == tracks_.end()) return;
    Track& track = found->second;
    if (!leads && track.takeover && track.takeover->silent == message.heartbeat.incarnation) {
        return correct_takeover(now, track);
    }
    const bool has_led =
        track.life == Incarnation{} ? track.worker == message.name : track.life == message.heartbeat.incarnation;
    if (!has_led) return;
    if (leads) return track.outage.reset();
    track.outage.emplace();
    if (!track.loss || std::exchange(track.loss->account.cause, Cause::cut_off) == Cause::cut_off) return;
    is_lost_new_ = true;
    if (track.loss->is_told) tell_absence(now, *track.loss);
}

// After an outage, another worker may be back first and win. Only the newest account can be given again.
void Recorder::correct_takeover(Time now, Track& track) {
    Takeover takeover = *std::exchange(track.takeover, std::nullopt);
    if (track.loss || track.token != takeover.account.token) return;
    takeover.account.cause = Cause::cut_off;
    takeover.account.age = now - takeover.at;
    told_.push_back(std::move(takeover.account));
}

// After a restart of this node, only the worker's own word tells that it has led before.
bool Recorder::is_same_worker(const Announce& announce, const Track& track) {
    if (track.worker.empty()) return false;
    if (track.life != Incarnation{}) return track.life == announce.life;
    return announce.announcement.leader == track.worker && announce.announcement.reason == Reason::renewed;
}

// One that follows a namesake, or an earlier run of its own daemon, gets a suffix.
std::string Recorder::name_of_worker(const Announce& announce, const Track& track) {
    const std::string& name = announce.announcement.leader;
    if (is_same_worker(announce, track)) return track.worker;
    return name == track.worker && is_worker_name(name) ? with_suffix(name, announce.life) : name;
}

void Recorder::lose_worker(Time now, const Announcement& said, Track& track) const {
    Loss& loss = *track.loss;
    // A voter that lags reads of the next leader before it reads that this worker has let go. The other voters know.
    const auto heard = workers_heard_.find(track.life);
    const bool is_overtaken =
        said.leader_id != nobody && heard != workers_heard_.end() && now < heard->second + setup_.params.lease / 2;
    const bool may_hide_lease = has_just_paused(now) && pause_.span >= setup_.params.lease / 2;
    if (track.outage) {
        loss.account.cause = Cause::cut_off;
        loss.last_sign = now;
    } else if (track.is_of_last_life) {
        loss.account.unix_ms = past_.last_seen_ms;
    } else if (const auto wish = said.leader_id == nobody ? this->wish(said.reason, track) : std::nullopt) {
        loss.account.cause = *wish;
        loss.last_sign = now;
        const bool is_reported = track.work_end && track.work_end->first == track.token;
        if (wish == Cause::session_ended && is_reported) add_end(loss.account, track.work_end->second);
        if (wish == Cause::session_ended) loss.account.absent = absent(now);  // Its lease may have lacked them.
    } else if (!is_overtaken && !may_hide_lease) {
        loss.account.cause = Cause::silent;
        loss.account.absent = absent(now);
        loss.last_sign = now - setup_.params.lease;  // The promises to it have just run out.
        loss.unread_for = pause_just_before(*loss.last_sign);
    }
}

// As note_grant() does for this host.
void Recorder::note_next_process_of_worker(Time now, const Announcement& said, const Track& track) {
    if (track.worker.empty() || !track.work_end || track.work_end->first != track.token) return;
    const SessionWitness::End& end = track.work_end->second;
    if (is_planned(end.cause) && !end.has_died) return;
    Account account{.election = said.election,
                    .previous = worker_id,
                    .previous_term = track.term,
                    .leader = worker_id,
                    .token = said.token,
                    .reason = Reason::session_ended,
                    .cause = Cause::session_ended,
                    .gap = now - end.last_sign,
                    .previous_worker = track.worker,
                    .leader_worker = track.worker};
    add_end(account, end);
    told_.push_back(std::move(account));
}

}  // namespace bellwether::protocol
