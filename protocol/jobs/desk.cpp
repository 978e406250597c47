#include "protocol/jobs/desk.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "protocol/jobs/exchange.hpp"
#include "protocol/peers/voter_steps.hpp"

namespace bellwether::protocol::jobs {

namespace {

constexpr std::size_t max_waiting_questions = 1024;  // For the disk.

// A worker may write only the records of its own runs. Otherwise it could free a slot that another host has started, or
// block a later slot (23.6).
bool may_write(Instance life, const Record& record, const Ledger& ledger) {
    const bool is_its_own = record.claim.host == life && record.claim.number != 0 && !record.worker.empty();
    if (!is_its_own || record.is_declaration() || record.is_mark()) return false;
    if (record.election == voters_election()) return false;
    if (!record.slot.is_local() && record.slot.utc_offset != Seconds{}) return false;  // It would name a later slot.
    const Record* known = ledger.find(record).record;
    if (known != nullptr && !known->is_run() && record.has_started()) return false;
    return known == nullptr || (known->slot == record.slot && known->details.round == record.details.round);
}

// 23.8. Each voter gives the notes of one slot and reason the same id, so all its copies are one record.
ClaimId id_of_shared_note(const Record& note) {
    std::string what = note.election.str() + ' ' + note.details.reason + ' ' + std::to_string(note.details.round);
    for (const Seconds part : {note.slot.begin.time_since_epoch(), note.slot.period, note.slot.utc_offset}) {
        what += ' ' + std::to_string(part.count());
    }
    return {.host = {worker_id, {fingerprint(what)}}, .number = 0};
}

}  // namespace

void Desk::go_by(const MembershipMark& list, std::size_t voters) {
    list_ = list;
    voters_ = std::max<std::size_t>(voters, 1);
}

// 23.7. Each voter may be told other records, and in the end all have all of them.
std::size_t Desk::room(const Ledger& ledger) const {
    const auto left_of = [](std::size_t limit, std::size_t used) { return limit - std::min(limit, used); };
    return std::min(left_of(max_records_of_workers / voters_, ledger.size_of_workers()),
                    left_of(max_records_of_workers, ledger.size()));
}

// 23.7. A claim would block its slot, and each record stays until its slot is over.
bool Desk::may_add(const Record& record, const Ledger& ledger, TimeOfDay now) const {
    const Seconds furthest = record.is_run() ? clock_tolerance : max_period;
    return room(ledger) > 0 && record.slot.begin <= now + furthest;
}

void Desk::hear(const JobsRequest& request, Route route, Ledger& ledger, Moment now) {
    auto records = decode_records(request.records);
    const auto is_allowed = [&](const Record& record) {
        return may_write({worker_id, request.incarnation}, record, ledger);
    };
    if (request.receiver != self_.incarnation || request.jobs.empty() || !records) return;
    std::uint64_t position = 0;
    bool has_all_claims = true;
    for (Record& record : *records) {
        if (!is_allowed(record)) return;
        if (record.is_note()) record.claim = id_of_shared_note(record);
        // A worker must not date a record far ahead. But the clock of this voter may be the one that is wrong, and all
        // voters would copy a success that it has dated back. So a run may have any time up to the end of its slot.
        const TimeOfDay latest = record.is_run() ? std::max(now.time_of_day, record.slot.end()) : now.time_of_day;
        record.since = std::min(record.since, latest + clock_tolerance);
        if (ledger.find(record).record != nullptr || may_add(record, ledger, now.time_of_day)) {
            ledger.merge(record, now.steady);
        }
        const Ledger::Found kept = ledger.find(record);
        has_all_claims &= kept.record != nullptr || record.stage != Stage::claimed;
        position = std::max(position, kept.position);
    }
    if (!has_all_claims || (!ledger.is_stored(position) && questions_.size() >= max_waiting_questions)) return;
    questions_.emplace(position, Question{request, route})->second.request.records = {};
}

// A question waits only for its own records. So on a slow disk, one that is repeated is answered in time (23.4).
std::vector<Send> Desk::take_answers(const Ledger& ledger, TimeOfDay now) {
    std::vector<Send> answers;
    while (!questions_.empty() && ledger.is_stored(questions_.begin()->first)) {
        const Question question = std::move(questions_.extract(questions_.begin()).mapped());
        answers.push_back({worker_id, answer(question.request, ledger, now), question.route});
    }
    return answers;
}

JobsReply Desk::answer(const JobsRequest& request, const Ledger& ledger, TimeOfDay now) const {
    std::map<ElectionName, std::uint64_t> known;
    for (const FollowedJob& job : request.jobs) known.emplace(job.election, job.after);
    JobsReply reply = reply_to(request, self_, ledger.news_of(known), now);
    reply.jobs = request.jobs;
    reply.membership = list_;
    reply.is_full = room(ledger) < room_for_notes;
    return reply;
}

}  // namespace bellwether::protocol::jobs
