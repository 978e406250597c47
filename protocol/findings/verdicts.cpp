#include "protocol/findings/verdicts.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/findings/forecast_words.hpp"
#include "protocol/findings/host_state.hpp"
#include "protocol/findings/losses.hpp"
#include "protocol/findings/work_state.hpp"
#include "protocol/status/outcome.hpp"

namespace bellwether::protocol {

namespace {

// Null if there is nothing to say.
using Deaths = const std::vector<HostDeath>*;

void write_consequence(MapWriter& entry, const Status& status, Deaths deaths, const std::string& host) {
    if (deaths == nullptr) return;
    const auto death = std::ranges::find(*deaths, host, &HostDeath::host);
    if (death != deaths->end()) write_remark(entry, "if_it_fails", consequence_of(status, *death));
}

void write_hosts(MapWriter& map, const Status& status, Deaths deaths) {
    std::vector<PeerStatus> hosts = status.peers;
    hosts.push_back(as_peer(status));
    std::ranges::sort(hosts, {}, &PeerStatus::id);
    const std::vector<std::string> wanted_voters = status.names_of(status.wanted_voters);
    map.maps("hosts", hosts, [&](MapWriter& entry, const PeerStatus& host) {
        entry.field("name", host.name);
        entry.field("present", is_present(host, status));
        write_remark(entry, "state", state_of(host, status, wanted_voters));
        entry.field("leads", work_led_by(host.id, status));
        if (!is_present(host, status)) return;
        write_remark(entry, "hears", hearing_of(host, status));
        write_consequence(entry, status, deaths, host.name);
    });
}

void write_workers(MapWriter& map, const Status& status, Deaths deaths) {
    std::set<std::string> names{std::from_range, status.workers.names};
    for (const WorkerStatus& worker : status.workers.named) names.insert(worker.name);
    if (status.is_worker) names.clear();  // It knows of the others only that they lead.
    map.field("all_workers", worker_line(status));
    map.maps("workers", names, [&](MapWriter& entry, const std::string& name) {
        const auto named = std::ranges::find(status.workers.named, name, &WorkerStatus::name);
        entry.field("name", name);
        write_remark(entry, "state", state_of_worker(name, status));
        entry.field("leads", named == status.workers.named.end() ? "" : status.label_of(named->leads));
        write_consequence(entry, status, deaths, name);
    });
}

void write_elections(MapWriter& map, const Status& status) {
    std::vector<const ElectionStatus*> elections;
    for (const ElectionStatus& election : status.elections) {
        if (!is_shown_by_set(status, election)) elections.push_back(&election);
    }
    map.maps("elections", elections, [&](MapWriter& entry, const ElectionStatus* election) {
        entry.field("name", election->name);
        write_remark(entry, "leader", leader_of(status, *election));
        entry.field("reason", how_it_is_led(status, *election));
        entry.field("idle", is_unwanted(status, *election));
        entry.field("brief", election->is_lock || election->may_await_grant() || status.is_scheduled(*election));
        entry.field("called", is_called(status, *election));
        entry.field("missed", is_missed(status, *election));
        if (!election->is_lock) return;
        entry.field("taken", how_it_was_taken(*election));
        entry.list("waiting", hosts_waiting_for(status, *election));
        entry.field("awaited", is_long_awaited(status, *election));
    });
}

void write_sets(MapWriter& map, const Status& status) {
    std::vector<const ShardSet*> sets;
    for (const ShardSet& set : status.shard_sets) {
        if (status.set_named(set.name) != nullptr) sets.push_back(&set);
    }
    map.maps("sets", sets, [&](MapWriter& entry, const ShardSet* set) {
        const auto is_wanted = [&](const ElectionStatus& election) {
            return is_meant_by(status, set->name, election) && !is_unwanted(status, election);
        };
        const auto is_missed_shard = [&](const ElectionStatus& election) {
            return is_meant_by(status, set->name, election) && is_missed(status, election);
        };
        const Remark owners = owners_of(status, *set);
        entry.field("name", set->name);
        write_remark(entry, "owners", owners);
        entry.field("missed", owners.tone == Tone::bad || std::ranges::any_of(status.elections, is_missed_shard));
        entry.field("idle", std::ranges::none_of(status.elections, is_wanted));
    });
}

}  // namespace

void write_verdicts(MapWriter& map, const Status& status, const Summary& summary, const MeshForecast* forecast) {
    write_remark(map, "state", summary.state);
    map.field("work", summary.work);
    map.field("voters", summary.hosts);
    const std::string doubt = why_no_consequences(status);
    if (forecast != nullptr) {
        Remark verdict = verdict_of(status, *forecast);
        if (verdict.tone == Tone::good && !summary.not_voting.empty())
            verdict.text = "once " + joined(summary.not_voting) + " can vote, " + verdict.text;
        write_remark(map, "forecast", verdict);
    }
    map.field("doubt", forecast == nullptr ? "" : doubt);
    const Deaths deaths = forecast == nullptr || !doubt.empty() ? nullptr : &forecast->deaths;
    write_hosts(map, status, deaths);
    write_workers(map, status, deaths);
    write_elections(map, status);
    write_sets(map, status);
    map.maps("jobs", status.jobs, [](MapWriter& entry, const JobStatus& job) {
        const LastRun last = last_run_of(job);
        entry.field("name", job.election);
        entry.field("slot", last.slot);
        entry.field("host", last.host);
        write_remark(entry, "outcome", last.outcome);
    });
}

}  // namespace bellwether::protocol
