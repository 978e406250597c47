#include "protocol/workers/own_work.hpp"

#include <algorithm>
#include <utility>

#include "protocol/base/shards.hpp"

namespace bellwether::protocol {

void OwnWork::join(Time now, const Setup& setup, SessionId id, const SessionJoin& wish) {
    if (wish.once) return;
    const auto shard = split_shard_name(wish.election, wish.shards);
    const ElectionName name = shard ? ElectionName::parse(shard->set).value_or(wish.election) : wish.election;
    const auto known = works_.find(name);
    if (known == works_.end() || (known->second.sessions == 0 && known->second.shards != wish.shards)) {
        const bool is_full = works_.size() >= max_elections;
        std::erase_if(works_, [&](const auto& entry) {
            return entry.second.sessions == 0 && (is_full || entry.first == name || !is_kept(entry.second, now));
        });
    }
    Work& work = works_.try_emplace(name, Work{.record = TrackRecord{setup.trial}}).first->second;
    if (!is_kept(work, now)) work.record = TrackRecord{setup.trial};
    if (work.sessions++ == 0) work.shards = wish.shards;
    work.is_service = wish.is_service || wish.shards != 0;
    work.was_stopped = false;
    seats_[id] = {.work = name,
                  .shards = wish.shards,
                  .shard = shard ? shard->shard : std::uint16_t{},
                  .is_of_package = wish.is_of_package};
}

void OwnWork::hear(Time now, const SessionEvent& event) {
    const auto found = seats_.find(event.session);
    if (found == seats_.end()) return;
    Seat& seat = found->second;
    const std::optional<WorkEnd> end = end_told_by(event);
    if (!end) return;
    works_.at(seat.work).was_stopped |= is_clean_stop(*end);
    if (!end->died || now >= seat.spared_until) judge(now, seat, *end);
}

void OwnWork::see(Time now, Duration lease, const Decision& decision) {
    const auto found = seats_.find(decision.session);
    if (found == seats_.end()) return;
    Seat& seat = found->second;
    switch (decision.rule) {
        case Rule::session_granted:
            works_.at(seat.work).record.begin(now, seat.shard, seat.is_of_package ? lease : Duration{});
            seat.runs = true;
            seat.spared_until = long_ago;
            return;
        case Rule::session_revoked: seat.spared_until = never; return;
        case Rule::session_killed: seat.spared_until = std::max(seat.spared_until, now + lease); return;
        case Rule::session_silent: return judge(now, seat, {.froze = true});
        case Rule::session_stopped:
        case Rule::session_ran_out: return judge(now, seat, {});
        case Rule::session_left:
            judge(now, seat, {});
            leave(now, seat);
            seats_.erase(found);
            return;
        default: return;
    }
}

// The first end of a run counts. Only the function of a package may return when it has nothing more to do.
void OwnWork::judge(Time now, Seat& seat, const WorkEnd& end) {
    if (!std::exchange(seat.runs, false)) return;
    Work& work = works_.at(seat.work);
    Ending ending = ending_of(end);
    if (is_failure(ending)) {
        work.last_failure = end;
    } else if (ending != Ending::succeeded || !seat.is_of_package) {
        ending = now < seat.spared_until ? Ending::interrupted : Ending::given_up;
    }
    work.record.end(now, seat.shard, ending);
}

// 25.6. After a clean stop, the next process may be of another release. One that ends because of its failures was
// stopped by no person.
void OwnWork::leave(Time now, const Seat& seat) {
    Work& work = works_.at(seat.work);
    work.left_at = now;
    if (--work.sessions == 0 && work.was_stopped && !work.record.has_just_failed(now)) works_.erase(seat.work);
}

// A process leaves for a moment after each run.
bool OwnWork::is_kept(const Work& work, Time now) {
    return work.sessions > 0 || now < work.left_at + work.record.memory();
}

void OwnWork::note_wait(Time now, SessionId id, bool may_lead, bool is_paused) {
    const auto seat = seats_.find(id);
    if (seat == seats_.end()) return;
    Work& work = works_.at(seat->second.work);
    if (may_lead) {
        work.shards = seat->second.shards;  // A process with another count may have started beside the last one.
        work.record.note_offer(now);
    }
    if (is_paused) work.record.note_pause(now);
}

void OwnWork::expect_trial(Time now, const ElectionName& set) {
    if (const auto work = works_.find(set); work != works_.end()) work->second.record.expect_trial(now);
}

std::vector<WorkReport> OwnWork::reports(Time now) const {
    std::vector<WorkReport> all;
    for (const auto& [name, work] : works_) {
        if (!is_kept(work, now) || (work.sessions == 0 && !work.is_service)) continue;
        work.record.add_to(all.emplace_back(WorkReport{.name = name, .shards = work.shards}), now);
    }
    return all;
}

std::vector<WorkStatus> OwnWork::status(Time now) const {
    std::vector<WorkStatus> all;
    for (const auto& [name, work] : works_) {
        if (!is_kept(work, now) || (work.sessions == 0 && !work.is_service)) continue;
        all.push_back({.name = name, .shards = work.shards, .is_service = work.is_service, .sessions = work.sessions});
        work.record.add_to(all.back(), now);
        if (all.back().failures > 0) all.back().last_failure = how_it_failed(work.last_failure);
    }
    return all;
}

}  // namespace bellwether::protocol
