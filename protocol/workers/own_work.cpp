#include "protocol/workers/own_work.hpp"

#include <algorithm>
#include <ranges>
#include <utility>
#include <variant>

#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

// --- What the sessions say ---

void OwnWork::join(Time now, SessionId id, const SessionJoin& wish) {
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
    Work& work = works_.try_emplace(name, Work{.record = TrackRecord{trial_}}).first->second;
    if (!is_kept(work, now) || (ends_with_its_process(work, now) && !has_process_for(name))) clear(work);
    if (work.sessions++ == 0) work.shards = wish.shards;
    work.is_service = wish.is_service || wish.shards != 0;
    work.is_lock = wish.is_lock;
    work.reports_end = wish.reports_end;
    work.was_stopped = false;
    seats_[id] = {.work = name,
                  .shards = wish.shards,
                  .shard = shard ? shard->shard : std::uint16_t{},
                  .is_of_package = wish.is_of_package,
                  .tells_late = wish.is_of_package && !wish.reports_end,
                  .reports_start = wish.reports_start};
}

std::optional<WorkEnd> OwnWork::hear(Time now, const SessionEvent& event, bool is_required) {
    std::optional<WorkEnd> end = end_told_by(event);
    const auto found = seats_.find(event.session);
    if (found == seats_.end()) return end;
    Seat& seat = found->second;
    works_.at(seat.work).is_required = is_required;
    const auto* alive = std::get_if<SessionAlive>(&event.news);
    const auto* lost = std::get_if<SessionLost>(&event.news);
    // A token that no work has used shows nothing about that work, like a run that the daemon has cut short.
    const auto* resign = std::get_if<SessionResign>(&event.news);
    if (resign != nullptr && resign->is_unused) seat.run.spared_until = never;
    if (lost != nullptr && lost->why == SessionLost::Why::closed) end = hear_hang_up(now, seat);
    if (alive != nullptr && end && alive->is_unasked) end = hear_unasked_stop(now, seat, *end);
    if (alive != nullptr && seat.run.is_open) {
        hear_alive(now, seat, *alive);
        if (end && is_failure(ending_of(*end))) resting_.insert(event.session);
    }
    if (!end) return std::nullopt;
    hear_end(now, seat, *end);
    return seat.run.end;
}

void OwnWork::hear_alive(Time now, const Seat& seat, const SessionAlive& alive) {
    Work& work = works_.at(seat.work);
    if (alive.has_started) work.record.note_sign_of_life(now, seat.shard);
    if (work.failures.is_forgotten(now)) return;
    if (work.record.age_of(now, seat.shard) >= work.record.early()) {
        work.failures.note_good_minute(now);
        work.unasked_ends.note_good_minute(now);
    }
    if (seat.shards == 0 && !alive.exit_status && work.record.is_any_lasting(now))
        outages_.note(now, seat.work, work.failures.first(), work.failures.last());
}

// Returns the end if the hang-up is a failure. A lock may be released like this, and a deployment may end one run so.
// Then the run stays open, because the death of its process may be seen a moment later.
std::optional<WorkEnd> OwnWork::hear_hang_up(Time now, Seat& seat) {
    Work& work = works_.at(seat.work);
    seat.run.has_hung_up = true;
    if (!seat.run.is_open) return std::nullopt;
    work.record.note_hang_up(now, seat.shard);
    if (work.may_be_lock() || !count_unasked_end(now, seat)) return std::nullopt;
    return WorkEnd{.died = true, .hung_up = true};
}

// The process ends with such a run, so it cannot count them itself. The first is neither a failure nor a clean stop.
WorkEnd OwnWork::hear_unasked_stop(Time now, Seat& seat, WorkEnd end) {
    if (count_unasked_end(now, seat)) {
        end.failure = session::Failure::early;
        return end;
    }
    judge(now, seat, {});
    return {};
}

// Returns whether it is the second early one in a row, or a later one.
bool OwnWork::count_unasked_end(Time now, const Seat& seat) {
    if (!seat.run.is_open || now < seat.run.spared_until) return false;
    Work& work = works_.at(seat.work);
    // The slow start of a run that has lasted counts, too, so that an operator's restarts do not look early.
    const Duration tried = work.record.age_of(now, seat.shard);
    const Duration ran = tried < trial_ ? tried : now - seat.run.granted_at;
    // A late hang-up forgives nothing, because the death of its process may be seen a moment later.
    if (ran < work.record.early() || !seat.run.has_hung_up) {
        work.failures.add(now, seat.run.granted_at, ran);
        work.last_counted = seat.run.token;
    }
    work.unasked_ends.add(now, seat.run.granted_at, ran);
    return work.unasked_ends.repeats(now);
}

void OwnWork::hear_end(Time now, Seat& seat, const WorkEnd& end) {
    Work& work = works_.at(seat.work);
    work.was_stopped |= is_clean_stop(end);
    if (!seat.run.end) seat.run.end = end;
    const bool is_spared = now < seat.run.spared_until;
    if (!seat.run.is_open || (end.died && is_spared)) return;
    // A package gives no status when a service returns. Without `reports_end`, an error may have none either.
    const bool has_returned = end == WorkEnd{} && seat.is_of_package && !seat.tells_late && seat.shards == 0;
    judge(now, seat, has_returned && !is_spared ? WorkEnd{.exit_status = 0} : end);
    if (is_failure(ending_of(end)) || end.late || is_spared) return;
    work.failures.interrupt();
    work.unasked_ends.interrupt();
    // The runs of a lock are too short to last, so a release in good order has to end "fails".
    if (work.may_be_lock() && work.reports_end && work.record.standing(now) == Standing::fails) clear(work);
}

// --- What the daemon decides ---

void OwnWork::see(Time now, Duration lease, Decision& decision) {
    const auto found = seats_.find(decision.session);
    if (found == seats_.end()) return;
    Seat& seat = found->second;
    Run& run = seat.run;
    switch (decision.rule) {
        case Rule::session_revoked: run.spared_until = never; return;
        case Rule::session_killed: run.spared_until = std::max(run.spared_until, now + lease); return;
        case Rule::session_silent:
            if (!run.is_open) return;
            resting_.insert(decision.session);
            return hear_end(now, seat, {.froze = true});
        case Rule::session_granted:
            works_.at(seat.work).record.begin(now, seat.shard, seat.tells_late ? lease : Duration{},
                                              seat.reports_start);
            run = {.token = decision.token, .granted_at = now, .is_open = true};
            break;
        case Rule::session_stopped:
        case Rule::session_ran_out: judge(now, seat, {}); break;
        case Rule::session_left:
            if (run.end && is_failure(ending_of(*run.end))) decision.failure = run.end;
            judge(now, seat, {});
            leave(now, seat);
            seats_.erase(found);
            break;
        default: return;
    }
    resting_.erase(decision.session);
}

// The first end of a run counts. Only the function of a package may return before its trial is over.
void OwnWork::judge(Time now, Seat& seat, const WorkEnd& end) {
    if (!std::exchange(seat.run.is_open, false)) return;
    Work& work = works_.at(seat.work);
    const Duration ran = work.record.age_of(now, seat.shard);
    Ending ending = ending_of(end);
    if (is_failure(ending)) {
        work.last_failure = end;
        work.last_counted = seat.run.token;
        work.failures.add_failure(now, seat.run.granted_at);
    } else if (ending != Ending::succeeded || (!seat.is_of_package && ran < trial_)) {
        ending = now < seat.run.spared_until ? Ending::interrupted : Ending::given_up;
    }
    work.record.end(now, seat.shard, ending);
}

// --- The end of a record ---

void OwnWork::leave(Time now, const Seat& seat) {
    Work& work = works_.at(seat.work);
    work.left_at = now;
    if (--work.sessions == 0 && ends_with_its_process(work, now)) works_.erase(seat.work);
}

// 25.9. The service has failed here and there at the same time, and lasts there now. So the fault was not this host's.
void OwnWork::hear_of(Time now, const std::vector<PastOutage>& outages, bool passes_them_on) {
    for (const PastOutage& outage : outages) {
        const Time first = now - outage.first_failure_ms * 1ms;
        const Time last = now - outage.last_failure_ms * 1ms;
        if (passes_them_on) outages_.note(now, outage.service, first, last);
        const auto found = works_.find(outage.service);
        if (found == works_.end()) continue;
        Work& work = found->second;
        const Time own = work.failures.last();
        const bool was_shared = first - work.record.early() <= own && own <= last + work.record.early();
        // What is told may be some seconds old. A failure in that time has come after the service had lasted.
        const bool is_older = own + 2 * PastOutages::told_for < now;
        if (was_shared && is_older && work.shards == 0 && work.record.fails_without_run(now)) clear(work);
    }
}

void OwnWork::clear(Work& work) const {
    work.record = TrackRecord{trial_};
    work.failures = work.unasked_ends = FailureSeries{work.record.early()};
}

// A session outlives its process while its last deadline runs.
bool OwnWork::has_process_for(const ElectionName& work) const {
    return std::ranges::any_of(seats_, [&](const auto& entry) {
        const Seat& seat = entry.second;
        return seat.work == work && !seat.run.end && !seat.run.has_hung_up;
    });
}

// 25.6. After a clean stop, the next process may be of another release. But a process that ends because one shard has
// failed stops its other shards cleanly, too.
bool OwnWork::ends_with_its_process(const Work& work, Time now) {
    return work.was_stopped &&
           (work.shards == 0 || !work.record.has_just_failed(work.sessions == 0 ? work.left_at : now));
}

// A process leaves for a moment after each run.
bool OwnWork::is_kept(const Work& work, Time now) {
    return work.sessions > 0 || now < work.left_at + work.record.memory();
}

// --- Waiting ---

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

// --- What it says ---

Token OwnWork::repeated_failure(Time now, const ElectionName& service) const {
    const auto found = works_.find(service);
    if (found == works_.end()) return {};
    const Work& work = found->second;
    const bool may_move = work.shards == 0 && !work.is_lock;
    return may_move && work.failures.repeats(now) ? work.last_counted : Token{};
}

// The history has a failure only when the token is free. A worker tells its standing, which says enough if it fails.
std::string OwnWork::resting_work(Time now, bool is_worker) const {
    std::set<std::string> names;
    std::string how;
    for (const SessionId id : resting_) {
        const Seat& seat = seats_.at(id);
        const Work& work = works_.at(seat.work);
        if (is_worker && !work.may_be_lock() && work.record.standing(now) == Standing::fails) continue;
        if (names.insert(seat.work.str()).second) how = ' ' + how_it_failed(*seat.run.end);
    }
    if (names.empty()) return "";
    return joined(std::vector<std::string>{std::from_range, names}) + (names.size() == 1 ? how : "");
}

// A set that was stopped keeps its record for the next process, but is no fault of this host meanwhile.
bool OwnWork::is_shown(const Work& work, Time now) {
    if (work.sessions > 0) return true;
    return !work.may_be_lock() && is_kept(work, now) && (!work.was_stopped || work.record.has_just_failed(now));
}

std::vector<WorkReport> OwnWork::reports(Time now) const {
    std::vector<WorkReport> all;
    for (const auto& [name, work] : works_) {
        if (is_shown(work, now))
            work.record.add_to(all.emplace_back(WorkReport{.name = name, .shards = work.shards}), now);
    }
    return all;
}

std::vector<WorkStatus> OwnWork::status(Time now) const {
    std::vector<WorkStatus> all;
    for (const auto& [name, work] : works_) {
        if (!is_shown(work, now)) continue;
        WorkStatus& status =
            all.emplace_back(WorkStatus{.name = name, .shards = work.shards, .sessions = work.sessions});
        work.record.add_to(status, now);
        status.is_service = !work.may_be_lock();
        if (status.failures > 0) status.last_failure = how_it_failed(work.last_failure);
    }
    return all;
}

}  // namespace bellwether::protocol
