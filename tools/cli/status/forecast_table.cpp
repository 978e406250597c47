#include "tools/cli/status/forecast_table.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/findings/job_forecast.hpp"
#include "protocol/status/workers.hpp"
#include "tools/cli/status/shard_table.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t most_worker_rows = 3;

protocol::ElectionName election_of(const protocol::Succession& change) {
    return protocol::ElectionName::parse(change.election).value_or(protocol::ElectionName{});
}

// A shard that goes to a worker, whichever that will be.
bool goes_to_workers(const protocol::Status& status, const protocol::Succession& change) {
    return change.next == protocol::any_worker && status.set_of(election_of(change)) != nullptr;
}

// A lock that no other host waits for needs no leader after its holder.
bool loses_work(const protocol::Status& status, const protocol::HostDeath& death) {
    return std::ranges::any_of(death.changes, [&](const protocol::Succession& change) {
        return change.next.empty() && (!death.has_quorum || !status.find(election_of(change))->is_lock);
    });
}

// "bravo leads default and jobs; no node leads backups; shares of orders: bravo has 6, charlie has 6"
Cell consequence(const protocol::Status& status, const protocol::HostDeath& death) {
    if (death.changes.empty()) {
        const std::string without = label_without_leader(status);
        return without.empty() ? "no change" : "still no node leads " + without;
    }
    std::map<std::string, std::vector<protocol::ElectionName>> led;
    std::map<std::string, std::vector<std::string>> owners;  // Of the sets that keep a majority.
    std::vector<protocol::ElectionName> spread;
    for (const protocol::Succession& change : death.changes) {
        const protocol::ElectionName name = election_of(change);
        if (goes_to_workers(status, change)) {
            spread.push_back(name);
            continue;
        }
        const protocol::ShardSet* set = status.set_of(name);
        const std::size_t shard = set == nullptr ? 0 : status.find(name)->shard;
        const bool is_share = set != nullptr && shard < set->owners.size() && death.has_quorum;
        if (!is_share || change.next.empty()) led[change.next].push_back(name);
        if (!is_share) continue;
        const auto [after, is_new] = owners.try_emplace(set->name.str());
        if (is_new) after->second = status.names_of(set->owners);
        after->second[shard] = change.next;
    }
    std::string text;
    const auto add = [&](const std::string& part) { text += (text.empty() ? "" : "; ") + part; };
    for (const auto& [leader, names] : led)
        add((leader.empty() ? "no node" : leader) + " leads " + status.label_of(names));
    if (!spread.empty()) add("workers take over " + status.label_of(spread));
    for (auto& [set, names] : owners) {
        std::erase(names, "");
        std::erase(names, death.host);
        if (!names.empty()) add("shares of " + set + ": " + shares_text(names, {}, names_of_workers(status)));
    }
    if (!loses_work(status, death)) return text;
    return {text + (death.has_quorum ? "" : ", as no majority is left"), Colour::bad};
}

Cell consequence_with_jobs(const protocol::Status& status, const protocol::HostDeath& death) {
    if (!death.has_quorum || why_jobs_need(status, death.host).empty()) return consequence(status, death);
    const char* jobs =
        do_jobs_lack_disks(status, death.host) ? "no scheduled job starts" : "scheduled jobs may not start";
    return {(death.changes.empty() ? "" : consequence(status, death).text + "; ") + jobs, Colour::bad};
}

// "any of 20 workers", "workers take over 12 or 13 shards of orders"
Row common_row(const protocol::Status& status, const std::vector<const protocol::HostDeath*>& deaths) {
    std::map<std::string, std::vector<std::size_t>> shares;
    for (std::size_t i = 0; i < deaths.size(); ++i) {
        for (const protocol::Succession& change : deaths[i]->changes) {
            ++shares.try_emplace(status.set_of(election_of(change))->name.str(), deaths.size()).first->second[i];
        }
    }
    std::vector<std::string> parts;
    parts.reserve(shares.size());
    for (const auto& [set, numbers] : shares) {
        parts.push_back(range_text(numbers) + (std::ranges::max(numbers) == 1 ? " shard of " : " shards of ") + set);
    }
    return {"any of " + protocol::amount(deaths.size(), "worker"), "workers take over " + protocol::joined(parts)};
}

// The heartbeats do not say whether a check has ever passed, so the table cannot count on such a host.
std::string last_resorts(const protocol::Status& status) {
    std::vector<protocol::ElectionName> names;
    for (const protocol::ElectionStatus& election : status.elections) {
        const auto fails_there = [&](const protocol::PeerStatus& peer) {
            return status.hears(peer) && std::ranges::count(peer.failing_jobs, election.name) > 0;
        };
        const auto fails_on_workers = [&](const protocol::WorkerObstacle& obstacle) {
            return obstacle.fault == protocol::WorkerFault::check_fails && obstacle.work == work_of(election);
        };
        const bool fails = election.job_condition.health != protocol::Health::passes ||
                           std::ranges::any_of(status.peers, fails_there) ||
                           std::ranges::any_of(status.workers.obstacles, fails_on_workers);
        if (fails && !election.is_paused && !status.is_scheduled(election)) names.push_back(election.name);
    }
    if (names.empty()) return "";
    return "\nIf no fit host is left, a host whose --check has passed before and fails now starts " +
           status.label_of(names) + " as a last resort.\n";
}

}  // namespace

std::string label_without_leader(const protocol::Status& status) {
    std::vector<protocol::ElectionName> names;
    for (const protocol::ElectionStatus& election : status.elections) {
        if (status.lacks_leader(election)) names.push_back(election.name);
    }
    return status.label_of(names);
}

std::string forecast_table(const protocol::Status& status, const protocol::MeshForecast& forecast,
                           const Screen& screen) {
    // A row might say "no change" of the very host that keeps the majority of that leader together.
    for (const protocol::ElectionStatus& election : status.elections) {
        if (election.unheard_leader == protocol::nobody) continue;
        return screen.show(status.name + " cannot tell what a failure would do, because it does not hear " +
                           status.name_of(election.unheard_leader) + ". Ask " +
                           protocol::joined(status.names_of(election.supporters)) + " instead.") +
               "\n";
    }
    std::vector<Row> rows{heading({"IF IT FAILS", "THEN"})};
    const std::set<std::string> workers = names_of_workers(status);
    std::vector<const protocol::HostDeath*> alike;
    for (const protocol::HostDeath& death : forecast.deaths) {
        const auto is_spread = [&](const protocol::Succession& change) { return goes_to_workers(status, change); };
        if (!workers.contains(death.host) || !std::ranges::all_of(death.changes, is_spread)) {
            rows.push_back({death.host, consequence_with_jobs(status, death)});
        } else if (!death.changes.empty()) {
            alike.push_back(&death);
        }
    }
    if (alike.size() > most_worker_rows) {
        rows.push_back(common_row(status, alike));
    } else {
        for (const protocol::HostDeath* death : alike) rows.push_back({death->host, consequence(status, *death)});
    }
    return table(rows, screen) + last_resorts(status);
}

}  // namespace bellwether::cli
