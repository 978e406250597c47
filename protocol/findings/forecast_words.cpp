#include "protocol/findings/forecast_words.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/findings/job_forecast.hpp"
#include "protocol/findings/work_state.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

// A lock that no other host waits for needs no leader after its holder.
bool loses_work(const Status& status, const HostDeath& death) {
    return std::ranges::any_of(death.changes, [&](const Succession& change) {
        return change.next.empty() && (!death.has_quorum || !status.find(election_of(change))->is_lock);
    });
}

Remark change_of_leaders(const Status& status, const HostDeath& death) {
    if (death.changes.empty()) {
        const std::string without = label_without_leader(status);
        return {without.empty() ? "no change" : "still no node leads " + without};
    }
    std::map<std::string, std::vector<ElectionName>> led;
    std::map<std::string, std::vector<std::string>> owners;  // Of the sets that keep a majority.
    std::vector<ElectionName> spread;
    for (const Succession& change : death.changes) {
        const ElectionName name = election_of(change);
        if (goes_to_workers(status, change)) {
            spread.push_back(name);
            continue;
        }
        const ShardSet* set = status.set_of(name);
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
    if (!loses_work(status, death)) return {text};
    return {text + (death.has_quorum ? "" : ", as no majority is left"), Tone::bad};
}

bool do_elections_survive(const MeshForecast& forecast) {
    return forecast.without_leader.empty() && forecast.survivable_failures > 0;
}

// What follows "but" if the elections survive the next failure; "" if the scheduled jobs do, too.
std::string risk_to_jobs(const Status& status, const MeshForecast& forecast) {
    if (do_jobs_lack_majority(status))
        return do_jobs_lack_disks(status, "") ? "no scheduled job can start now" : "scheduled jobs may not start now";
    std::vector<std::string> needed;
    bool is_certain = true;
    for (const HostDeath& death : forecast.deaths) {
        if (why_jobs_need(status, death.host).empty()) continue;
        needed.push_back(death.host);
        is_certain = is_certain && do_jobs_lack_disks(status, death.host);
    }
    if (needed.empty()) return "";
    return (is_certain ? "its scheduled jobs need " : "its scheduled jobs may need ") + joined(needed);
}

}  // namespace

bool may_lose_a_voter(const Status& status, const MeshForecast& forecast) {
    return do_elections_survive(forecast) && why_jobs_need(status, status.name).empty();
}

Remark verdict_of(const Status& status, const MeshForecast& forecast, const std::string& name) {
    const std::string mesh = name.empty() ? "the mesh" : name;
    const std::string in_mesh = name.empty() ? "" : name + ": ";
    if (status.is_waking()) return {in_mesh + "it is not known yet what a failure would do", Tone::risk};
    if (!forecast.without_leader.empty())
        return {in_mesh + "no node leads " + label_without_leader(status) + " now", Tone::bad};
    if (!do_elections_survive(forecast)) return {mesh + " may not survive the next failure", Tone::bad};
    if (const auto troubles = why_jobs_need(status, status.name); !troubles.empty()) {
        const std::string loss = do_jobs_lack_disks(status, status.name) ? mesh + " would start no scheduled job"
                                                                         : in_mesh + "scheduled jobs may not start";
        return {loss + " without " + status.name + ", because " + joined(troubles), Tone::bad};
    }
    const std::string survives = mesh + " survives the failure of any " +
                                 amount(forecast.survivable_failures, involves_workers(status) ? "voter" : "host");
    const std::string risk = risk_to_jobs(status, forecast);
    return risk.empty() ? Remark{survives, Tone::good} : Remark{survives + ", but " + risk, Tone::bad};
}

Remark consequence_of(const Status& status, const HostDeath& death) {
    if (!death.has_quorum || why_jobs_need(status, death.host).empty()) return change_of_leaders(status, death);
    const char* jobs =
        do_jobs_lack_disks(status, death.host) ? "no scheduled job starts" : "scheduled jobs may not start";
    return {(death.changes.empty() ? "" : change_of_leaders(status, death).text + "; ") + jobs, Tone::bad};
}

// It might say "no change" of the very host that keeps the majority of an unheard leader together.
std::string why_no_consequences(const Status& status) {
    if (status.is_waking())
        return status.name + " cannot tell what a failure would do until it hears the voters again.";
    for (const ElectionStatus& election : status.elections) {
        if (election.unheard_leader == nobody) continue;
        return status.name + " cannot tell what a failure would do, because it does not hear " +
               status.name_of(election.unheard_leader) + ". Ask " + joined(status.names_of(election.supporters)) +
               " instead.";
    }
    return "";
}

ElectionName election_of(const Succession& change) {
    return ElectionName::parse(change.election).value_or(ElectionName{});
}

bool goes_to_workers(const Status& status, const Succession& change) {
    return change.next == any_worker && status.set_of(election_of(change)) != nullptr;
}

}  // namespace bellwether::protocol
