#include "protocol/findings/findings.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

#include "protocol/findings/looks.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/findings/two_meshes.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

// A worker has another id in each status.
bool have_same_leader(const Status& status, const ElectionStatus& here, const Status& other,
                      const ElectionStatus& there) {
    return public_id(status, here.leader) == public_id(other, there.leader) &&
           (!is_worker(status, here.leader) || term_of(here.token) == term_of(there.token));
}

// Nodes that follow different leaders for more than a moment do not hear each other.
void compare_leaders(Findings& found, const Status& status, const Status& other) {
    for (const ElectionStatus& election : status.elections) {
        const ElectionStatus* same = other.find(election.name);
        if (same == nullptr || same->leader == nobody || have_same_leader(status, election, other, *same)) continue;
        add_to(found,
               {"leaders_differ",
                other.name + " says that " + other.name_of(same->leader) + " leads " + quoted_work(election.name.str()),
                "if this lasts, `bellwether status --verbose` shows which nodes do not hear each other"});
    }
}

// A node says of itself what others say of it, and may add details.
Findings without_repetitions(Findings found) {
    Findings kept;
    for (Finding& next : found) {
        const auto same = std::ranges::find_if(kept, [&](const Finding& told) {
            const bool has_same_subject = !told.host.empty() && told.host == next.host && told.code == next.code &&
                                          told.elections == next.elections;
            return has_same_subject || told.sentence == next.sentence;
        });
        if (same == kept.end()) {
            kept.push_back(std::move(next));
        } else if (same->sentence.size() < next.sentence.size()) {
            *same = std::move(next);
        }
    }
    return kept;
}

Findings worst_first(Findings found) {
    found = without_repetitions(std::move(found));
    std::ranges::stable_sort(found, [](const Finding& a, const Finding& b) { return a.severity > b.severity; });
    return found;
}

// A daemon lets go of its services, and may then still wait for a lock. No remedy but its own brings them back.
void blame_waiting_stop(Findings& found, const Status& status) {
    const auto stop = std::ranges::find(found, code_of_waiting_stop(), &Finding::code);
    if (stop == found.end()) return;
    const auto was_let_go = [&](const ElectionName& name) {
        const ElectionStatus* election = status.find(name);
        return election != nullptr && election->reason == Reason::shutdown;
    };
    std::vector<ElectionName> stopped;
    for (Finding& each : found) {
        const bool lacks_host = each.code == "no_candidate" || each.code == "service_gone";
        if (!lacks_host || !std::ranges::all_of(each.elections, was_let_go)) continue;
        each.remedy = stop->remedy;
        stopped.append_range(each.elections);
    }
    for (Finding& each : found) {
        if (each.code == code_of_waiting_stop()) each.stops = stopped;
    }
}

// A worker sees too little to judge the mesh, and hundreds of them should not repeat what the voters report.
void look_at_worker(Findings& found, const Status& status) {
    look_at_safety(found, status);
    look_at_silence(found, status);
    look_at_pauses(found, status);
    look_at_leaders(found, status);
    look_at_links_of_worker(found, status);
    look_at_self(found, status);
    look_at_own_host(found, status);
    look_at_job_checks(found, status);
    look_at_own_work(found, status);
    look_at_timing(found, status);
    look_at_shard_counts(found, status);
    look_at_versions(found, status);
}

}  // namespace

std::vector<ElectionName> all_elections(const Status& status) {
    return status.elections | std::views::transform(&ElectionStatus::name) | std::ranges::to<std::vector>();
}

Finding::Finding(FindingCode kind, std::string what, std::string step)
    : severity{kind->severity},
      code{kind->code},
      alert{kind->alert},
      sentence{std::move(what)},
      remedy{std::move(step)} {}

Finding Finding::as(Severity other) && {
    severity = other;
    return std::move(*this);
}

Finding Finding::on(std::string about_host) && {
    host = std::move(about_host);
    return std::move(*this);
}

Finding Finding::of(std::vector<ElectionName> about_elections) && {
    elections = std::move(about_elections);
    return std::move(*this);
}

Finding Finding::about_voter(std::string name, std::string fault_of_it) && {
    voter = std::move(name);
    fault = std::move(fault_of_it);
    return std::move(*this);
}

Finding Finding::stopping(std::vector<ElectionName> stopped) && {
    stops = std::move(stopped);
    return std::move(*this);
}

std::string_view to_string(Severity severity) {
    constexpr std::array<std::string_view, 3> names{"info", "warning", "critical"};
    return names.at(static_cast<std::size_t>(severity));
}

void write_findings(MapWriter& map, const Findings& found, std::string_view key) {
    map.maps(key, found, [](MapWriter& entry, const Finding& finding) {
        entry.field("code", finding.code);
        entry.field("severity", to_string(finding.severity));
        entry.field("sentence", finding.sentence);
        entry.field("remedy", finding.remedy);
        entry.list("elections", finding.elections);
        const bool has_alert = finding.severity != Severity::info && !finding.alert.empty();
        entry.name_or_nil("alert", has_alert ? "Bellwether" + std::string{finding.alert} : "");
    });
}

Findings findings(const Status& status) { return findings(status, {}); }

// Within a severity, causes come before their consequences.
Findings findings(const Status& status, const std::vector<const Status*>& others) {
    Findings found;
    if (status.is_waking()) {
        look_at_own_freeze(found, status);
        look_at_safety(found, status);
        look_at_own_host(found, status);
        return worst_first(std::move(found));
    }
    if (status.is_worker) {
        look_at_worker(found, status);
        for (const Status* other : others) {
            if (!other->is_waking()) look_at_worker(found, *other);
        }
        return worst_first(std::move(found));
    }
    look_at_safety(found, status);
    if (whole_side_stands_aside(status)) {  // So no work runs in this mesh, and no other advice would change that.
        look_at_own_host(found, status);
        return worst_first(std::move(found));
    }
    look_at_silence(found, status);
    look_at_pauses(found, status);
    look_at_own_name(found, status);
    look_at_shard_names(found, status);
    look_at_leaders(found, status);
    look_at_voters(found, status);
    look_at_peers(found, status);
    look_at_self(found, status);
    look_at_own_host(found, status);
    look_at_other_hosts(found, status);
    look_at_circles(found, status);
    look_at_workers(found, status);
    look_at_obstacles_of_workers(found, status);
    look_at_job_checks(found, status);
    look_at_timing(found, status);
    for (const Status* other : others) {
        look_at_safety(found, *other);
        look_at_own_name(found, *other);
        look_at_self(found, *other);
        look_at_own_host(found, *other);
        look_at_job_checks(found, *other);
        look_at_timing(found, *other);
        compare_leaders(found, status, *other);
    }
    look_at_shard_counts(found, status);
    look_at_services(found, status);
    look_at_hung_work(found, status);
    look_at_losses(found, status);
    look_at_schedules(found, status);
    look_at_spelling(found, status);
    look_at_successors(found, status);
    look_at_waits(found, status);
    look_at_shares(found, status);
    look_at_heartbeat(found, status);
    look_at_versions(found, status);
    blame_waiting_stop(found, status);
    return worst_first(std::move(found));
}

}  // namespace bellwether::protocol
