#include "protocol/jobs/retirement.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <string>

#include "protocol/base/shards.hpp"

namespace bellwether::protocol::jobs {

namespace {

Records open_retirements_named(const Ledger& ledger, const ElectionName& name) {
    Records marks = ledger.marks_of(name);
    std::erase_if(marks, [](const Record* mark) {
        return mark->mark.kind != MarkKind::retirement || mark->stage == Stage::ended;
    });
    return marks;
}

// Why the status has to show this work; "" if it need not.
std::string sign_of_use(const Status& status, const ElectionName& name) {
    for (const ElectionStatus& election : status.elections) {
        if (election.name != name && election.set != name.view()) continue;
        if (election.leader != nobody)
            return "runs on " + status.name_of(election.leader) + ": let a job finish, and stop it on all hosts";
        if (election.unheard_leader != nobody)
            return "may run on " + status.name_of(election.unheard_leader) + ", which this node does not hear";
        if (election.is_paused) return "is paused: remove it from all hosts, and resume it";
        if (election.required) return "is required: take `required` out of its table, and reload";
        if (election.is_retried)
            return "has just failed, and starts again: stop it on all hosts, and wait half a minute";
        if (status.has_applicant(election) || election.lock_awaits_undrain)
            return "has a process that waits to run it: stop it on all hosts";
    }
    const auto job = std::ranges::find(status.jobs, name, &JobStatus::election);
    const bool is_due = job != status.jobs.end() && job->overdue_after_s != 0;
    return is_due ? "must succeed regularly: take `overdue_after` out of its table, and reload" : "";
}

// A call that starts nothing has no leader, so only its note tells that the job is still in use.
bool is_retired(const ElectionName& name, const Status& status, const Ledger& ledger) {
    const auto is_in_force = [&](const Record* mark) {
        return std::ranges::none_of(ledger.of(name),
                                    [&](const Record* record) { return record->since > mark->mark.made_at; });
    };
    return std::ranges::any_of(open_retirements_named(ledger, name), is_in_force) && sign_of_use(status, name).empty();
}

}  // namespace

std::optional<Answer> objection_to_forgetting(const Command& command, const Status& status) {
    const ElectionName& name = command.election;
    const ShardSet* set = status.set_of(name);
    const std::string why =
        set != nullptr ? "is one shard: name its set, " + set->name.str() : sign_of_use(status, name);
    if (why.empty()) return std::nullopt;
    return Answer{command.id, false, "in_use", name.str() + ' ' + why};
}

Records open_retirements(const Ledger& ledger, const ElectionName& name) {
    Records marks = open_retirements_named(ledger, name);
    const auto shard = split_shard_name(name);
    if (const auto set = shard ? ElectionName::parse(shard->set) : std::nullopt) {
        const Records of_set = open_retirements_named(ledger, *set);
        marks.append_range(of_set);
    }
    return marks;
}

void hide_retired(Status& status, const Ledger& ledger, TimeOfDay now) {
    std::set<ElectionName> names;
    const auto consider = [&](const ElectionName& name) {
        if (is_retired(name, status, ledger)) names.insert(name);
    };
    for (const JobStatus& job : status.jobs) consider(job.election);
    for (const ShardSet& set : status.shard_sets) consider(set.name);
    for (const ElectionStatus& election : status.elections) consider(election.name);
    // The node may have dropped an idle election whose faults the history still reports, though never for this long.
    const auto is_recent = [&](const Record* mark) { return now < mark->mark.made_at + std::chrono::hours{1}; };
    for (const ElectionName& name : ledger.marked_names()) {
        if (!names.contains(name) && std::ranges::any_of(open_retirements_named(ledger, name), is_recent))
            consider(name);
    }
    if (names.empty()) return;

    std::erase_if(status.jobs, [&](const JobStatus& job) { return names.contains(job.election); });
    std::erase_if(status.shard_sets, [&](const ShardSet& set) { return names.contains(set.name); });
    std::erase_if(status.elections, [&](const ElectionStatus& election) {
        const auto set = ElectionName::parse(election.set);
        return names.contains(election.name) || (set && names.contains(*set));
    });
    status.forgotten = {std::from_range, names};
}

}  // namespace bellwether::protocol::jobs
