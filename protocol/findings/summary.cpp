#include "protocol/findings/summary.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "protocol/base/wording.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/findings/work_state.hpp"
#include "protocol/status/silence.hpp"

namespace bellwether::protocol {

namespace {

// Of the elections that are no shards; "" if none has a candidate. Without quotes, names such as "default" and "jobs"
// would read as words of the sentence.
std::string leaders_of_elections(const Status& status, bool is_well) {
    constexpr std::size_t most_leaders_by_name = 3;
    std::map<std::string, std::vector<std::string>> led_by;
    std::vector<std::string> without;
    std::vector<std::string> changing;
    for (const ElectionStatus& election : status.elections) {
        if (is_unwanted(status, election) || !election.set.empty()) continue;
        if (election.unheard_leader != nobody) continue;
        const std::string leader = status.name_of(election.leader);
        // A lock between two holders is not the trouble, whatever else is wrong with a mesh that has a majority.
        const bool is_changing =
            is_well || (election.may_await_grant() && !election.is_retried && status.quorum_linked);
        (!leader.empty() ? led_by[leader]
         : is_changing   ? changing
                         : without)
            .push_back('"' + election.name.str() + '"');
    }
    const auto named = [&](const std::vector<std::string>& elections) {
        return status.elections.size() == 1 ? "" : " " + joined(elections);
    };
    if (!without.empty()) return "no node leads" + named(without);
    if (!changing.empty()) return "the next leader of " + joined(changing) + " is being chosen";
    if (led_by.size() > most_leaders_by_name) return "each election with a candidate has one leader";
    std::string text;
    for (const auto& [leader, elections] : led_by)
        text += (text.empty() ? "" : "; ") + leader + " leads" + named(elections);
    return text;
}

// "" if none has a candidate.
std::string owners_of_shards(const Status& status, bool is_well) {
    std::size_t shards = 0;
    std::size_t without = 0;
    for (const ElectionStatus& election : status.elections) {
        if (is_unwanted(status, election) || election.set.empty()) continue;
        if (election.unheard_leader != nobody) continue;
        ++shards;
        without += election.leader == nobody || election.shards == 0 ? 1U : 0U;
    }
    if (shards == 0) return "";
    const std::string all = amount(shards, "shard");
    if (without == 0) return all + (shards == 1 ? " has" : " have") + " an owner";
    if (is_well) return "the next owner of " + amount(without, "shard") + " is being chosen";
    return std::to_string(without) + " of " + all + (without == 1 ? " has" : " have") + " no owner";
}

// "" if there is none.
std::string unheard_leaders(const Status& status) {
    std::map<std::string, std::vector<ElectionName>> led_by;
    for (const ElectionStatus& election : status.elections) {
        if (election.unheard_leader != nobody) led_by[status.name_of(election.unheard_leader)].push_back(election.name);
    }
    std::string text;
    for (const auto& [leader, elections] : led_by) {
        text += (text.empty() ? "" : "; ") + leader + " may lead" +
                (status.elections.size() == 1 ? "" : " " + quoted_work(status, elections));
    }
    return text;
}

// "" if there is none.
std::string paused_work(const Status& status) {
    std::set<std::string> names;
    for (const PauseStatus& pause : status.pauses) names.insert('"' + pause.name.str() + '"');
    if (names.empty()) return "";
    return joined({std::from_range, names}) + (names.size() == 1 ? " is" : " are") + " paused";
}

// In a mesh that is well, a leader is missing only for the moment of a change.
std::string leadership(const Status& status, bool is_well) {
    const std::string shards = owners_of_shards(status, is_well);
    const std::string elections = leaders_of_elections(status, is_well);
    std::string all;
    for (const std::string& part : {elections, shards, unheard_leaders(status), paused_work(status)}) {
        if (!part.empty()) all += (all.empty() ? "" : "; ") + part;
    }
    return all.empty() ? "no election has a candidate" : all;
}

// As in: , "orders" works here, "mail" has just started here
std::string own_work(const Status& status) {
    using Verbs = std::pair<std::string, std::string>;  // For one name, and for several.
    const auto verbs_of = [](const WorkStatus& work) -> Verbs {
        if (work.standing == Standing::works) return {" works here", " work here"};
        if (work.standing == Standing::fails) return {" fails here", " fail here"};
        if (work.runs > 0) return {" has just started here", " have just started here"};
        return {" waits for a shard here", " wait for shards here"};
    };
    std::map<Verbs, std::vector<std::string>> names;
    for (const WorkStatus& work : status.work) {
        const bool stands_by = work.shards == 0 && work.runs == 0;
        if ((work.sessions > 0 && !stands_by) || work.standing == Standing::fails)
            names[verbs_of(work)].push_back('"' + work.name.str() + '"');
    }
    std::string all;
    for (const auto& [verbs, works] : names) {
        all += ", " + joined(works) + (works.size() == 1 ? verbs.first : verbs.second);
    }
    return all;
}

std::vector<std::string> voters_without_vote(const Status& status) {
    std::vector<std::string> names;
    if (status.is_worker) return names;
    if (status.voter && !status.votes) names.push_back(status.name);
    for (const PeerStatus& peer : status.peers) {
        if (peer.voter && status.hears(peer) && !peer.votes) names.push_back(peer.name);
    }
    return names;
}

std::string facts_of_voters(const Status& status, const MeshForecast* forecast) {
    const std::size_t up = voters_answering(status);
    const std::vector<std::string> not_voting = voters_without_vote(status);
    const std::size_t waiting = not_voting.size();
    const std::string count = std::to_string(up + waiting) + " of " + amount(status.voters, "voter");
    if (waiting > 0) {
        return count + (up + waiting == 1 ? " runs" : " run") + ", but " + joined(not_voting) + " cannot vote yet";
    }
    std::string facts = count + (up == 1 ? " is up" : " are up");
    if (up < status.quorum) return facts + ", but a majority is " + std::to_string(status.quorum);
    if (forecast == nullptr) return facts;
    const std::size_t survivable = forecast->survivable_failures;
    const auto lacks_leader = [&](const ElectionStatus& election) { return status.lacks_leader(election); };
    if (survivable == 0 && std::ranges::all_of(status.elections, lacks_leader)) return facts;
    return facts + ", failure tolerance " + std::to_string(survivable);
}

std::string facts_of_worker(const Status& status) {
    if (status.voters == 0) return "no voter has accepted this worker yet";
    const std::size_t reached = std::min(status.linked, status.voters - silent_hosts(status).size());
    return "this worker reaches " + std::to_string(reached) + " of " + amount(status.voters, "voter") +
           own_work(status);
}

std::string numbers_of(const Status& status, const MeshForecast* forecast) {
    return "voters_up=" + std::to_string(status.voters_up()) + " voters=" + std::to_string(status.voters) +
           (forecast == nullptr ? "" : " survivable_failures=" + std::to_string(forecast->survivable_failures)) +
           (status.workers.limit == 0 ? "" : " workers=" + std::to_string(status.workers.count));
}

Remark state_by(const Summary& summary, bool is_of_worker) {
    if (summary.is_in_doubt()) return {summary.is_waking ? "cannot be judged yet" : "has a silent host", Tone::risk};
    const Tone tone = summary.severity == Severity::info ? Tone::good : tone_of(summary.severity);
    if (summary.findings.empty()) return {"is well", tone};
    const Finding& worst = summary.findings.front();
    if (worst.is_unsafe()) return {"is in danger", tone};
    if (is_of_worker && worst.code == "no_majority") return {"does not serve this worker", tone};
    if (worst.severity == Severity::info) return {"is well", tone};
    if (worst.severity == Severity::warning) return {"is degraded", tone};
    const bool lacks_leader = worst.alert == "NoLeader" || worst.alert == "NoMajority";
    return {lacks_leader ? "lacks a leader" : "has work that is not done", tone};
}

}  // namespace

std::string Summary::facts() const {
    if (work.empty()) return hosts;
    // A comma would tie the hosts to the last part.
    return work + (!work.contains(';') ? ", " : "; ") + hosts;
}

bool Summary::is_in_doubt() const {
    return severity == Severity::info && (is_waking || std::ranges::contains(findings, "host_silent", &Finding::code));
}

Summary summary_of(const Status& best, const std::vector<const Status*>& others, const MeshForecast* forecast) {
    Summary summary;
    summary.findings = findings(best, others);
    summary.numbers = numbers_of(best, forecast);
    if (!summary.findings.empty()) summary.severity = summary.findings.front().severity;
    summary.is_waking = best.is_waking();
    summary.state = state_by(summary, best.is_worker);
    if (summary.is_waking) {
        summary.work = best.name + " has just woken from a freeze";
        summary.hosts = "no news has come from " + joined(best.names_of(best.waking_waits_for)) + " yet";
        return summary;
    }
    if (!best.is_worker || best.voters > 0) summary.work = leadership(best, summary.severity == Severity::info);
    summary.hosts = best.is_worker ? facts_of_worker(best) : facts_of_voters(best, forecast);
    summary.not_voting = voters_without_vote(best);
    std::vector<ElectionName> idle;
    for (const ElectionStatus& election : best.elections) {
        if (!is_unwanted(best, election) || best.is_scheduled(election) || election.is_paused) continue;
        if (election.was_lock && election.service == Service::no) continue;  // It is free.
        // Neither the name of a set nor what is left of an earlier count wants a candidate.
        const ShardSet* set = best.set_of(election.name);
        if (is_meant_by(best, set == nullptr ? election.name : set->name, election)) idle.push_back(election.name);
    }
    for (const ElectionGroup& group : best.grouped(idle)) summary.idle.push_back(group.label);
    return summary;
}

Tone tone_of(Severity severity) {
    if (severity == Severity::info) return Tone::plain;
    return severity == Severity::warning ? Tone::risk : Tone::bad;
}

}  // namespace bellwether::protocol
