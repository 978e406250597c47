// The way of a call: candidate, claim, grant, end. docs/rules.md, "Scheduled jobs".
#include <algorithm>
#include <string>
#include <utility>

#include "protocol/jobs/jobs.hpp"
#include "protocol/wording.hpp"

namespace bellwether::protocol::jobs {

using namespace std::chrono_literals;

namespace {

constexpr Duration look_every = 100ms;  // While a call waits. Messages and grants do not wait for it.
constexpr Duration ask_every = 1s;
// A voter that is heard and does not answer, for example because its disk hangs, delays a job by so much.
constexpr Duration patience_for_voters = 1s;
// An ordinary call is over sooner, and needs no explanation.
constexpr Duration explain_after = 250ms;

Hindrance hindrance_by(const Record& rival, const Slot& slot, const Setup& setup) {
    const std::string host = host_name(setup, rival.claim.host.node);
    if (!rival.has_started()) {
        return {"claimed", "the slot of " + rival.slot.text() + " was claimed by " + host + ", and no start is known"};
    }
    const std::string started = "the job of the slot of " + rival.slot.text() + " has started on " + host;
    if (rival.slot.period == slot.period) return {"done", started, true};
    return {"overlap",
            started + " as once per " + period_text(rival.slot.period) + ", which overlaps this slot of " +
                period_text(slot.period) + ": use one duration for an election on all hosts",
            true};
}

// After a long wait the slot is far from the time of the voters, although no clock is wrong.
Hindrance too_late(const Slot& slot, const std::string& waited_for) {
    return {"clock", "it is too late for the slot of " + slot.text() + ": " + waited_for, true};
}

}  // namespace

Time Jobs::drive(Call& call) {
    if (!call.has_joined || call.is_over) return never;
    const bool has_expired = call.lease && now_.steady >= call.lease->valid_until;
    if (call.is_granted) {
        if (has_expired) interrupt(call);
        return has_expired ? never : call.lease->valid_until;
    }
    exchange_.refresh(std::max(call.called_at, now_.steady - ask_every));
    const std::optional<Hindrance> why = hindrance(call);
    if (why && why->is_final) {
        note_other_schedule(call);
        const bool has_outlasted_slot = why->reason == "clock" && now_.steady > call.called_at + clock_tolerance / 2;
        refuse(call, has_outlasted_slot ? too_late(call.slot, call.waits_for) : *why);
        return never;
    }
    set_candidate(call, !why);  // 19.2
    if (why || has_expired) give_back(call);
    if (call.lease && !call.claim) claim(call);
    if (call.claim && may_start(call)) {
        grant(call);
        return call.lease->valid_until;
    }
    explain(call, why ? *why : delay(call));
    return now_.steady + look_every;
}

// --- Whether a call may go on ---

Poll Jobs::poll(const Call& call, std::uint64_t position) const {
    const Exchange::Partner own{.keeps_jobs = true,
                                .has_new_state = has_new_state_,
                                .receipt = {now_.steady, ledger_.is_stored(position) ? position : 0, now_.time_of_day}};
    Poll result{call.slot, now_.time_of_day, call.called_at, position};
    for (const NodeId voter : voters_) {
        result.count(voter, voter == self_.node ? &own : exchange_.find(voter, now_.steady));
    }
    return result;
}

// Of the other claims of its slot, the one that has come furthest.
const Record* Jobs::rival_of(const Call& call) const {
    const Record* rival = nullptr;
    for (const Record* record : ledger_.of(call.election)) {
        const bool is_own = call.claim && call.claim->record.claim == record->claim;
        if (is_own || record->stage == Stage::withdrawn || !record->slot.collides_with(call.slot)) continue;
        if (rival == nullptr || record->stage > rival->stage) rival = record;
    }
    return rival;
}

// The clocks come first: a host that is an hour behind would find each of its slots done, and never say a word.
std::optional<Hindrance> Jobs::hindrance(const Call& call) const {
    if (!call.slot.is_near(now_.time_of_day)) {
        return Hindrance{"clock", too_far_text(call.slot, host_name(setup_, self_.node)), true};
    }
    const Poll voters = poll(call, 0);
    auto of_voters = voters.hindrance(setup_);
    const bool may_still_answer = !voters.is_complete() && now_.steady < call.called_at + patience_for_voters;
    if (of_voters && (of_voters->is_final || may_still_answer)) return of_voters;
    if (const Record* rival = rival_of(call)) return hindrance_by(*rival, call.slot, setup_);
    return of_voters;
}

// What a call without a hindrance waits for.
Hindrance Jobs::delay(const Call& call) const {
    if (call.claim)
        return {"recording", "no majority has written the claim of this host to disk yet: disks may be slow or full"};
    const Token token = leading(call.election);
    for (const Record* record : ledger_.of(call.election)) {
        if (record->stage != Stage::started || record->token != token) continue;
        return {"earlier_job", "the job of an earlier slot (" + record->slot.text() + ") still runs on " +
                                   host_name(setup_, record->claim.host.node)};
    }
    return {"not_leading",
            "no host has claimed the slot, and this call does not lead: its host may be drained or unfit, or another "
            "process leads"};
}

// 19.3. `hindrance` has found no other claim in the replies. A lease that is not being extended would waste the slot.
bool Jobs::may_start(const Call& call) const {
    const Poll voters = poll(call, call.claim->position);
    const bool has_waited = voters.is_complete() || now_.steady >= call.claim->made_at + patience_for_voters;
    const bool is_lease_fresh = now_.steady - call.lease->clock < call.lease->valid_until - now_.steady;
    return voters.has_majority() && has_waited && is_lease_fresh;
}

// --- What becomes of it ---

void Jobs::set_candidate(Call& call, bool is_candidate) {
    if (std::exchange(call.is_candidate, is_candidate) == is_candidate) return;
    emit(SessionEvent{call.id, SessionAlive{.priority = is_candidate ? call.priority : Priority{}}});
}

void Jobs::claim(Call& call) {
    const Record record = new_record(call, Stage::claimed);
    publish(record);
    call.claim = Claim{record, ledger_.position(), now_.steady};
}

void Jobs::grant(Call& call) {
    call.is_granted = true;
    call.claim->record.token = call.lease->token;
    emit(TellSession{call.id, *call.lease});
}

void Jobs::give_back(Call& call) {
    withdraw(call);
    if (const auto lease = std::exchange(call.lease, std::nullopt)) {
        emit(SessionEvent{call.id, SessionRevoked{lease->token}});
    }
}

// 19.4
void Jobs::withdraw(Call& call) {
    if (!call.claim || call.is_granted) return;
    Record record = std::exchange(call.claim, std::nullopt)->record;
    record.stage = Stage::withdrawn;
    publish(record);
}

void Jobs::explain(Call& call, const Hindrance& why) {
    if (now_.steady < call.called_at + explain_after || call.waits_for == why.text) return;
    call.waits_for = why.text;
    emit(TellSession{call.id, session::Pending{why.reason, why.text}});
}

void Jobs::refuse(Call& call, const Hindrance& why) {
    call.waits_for = why.reason == "done" ? "" : why.text;
    end(call);
    emit(TellSession{call.id, session::Refused{why.reason, why.text}});
    emit(SessionEvent{call.id, SessionResign{}});
}

void Jobs::interrupt(Call& call) {
    if (call.is_over) return;
    advance(call, Stage::interrupted);
    end(call);
    emit(TellSession{call.id, session::Refused{"interrupted", "the job has lost the leadership, and is not repeated"}});
    emit(SessionEvent{call.id, SessionLost{}});
}

void Jobs::end(Call& call) {
    if (std::exchange(call.is_over, true)) return;
    withdraw(call);
    if (!call.is_granted && !call.waits_for.empty()) remark(call, "was not started here: " + call.waits_for, true);
}

// --- Records ---

// A claim that is withdrawn from the beginning lets every node report the other duration or time zone.
void Jobs::note_other_schedule(const Call& call) {
    const Record* rival = rival_of(call);
    if (rival == nullptr || rival->slot == call.slot) return;
    const Records records = ledger_.of(call.election);
    const bool is_noted = std::any_of(records.begin(), records.end(), [&](const Record* record) {
        return record->claim.host.node == self_.node && record->slot == call.slot;
    });
    if (!is_noted) publish(new_record(call, Stage::withdrawn));
}

// Only the process knows that the job has started. Without its word the other calls must not take the slot for done.
void Jobs::advance(Call& call, Stage stage, std::uint8_t exit_status) {
    if (!call.is_granted || !call.claim) return;
    Record& record = call.claim->record;
    if (stage <= record.stage || (stage == Stage::interrupted && !record.has_started())) return;
    record.stage = stage;
    record.since = now_.time_of_day;
    record.exit_status = exit_status;
    publish(record);
    if (stage == Stage::started) return remark(call, "has started with token " + text(record.token), false);
    if (stage == Stage::interrupted) return remark(call, "was interrupted", true);
    remark(call, "has ended with status " + std::to_string(exit_status), exit_status != 0);
}

Record Jobs::new_record(const Call& call, Stage stage) {
    return {.election = call.election,
            .claim = {self_, ++last_claim_},
            .slot = call.slot,
            .token = call.lease ? call.lease->token : Token{},
            .stage = stage,
            .since = now_.time_of_day};
}

void Jobs::publish(const Record& record) {
    ledger_.merge(record, now_.steady);
    exchange_.spread(ledger_.position());
    wake();
}

void Jobs::remark(const Call& call, const std::string& what, bool is_warning) {
    emit(Remark{call.election.str() + ": the job of " + call.slot.text() + ' ' + what, is_warning});
}

}  // namespace bellwether::protocol::jobs
