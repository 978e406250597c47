#include "tools/cli/status/forecast_table.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/findings/forecast_words.hpp"
#include "protocol/findings/work_state.hpp"
#include "protocol/status/workers.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t most_worker_rows = 3;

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
        parts.push_back(protocol::range_text(numbers) +
                        (std::ranges::max(numbers) == 1 ? " shard of " : " shards of ") + set);
    }
    return {"any of " + protocol::amount(deaths.size(), "worker"), "workers take over " + protocol::joined(parts)};
}

// The heartbeats do not say whether a check has ever passed, so the table cannot count on such a host.
std::string last_resorts(const protocol::Status& status) {
    std::vector<protocol::ElectionName> names;
    for (const protocol::ElectionStatus& election : status.elections) {
        const auto fails_there = [&](const protocol::PeerStatus& peer) {
            return status.hears(peer) && std::ranges::contains(peer.failing_jobs, election.name);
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

std::string forecast_table(const protocol::Status& status, const protocol::MeshForecast& forecast,
                           const Screen& screen) {
    if (const std::string why = why_no_consequences(status); !why.empty()) return screen.show(why) + "\n";
    std::vector<Row> rows{heading({"IF IT FAILS", "THEN"})};
    const std::set<std::string> workers = names_of_workers(status);
    std::vector<const protocol::HostDeath*> alike;
    for (const protocol::HostDeath& death : forecast.deaths) {
        const auto is_spread = [&](const protocol::Succession& change) { return goes_to_workers(status, change); };
        if (!workers.contains(death.host) || !std::ranges::all_of(death.changes, is_spread)) {
            rows.push_back({death.host, consequence_of(status, death)});
        } else if (!death.changes.empty()) {
            alike.push_back(&death);
        }
    }
    if (alike.size() > most_worker_rows) {
        rows.push_back(common_row(status, alike));
    } else {
        for (const protocol::HostDeath* death : alike) rows.push_back({death->host, consequence_of(status, *death)});
    }
    return table(rows, screen) + last_resorts(status);
}

}  // namespace bellwether::cli
