// What keeps workers from their work. The codes are those of nodes; workers with the same obstacle share a finding.
#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/operand.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/looks.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/history/sentence.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

// "the worker w1", "the workers w1 and w2"
std::string the_workers(const std::vector<std::string>& names) {
    return (names.size() == 1 ? "the worker " : "the workers ") + joined(names);
}

std::string with_verb(const std::vector<std::string>& names, const char* one, const char* many) {
    return the_workers(names) + ' ' + (names.size() == 1 ? one : many);
}

// The workers of this obstacle that it keeps from the election.
std::vector<std::string> kept_from(const Status& status, const WorkerObstacle& obstacle,
                                   const ElectionStatus& election) {
    const bool is_of_host = obstacle.fault == WorkerFault::no_majority || obstacle.fault == WorkerFault::drained ||
                            obstacle.fault == WorkerFault::unfit;
    const bool is_of_check = obstacle.fault == WorkerFault::check_fails && obstacle.work == work_of(election);
    std::vector<std::string> names;
    if (!is_of_host && !is_of_check) return names;
    std::ranges::set_intersection(obstacle.workers, hindered_workers(status, election), std::back_inserter(names));
    return names;
}

std::vector<ElectionName> stopped_by(const Status& status, const WorkerObstacle& obstacle) {
    std::vector<ElectionName> names;
    for (const ElectionStatus& election : status.elections) {
        const bool is_stopped = election.leader == nobody && !has_candidate(election);
        if (is_stopped && !kept_from(status, obstacle, election).empty()) names.push_back(election.name);
    }
    const auto never_begun = ElectionName::parse(obstacle.work);
    if (obstacle.fault == WorkerFault::check_fails && never_begun && status.find(*never_begun) == nullptr)
        names.push_back(*never_begun);
    return names;
}

std::vector<ElectionName> elections_of(const Status& status, const std::string& work) {
    std::vector<ElectionName> names;
    for (const ElectionStatus& election : status.elections) {
        if (work_of(election) == work) names.push_back(election.name);
    }
    return names;
}

// The history knows how the runs have ended. If they have failed on no other host, this finding tells all.
Finding failing_work(const Status& status, const WorkerObstacle& obstacle) {
    const std::string hosts = joined(obstacle.workers);
    Finding finding{"job_failed", quoted_work(obstacle.work) + " fails on " + the_workers(obstacle.workers),
                    "the output of the work on " + hosts + " says why; if that is a new release, take it back"};
    finding.elections = elections_of(status, obstacle.work);
    const auto is_failing = [&](const std::string& host) { return std::ranges::contains(obstacle.workers, host); };
    std::vector<const Loss*> losses;
    for (const Loss& loss : status.losses) {
        const bool is_of_work = !loss.elections.empty() && std::ranges::contains(finding.elections, loss.elections[0]);
        if (loss.kind == LossKind::job_failed && is_of_work) losses.push_back(&loss);
    }
    if (losses.size() != 1) return finding;
    const Loss& loss = *losses.front();
    if (loss.failure == session::Failure::none && std::ranges::all_of(loss.hosts, is_failing)) {
        finding.sentence += ": " + failure_text(loss.hosts.front(), loss.failure, loss.exit_status);
        finding.stops = finding.elections;
    }
    return finding;
}

std::optional<Finding> finding_about(const Status& status, const WorkerObstacle& obstacle) {
    const std::vector<std::string>& names = obstacle.workers;
    const std::string hosts = joined(names);
    switch (obstacle.fault) {
        case WorkerFault::no_majority:  // Another finding names the voters that they miss, or that are down.
        case WorkerFault::held_back: return std::nullopt;  // Another obstacle says why.
        case WorkerFault::drained:
            return Finding{"drained", with_verb(names, "is", "are") + " drained",
                           "after the maintenance, run `bellwether undrain " + operand(names.front()) + "`" +
                               (names.size() == 1 ? "" : ", and the same for the others")};
        case WorkerFault::unfit:
            return Finding{"host_check_fails", with_verb(names, "does not pass its", "do not pass their") + " check",
                           "repair what the command of [health] tests on " + hosts};
        case WorkerFault::check_fails:
            return Finding{
                "job_check_fails",
                "the work of " + quoted_work(obstacle.work) + " does not pass its check on " + the_workers(names),
                "repair what the check of the work tests on " + hosts}
                .of(elections_of(status, obstacle.work));
        case WorkerFault::work_fails: return failing_work(status, obstacle);
        case WorkerFault::wrong_clock:
            if (!is_clock_right(status)) return std::nullopt;
            return wrong_clock(the_workers(names), obstacle.detail, status.name);
        case WorkerFault::crashes:
            return Finding{"node_crashes",
                           "the daemon of " + the_workers(names) + " keeps crashing: at least " +
                               amount(too_many_crashes, "time") + " in " + text(crash_memory),
                           remedy_for_crashes(hosts)};
        case WorkerFault::old_key:
            return Finding{"workers_have_old_key", with_verb(names, "uses", "use") + " the old key",
                           "after `keygen --use-new-key workers`, give each the new workers.secret and reload it; only "
                           "then drop the old key"};
        case WorkerFault::trouble: break;
    }
    return finding_of(the_workers(names), Trouble{obstacle.work, obstacle.detail, obstacle.state, obstacle.left_s});
}

// A single worker may vanish at any time, also the last one.
void look_at_loss_of_all(Findings& found, const Status& status) {
    const WorkersStatus& workers = status.workers;
    const bool do_others_hear_one =
        std::ranges::any_of(workers.named, [](const auto& each) { return !each.leads.empty(); });
    if (workers.last_lost.empty() || do_others_hear_one) return;
    std::vector<ElectionName> stopped;
    for (const ElectionStatus& election : status.elections) {
        if (election.leader == nobody && election.was_on_worker) stopped.push_back(election.name);
    }
    if (workers.last_lost.size() == 1 && stopped.empty()) return;
    found.push_back(Finding{"worker_lost",
                            "no worker reaches " + status.name + " any more: " + joined(workers.last_lost) +
                                " fell silent " + text(workers.last_lost_ago) + " ago",
                            "see that the workers run, and that no firewall closes the port for workers of the voters"}
                        .as(workers.last_lost.size() == 1 ? Severity::info : Severity::warning)
                        .stopping(std::move(stopped)));
}

}  // namespace

void look_at_obstacles_of_workers(Findings& found, const Status& status) {
    look_at_loss_of_all(found, status);
    for (WorkerObstacle obstacle : status.workers.obstacles) {
        for (const WorkerStatus& worker : status.workers.named) {
            const bool is_unfinished = obstacle.fault == WorkerFault::drained && !worker.leads.empty();
            if (is_unfinished && std::erase(obstacle.workers, worker.name) > 0)
                found.push_back(unfinished_drain(status, worker.name, worker.leads));
        }
        std::optional<Finding> finding = obstacle.workers.empty() ? std::nullopt : finding_about(status, obstacle);
        if (!finding) continue;
        if (finding->stops.empty()) finding->stops = stopped_by(status, obstacle);
        found.push_back(*std::move(finding));
    }
}

std::vector<ElectionName> stopped_for_lack_of_majority(const Status& status) {
    const auto& all = status.workers.obstacles;
    const auto obstacle = std::ranges::find(all, WorkerFault::no_majority, &WorkerObstacle::fault);
    return obstacle == all.end() ? std::vector<ElectionName>{} : stopped_by(status, *obstacle);
}

void look_at_own_work(Findings& found, const Status& status) {
    for (const WorkStatus& work : status.work) {
        if (work.standing != Standing::fails || !work.is_service) continue;
        const bool waits = work.shards != 0 && work.runs == 0 && work.next_trial >= 1s;
        found.push_back(Finding{"job_failed",
                                quoted_work(work.name.str()) + " fails on " + status.name + ": its last run " +
                                    work.last_failure +
                                    (waits ? "; it asks for a shard on trial in " + text(work.next_trial) : ""),
                                "the output of the work says why; if that is a new release, take it back"}
                            .of(elections_of(status, work.name.str()))
                            .stopping(elections_of(status, work.name.str())));
    }
}

std::string excuses_of_workers(const Status& status, const ElectionStatus& election) {
    std::string all;
    for (const WorkerObstacle& obstacle : status.workers.obstacles) {
        const std::vector<std::string> names = kept_from(status, obstacle, election);
        if (names.empty()) continue;
        all += "; " + with_verb(names, "is", "are") +
               (obstacle.fault == WorkerFault::no_majority ? " without a majority"
                : obstacle.fault == WorkerFault::drained   ? " drained"
                : obstacle.fault == WorkerFault::unfit     ? " failing the check of the host"
                                                           : " failing the check of the work");
    }
    return all;
}

}  // namespace bellwether::protocol
