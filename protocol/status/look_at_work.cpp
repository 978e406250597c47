#include <algorithm>
#include <string>
#include <vector>

#include "protocol/history/sentence.hpp"
#include "protocol/status/looks.hpp"
#include "protocol/status/losses.hpp"
#include "protocol/wording.hpp"

namespace bellwether::protocol {

namespace {

Finding failing_job(const ElectionGroup& job, const std::string& host, const std::string& output) {
    return Finding{"job_check_fails",
                   (job.elections.size() == 1 ? "the job " : "the job of ") + job.label +
                       " does not pass its check on " + host + (output.empty() ? "" : ": " + output),
                   "repair what the check of the job tests on " + host}
        .on(host)
        .of(job.elections);
}

// One death of a daemon is what a mesh is there for. It needs a person if it took a job along, or happens again.
bool is_plain_failover(const Status& status, const Loss& loss) {
    return loss.times == 1 && std::all_of(loss.elections.begin(), loss.elections.end(), [&](const ElectionName& name) {
               const ElectionStatus* election = status.find(name);
               return election != nullptr && election->candidate == Candidacy::node;
           });
}

// A program that is killed, or that goes into the background, prints no reason.
std::string remedy_for_failure(const Loss& loss) {
    if (loss.sentence.find(memory_ran_out) != std::string::npos) return "give it more memory";
    if (loss.sentence.find(ended_early) != std::string::npos) {
        return "start the program with its option for the foreground; for one that is meant to end, use --once-per";
    }
    return "the output of the job on that host says why";
}

// `run --restart` is no candidate while it pauses after a failure, so it may still be there.
std::string remedy_for_gone(const Status& status, const ElectionName& service) {
    const bool has_failed = std::ranges::any_of(status.losses, [&](const Loss& loss) {
        return loss.kind == LossKind::job_failed && std::ranges::count(loss.elections, service) > 0;
    });
    const std::string step =
        has_failed ? "repair what makes it fail, and start it again where its `run` has ended" : "start it again";
    return step + "; `bellwether why --election " + service.str() + "` says how it ended";
}

Finding finding_of(const Status& status, const Loss& loss) {
    std::vector<ElectionName> names = loss.elections;
    std::sort(names.begin(), names.end());
    const std::string which = status.label_of(names);
    const std::string often = loss.times == 1 ? "" : text(loss.times) + " times in " + text(loss_memory) + ", last ";
    const std::string when = often + text(loss.ago) + " ago: " + loss.sentence;
    const std::string steadier =
        "if this happens again, take load off the host, repair the network, or raise timing.lease";
    switch (loss.kind) {
        case LossKind::job_killed: return {"job_killed", "the job of " + which + " was killed " + when, steadier};
        case LossKind::job_froze:
            return {"job_froze", "the job of " + which + " froze " + when,
                    "find out what has stopped or blocked that process"};
        case LossKind::job_failed:
            return {"job_failed", "the job of " + which + " failed " + when, remedy_for_failure(loss)};
        case LossKind::job_died:  // A deployment may end one or two like that.
            return Finding{"job_died", "the job of " + which + " died " + when,
                           "the log of that process, or of the kernel, says why"}
                .as(loss.times < 3 ? Severity::info : Severity::warning);
        case LossKind::lease_lost:
            return {"lease_lost", "the leader of " + which + " lost its lease " + when, steadier};
        case LossKind::leader_died: break;
    }
    return Finding{"leader_died", "the leader of " + which + " died " + when, "the logs of that host say why"}.as(
        is_plain_failover(status, loss) ? Severity::info : Severity::warning);
}

// The finding on the last run of a scheduled job ends with its next success, and not minutes later.
bool is_told_by_last_runs(const Status& status, const Loss& loss) {
    const auto is_scheduled = [&](const ElectionName& name) {
        return std::ranges::count(status.jobs, name, &JobStatus::election) > 0;
    };
    return loss.kind == LossKind::job_failed && std::ranges::all_of(loss.elections, is_scheduled);
}

}  // namespace

// Without a majority there are no leaders at all, and a required election has a critical finding.
void look_at_services(Findings& found, const Status& status) {
    if (status.voters_up() < status.quorum) return;
    std::vector<ElectionName> idle;
    for (const ElectionStatus& election : status.elections) {
        if (election.service != Service::no && status.is_idle(election)) idle.push_back(election.name);
    }
    for (const auto& [label, elections] : status.grouped(idle)) {
        const ElectionStatus& first = *status.find(elections.front());
        const std::string lack = (elections.size() == 1 ? "the service " : "the service of ") + label + " runs nowhere";
        if (first.service == Service::stopped) {
            found.push_back({"service_stopped", lack + ": its last process was stopped in order",
                             "start it again; if it is retired, this ends after " + text(forget_after)});
        } else {
            found.push_back({"service_gone", lack + ": its last process is gone", remedy_for_gone(status, first.name)});
        }
        found.back().election = first.name.str();
    }
}

void look_at_job_checks(Findings& found, const Status& status) {
    std::vector<ElectionName> failing;
    for (const ElectionStatus& election : status.elections) {
        if (election.job_condition.health != Health::passes) failing.push_back(election.name);
    }
    for (const ElectionGroup& job : status.grouped(failing)) {
        found.push_back(failing_job(job, status.name, status.find(job.elections.front())->job_condition.text));
    }
    for (const PeerStatus& peer : status.peers) {
        if (!status.hears(peer)) continue;
        for (const ElectionGroup& job : status.grouped(peer.failing_jobs))
            found.push_back(failing_job(job, peer.name, ""));
    }
}

void look_at_losses(Findings& found, const Status& status) {
    for (const Loss& loss : status.losses) {
        if (!is_told_by_last_runs(status, loss)) found.push_back(finding_of(status, loss).of(loss.elections));
    }
}

}  // namespace bellwether::protocol
