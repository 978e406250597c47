// What the recorder of a voter knows of a worker that led. A worker keeps no history and may never come back, so only
// its own last words count: if it has not let go, it fell silent, whatever reason its successor names.
#include <utility>

#include "protocol/history/recorder.hpp"
#include "protocol/history/sentence.hpp"

namespace bellwether::protocol {

namespace {

void add_end(Account& account, const SessionWitness::End& end) {
    account.session_end = end.cause;
    account.exit_status = end.exit_status;
    account.failure = end.failure;
    account.process_died = end.has_died;
}

}  // namespace

// A worker repeats it for a while. It may come after another voter has said that the worker let go.
void Recorder::hear_end_of_work(Time now, const WorkEnd& end) {
    const auto found = tracks_.find(end.election);
    if (found == tracks_.end()) return;
    Track& track = found->second;
    const bool is_known = track.work_end && track.work_end->first == end.token;
    if (is_known || end.token < track.token) return;
    track.work_end = {end.token, SessionWitness::end_on_worker(now, end)};
    if (!track.loss || end.token != track.token || track.loss->account.cause != Cause::session_ended) return;
    add_end(track.loss->account, track.work_end->second);
    is_lost_new_ = true;
    if (track.loss->is_told || !is_planned(track.loss->account.session_end)) tell_absence(*track.loss);
}

void Recorder::lose_worker(Time now, const Announcement& said, Track& track) const {
    Loss& loss = *track.loss;
    if (track.is_of_last_life) return;
    if (const auto wish = said.leader_id == nobody ? this->wish(said.reason, track) : std::nullopt) {
        loss.account.cause = *wish;
        loss.last_sign = now;
        const bool is_reported = track.work_end && track.work_end->first == track.token;
        if (wish == Cause::session_ended && is_reported) add_end(loss.account, track.work_end->second);
        if (wish == Cause::session_ended) loss.account.absent = absent(now);  // Its lease may have lacked them.
    } else if (!has_just_paused(now)) {
        loss.account.cause = Cause::silent;
        loss.account.absent = absent(now);
        loss.last_sign = now - setup_.params.lease;  // The promises to it have just run out.
    }
}

// As note_grant() does for this host.
void Recorder::note_next_process_of_worker(Time now, const Announcement& said, const Track& track) {
    if (track.worker.empty() || !track.work_end || track.work_end->first != track.token) return;
    const SessionWitness::End& end = track.work_end->second;
    if (is_planned(end.cause)) return;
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
