#include "node/http/metrics.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/readiness.hpp"
#include "protocol/history/sentence.hpp"
#include "protocol/status/forecast.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::node {
namespace {

using protocol::Duration;
using protocol::ElectionStatus;
using protocol::PeerStatus;

double seconds(Duration duration) { return std::chrono::duration<double>{duration}.count(); }

double counter(const Measured& measured, std::string_view name) {
    return static_cast<double>(measured.status.counter(name));
}

void add_node(Exposition& to, const Measured& measured) {
    const protocol::Status& status = measured.status;
    const auto gauge = [&](std::string_view name, std::string_view help, double value) {
        to.begin(name, "gauge", help);
        to.add({}, value);
    };
    to.begin("node_info", "gauge", "The node, its mesh and the version of its daemon.");
    to.add({{"mesh", status.cluster}, {"node", status.name}, {"version", status.version}}, 1);
    if (!status.is_worker) {
        gauge("survivable_failures",
              "So many more voters may fail, whichever they are, and each election keeps a leader.",
              static_cast<double>(forecast(status).survivable_failures));
    }
    gauge("voters", "Voters in the mesh.", static_cast<double>(status.voters));
    gauge("linked_voters", "Voters that vote and that this node is linked to, itself included.",
          static_cast<double>(status.linked));
    gauge("has_majority", "1 if the linked voters are a majority.", status.quorum_linked ? 1 : 0);
    gauge("votes", "1 if this node votes at present.", status.votes ? 1 : 0);
    gauge("ready", "1 if GET /ready says that this node is ready.", why_not_ready(status).empty() ? 1 : 0);
    gauge("drained", "1 if an operator keeps this node from leading.", status.draining ? 1 : 0);
    gauge("lease_seconds", "The lease of this node.", seconds(status.lease));
    gauge("lease_used_seconds",
          "The longest wait for a renewal of the lease in the last hour; 0 if this node has not led.",
          seconds(status.lease_use.used.value_or(Duration{})));
    to.begin("clock_alarms_total", "counter", "Proofs that a clock is out of bounds.");
    to.add({}, static_cast<double>(status.clock_alarms));
}

// Workers come and go under new names, so none has a label of its own.
std::string label_of_host(const protocol::Status& status, const std::string& name) {
    const bool is_node =
        (name == status.name && !status.is_worker) || std::ranges::contains(status.peers, name, &PeerStatus::name);
    return is_node || name.empty() || !involves_workers(status) ? name : protocol::any_worker;
}

void add_workers(Exposition& to, const protocol::Status& status) {
    const auto add = [&](std::string_view name, std::string_view type, std::string_view help, std::uint64_t value) {
        to.begin(name, type, help);
        to.add({}, static_cast<double>(value));
    };
    if (status.is_worker) add("is_worker", "gauge", "1 on a worker.", 1);
    const protocol::WorkersStatus& workers = status.workers;
    if (workers.limit == 0) return;
    add("workers", "gauge", "Workers that this voter hears.", workers.count);
    add("workers_limit", "gauge", "So many workers this voter serves.", workers.limit);
    const auto missing = std::ranges::count_if(workers.named, [](const auto& each) { return !each.misses.empty(); });
    add("workers_missing_a_voter", "gauge", "Workers that do not reach a voter that is up and serves workers.",
        static_cast<std::uint64_t>(missing));
    add("workers_turned_away_total", "counter", "Heartbeats of workers for which this voter had no room.",
        workers.turned_away);
    add("workers_joined_total", "counter", "Workers that this voter has begun to hear.", workers.joined);
    add("workers_left_total", "counter", "Workers that have stopped cleanly.", workers.left);
    add("workers_lost_total", "counter", "Workers that have fallen silent.", workers.lost);
    add("worker_shard_moves_total", "counter", "Shards that a worker has taken over from another host.",
        workers.shard_moves);
    to.begin("worker_refusals_total", "counter", "What the port for workers has refused.");
    for (const std::string kind : {"keys_refused", "handshakes_refused", "parts_refused", "messages_misplaced",
                                   "messages_over_budget", "sender_forged"}) {
        to.add({{"kind", kind}}, static_cast<double>(status.counter("worker_" + kind)));
    }
    to.begin("ready_workers", "gauge", "Workers that could take over the election now.");
    for (const ElectionStatus& election : status.elections)
        to.add({{"election", election.name.view()}}, static_cast<double>(election.ready_workers));
}

void add_own_work(Exposition& to, const protocol::Status& status) {
    to.begin("work_standing", "gauge", "Whether a service or set is untried, works or fails on this host.");
    for (const protocol::WorkStatus& work : status.work)
        to.add({{"election", work.name.view()}, {"standing", to_string(work.standing)}}, 1);
    to.begin("ready_for", "gauge", "1 if GET /ready/NAME says that this host is ready for that work.");
    for (const protocol::WorkStatus& work : status.work)
        to.add({{"election", work.name.view()}}, why_not_ready_for(status, work.name).empty() ? 1 : 0);
}

// Alerts have delays of their own, and one that fires must not end because this node was frozen for a moment.
protocol::Findings findings_for_alerts(const protocol::Status& status) {
    if (!status.is_waking()) return findings(status);
    protocol::Status as_heard = status;
    as_heard.waking_waits_for.clear();
    return findings(as_heard);
}

void add_findings(Exposition& to, const protocol::Status& status) {
    std::set<std::tuple<std::string, protocol::Severity, std::string>> kinds;
    for (const protocol::Finding& finding : findings_for_alerts(status)) {
        kinds.emplace(finding.code, finding.severity, finding.election);
    }
    to.begin("finding", "gauge", "1 for each kind of finding that `bellwether status` shows on this node.");
    for (const auto& [code, severity, election] : kinds) {
        Exposition::Labels labels{{"code", code}, {"severity", to_string(severity)}};
        if (!election.empty()) labels.emplace_back("election", election);
        to.add(labels, 1);
    }
}

void add_elections(Exposition& to, const Measured& measured) {
    const auto& elections = measured.status.elections;
    const auto each = [&](std::string_view name, std::string_view type, std::string_view help, auto value_of) {
        to.begin(name, type, help);
        for (const ElectionStatus& election : elections) {
            to.add({{"election", election.name.view()}}, static_cast<double>(value_of(election)));
        }
    };
    each("is_leader", "gauge", "1 if this node leads the election.",
         [](const ElectionStatus& election) { return election.role == protocol::RoleName::leader; });
    to.begin("leader_info", "gauge", "The leader of the election, as far as this node knows.");
    for (const ElectionStatus& election : elections) {
        if (election.leader == protocol::nobody) continue;
        const std::string leader = is_worker(measured.status, election.leader)
                                       ? protocol::any_worker
                                       : measured.status.name_of(election.leader);
        to.add({{"election", election.name.view()}, {"leader", leader}}, 1);
    }
    each("lacks_leader", "gauge", "1 if the election should have a leader, and this node knows none.",
         [&](const ElectionStatus& election) { return measured.status.lacks_leader(election); });
    to.begin("shard_info", "gauge", "The election is a shard of this set.");
    for (const ElectionStatus& election : elections) {
        if (election.set.empty()) continue;
        const std::string shard = std::to_string(election.shard);
        to.add({{"election", election.name.view()}, {"set", election.set}, {"shard", shard}}, 1);
    }
    to.begin("work_fails", "gauge", "1 for each election whose work has just failed, and is started again.");
    for (const ElectionStatus& election : elections) {
        if (election.is_retried) to.add({{"election", election.name.view()}}, 1);
    }
    each("candidates", "gauge", "Nodes that may lead, as far as this node hears them.",
         [](const ElectionStatus& election) { return election.candidates.size(); });
    each("term", "gauge", "The last term in which this node voted.",
         [](const ElectionStatus& election) { return election.term.value; });
    to.begin("leader_changes_total", "counter", "Changes of the leader since the start of the daemon.");
    for (const ElectionStatus& election : elections) {
        const auto counts = measured.leader_changes.of(election.name);
        for (std::size_t reason = 0; reason < counts.size(); ++reason) {
            const auto word = to_string(static_cast<protocol::Reason>(reason));
            // Also those that are 0: without that sample, Prometheus would not see the first change.
            to.add({{"election", election.name.view()}, {"reason", word}}, static_cast<double>(counts.at(reason)));
        }
    }
}

// The newest change of each election that the node has in its status.
void add_gaps(Exposition& to, const Measured& measured) {
    std::vector<const protocol::Change*> newest;
    std::set<protocol::ElectionName> seen;
    for (const protocol::Change& change : measured.changes) {
        if (!change.leader.empty() && seen.insert(change.election).second) newest.push_back(&change);
    }
    to.begin("last_change_timestamp_seconds", "gauge", "When the leader changed last.");
    for (const auto* change : newest) {
        to.add({{"election", change->election.view()}}, static_cast<double>(change->unix_ms) / 1000);
    }
    to.begin("last_gap_seconds", "gauge", "For how long there was no leader at the last change.");
    for (const auto* change : newest) {
        if (change->gap) to.add({{"election", change->election.view()}}, seconds(*change->gap));
    }
}

void add_unplanned_changes(Exposition& to, const Measured& measured) {
    constexpr std::uint64_t window_ms = 600'000;
    std::map<protocol::ElectionName, double> counts;
    for (const ElectionStatus& election : measured.status.elections) counts[election.name] = 0;
    for (const protocol::Change& change : measured.changes) {
        const bool is_recent = change.unix_ms + window_ms > 1000 * measured.status.unix_s;
        if (is_recent && !change.leader.empty() && !is_planned(change.cause)) ++counts[change.election];
    }
    to.begin("unplanned_changes", "gauge", "Changes of the leader by a fault, in the last 10 minutes.");
    for (const auto& [election, count] : counts) to.add({{"election", election.view()}}, count);
}

void add_jobs(Exposition& to, const protocol::Status& status) {
    using protocol::JobStatus;
    const std::vector<JobStatus>& jobs = status.jobs;
    const auto each = [&](std::string_view name, std::string_view help, auto member) {
        to.begin(name, "gauge", help);
        for (const JobStatus& job : jobs) to.add({{"election", job.election.view()}}, static_cast<double>(job.*member));
    };
    each("job_period_seconds", "The length of a slot of the scheduled job.", &JobStatus::period_s);
    each("job_last_slot_timestamp_seconds", "The beginning of the last slot that was claimed.", &JobStatus::slot);
    each("job_last_success_timestamp_seconds", "When the job last ended with status 0; 0 if that is not known.",
         &JobStatus::last_success);
    to.begin("job_last_run", "gauge", "The host that claimed the last slot, and what became of the job.");
    for (const JobStatus& job : jobs) {
        const std::string host = label_of_host(status, job.host);
        to.add({{"election", job.election.view()}, {"host", host}, {"result", job.result}}, 1);
    }
}

// Of several pauses of one name, the oldest stands for all.
void add_pauses(Exposition& to, const protocol::Status& status) {
    to.begin("paused_seconds", "gauge", "For so long an operator has paused this service, set, shard or job.");
    std::set<std::pair<protocol::ElectionName, bool>> told;
    for (const protocol::PauseStatus& pause : status.pauses) {
        if (!told.emplace(pause.name, pause.until == 0).second) continue;
        to.add({{"election", pause.name.view()}, {"until", pause.until == 0 ? "resume" : "time"}},
               static_cast<double>(status.unix_s - std::min(status.unix_s, pause.since)));
    }
}

void add_peers(Exposition& to, const protocol::Status& status) {
    const auto each = [&](std::string_view name, std::string_view help, auto value_of) {
        to.begin(name, "gauge", help);
        for (const PeerStatus& peer : status.peers) {
            if (const std::optional<double> value = value_of(peer)) to.add({{"peer", peer.name}}, *value);
        }
    };
    using Value = std::optional<double>;
    each("peer_linked", "1 if this node and the other one hear each other. Only on voters.",
         [&](const PeerStatus& peer) { return status.voter ? Value{peer.link_up ? 1 : 0} : Value{}; });
    each("peer_silence_seconds", "Time since the last heartbeat of the other node.",
         [](const PeerStatus& peer) { return peer.heard_ago ? Value{seconds(*peer.heard_ago)} : Value{}; });
    each("peer_round_trip_seconds", "Round trip to the other node, including its wait for the next heartbeat.",
         [](const PeerStatus& peer) { return peer.link_up ? Value{seconds(peer.round_trip)} : Value{}; });
}

void add_times(Exposition& to, const Measured& measured) {
    const auto summary = [&](std::string_view name, std::string_view help, double sum_us, double count) {
        to.begin(name, "summary", help);
        to.add({}, sum_us / 1e6, "_sum");
        to.add({}, count, "_count");
    };
    summary("loop_lateness_seconds", "How late the main loop woke up.", counter(measured, "loop_late_us"),
            counter(measured, "loop_turns"));
    to.begin("loop_pauses_total", "counter", "How often the main loop woke up more than 50 ms late.");
    to.add({}, counter(measured, "loop_pauses"));
    to.begin("loop_long_pauses_total", "counter", "How often it woke up more than a third of the lease late.");
    to.add({}, counter(measured, "loop_long_pauses"));
    summary("commit_seconds", "Time to write a vote to the disk.", counter(measured, "store_writing_us"),
            counter(measured, "store_writes"));
}

}  // namespace

void Exposition::begin(std::string_view name, std::string_view type, std::string_view help) {
    name_ = fmt::format("bellwether_{}", name);
    text_ += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name_, help, type);
}

void Exposition::add(const Labels& labels, double value, std::string_view suffix) {
    text_ += name_;
    text_ += suffix;
    char before = '{';
    for (const auto& [label, content] : labels) {
        text_ += before;
        text_ += label;
        text_ += "=\"";
        for (const char c : content) {
            if (c == '\\' || c == '"') text_ += '\\';
            text_ += c == '\n' ? std::string_view{"\\n"} : std::string_view{&c, 1};
        }
        text_ += '"';
        before = ',';
    }
    text_ += labels.empty() ? " " : "} ";
    text_ += fmt::format("{}\n", value);
}

std::string metrics_of(const Measured& measured) {
    Exposition exposition;
    add_node(exposition, measured);
    add_workers(exposition, measured.status);
    add_own_work(exposition, measured.status);
    add_findings(exposition, measured.status);
    add_elections(exposition, measured);
    add_gaps(exposition, measured);
    add_unplanned_changes(exposition, measured);
    add_jobs(exposition, measured.status);
    add_pauses(exposition, measured.status);
    add_peers(exposition, measured.status);
    add_times(exposition, measured);
    return std::move(exposition).text();
}

}  // namespace bellwether::node
