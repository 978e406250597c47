#include "tools/cli/status/summary.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "node/config/config_error.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/status/silence.hpp"
#include "tools/cli/status/shard_table.hpp"

namespace bellwether::cli {

using protocol::ElectionStatus;
using protocol::Finding;
using protocol::MeshForecast;
using protocol::Severity;
using protocol::Status;

namespace {

constexpr std::size_t most_findings = 8;
constexpr std::size_t longest_in_check = 240;

// Of each Severity.
struct SeverityLook {
    std::string_view verdict;
    Colour colour;
};
constexpr std::array<SeverityLook, 3> severity_looks{SeverityLook{" is well", Colour::good},
                                                     SeverityLook{" is degraded", Colour::doubtful},
                                                     SeverityLook{" lacks a leader", Colour::bad}};

// A silent host is no fault while its lease runs, but the mesh is not known to be well.
bool is_in_doubt(const Summary& summary) {
    return summary.severity == Severity::info &&
           std::ranges::count(summary.findings, "host_silent", &Finding::code) > 0;
}

std::string_view verdict_by(const Summary& summary) {
    if (is_in_doubt(summary)) return " has a silent host";
    const Finding& worst = summary.findings.front();
    if (worst.is_unsafe()) return " is in danger";
    if (summary.is_of_worker && worst.code == "no_majority") return " does not serve this worker";
    const bool is_of_work =
        worst.severity == Severity::critical && worst.alert != "NoLeader" && worst.alert != "NoMajority";
    return is_of_work ? " has work that is not done"
                      : severity_looks.at(static_cast<std::size_t>(worst.severity)).verdict;
}

// What monitoring plugins end with, and the word for it.
enum CheckStatus : int { check_ok = 0, check_warning = 1, check_critical = 2, check_unknown = 3 };

std::string line_of(int exit_status, const std::string& text) {
    constexpr std::array<std::string_view, 4> words{"OK", "WARNING", "CRITICAL", "UNKNOWN"};
    return std::string{words.at(static_cast<std::size_t>(exit_status))} + " - " + node::printable(text);
}

bool is_unwanted(const Status& status, const ElectionStatus& election) {
    return status.is_idle(election) && !election.is_retried;
}

// Of the elections that are no shards; "" if none has a candidate. Without quotes, names such as "default" and "jobs"
// would read as words of the sentence.
std::string leaders_of_elections(const Status& status, bool is_well) {
    constexpr std::size_t most_leaders_by_name = 3;
    std::map<std::string, std::vector<std::string>> led_by;
    std::vector<std::string> without;
    std::vector<std::string> changing;
    for (const ElectionStatus& election : status.elections) {
        if (is_unwanted(status, election) || !election.set.empty()) continue;
        if (election.unheard_leader != protocol::nobody) continue;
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
        return status.elections.size() == 1 ? "" : " " + protocol::joined(elections);
    };
    if (!without.empty()) return "no node leads" + named(without);
    if (!changing.empty()) return "the next leader of " + protocol::joined(changing) + " is being chosen";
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
        if (election.unheard_leader != protocol::nobody) continue;
        ++shards;
        without += election.leader == protocol::nobody || election.shards == 0 ? 1U : 0U;
    }
    if (shards == 0) return "";
    const std::string all = protocol::amount(shards, "shard");
    if (without == 0) return all + (shards == 1 ? " has" : " have") + " an owner";
    if (is_well) return "the next owner of " + protocol::amount(without, "shard") + " is being chosen";
    return std::to_string(without) + " of " + all + (without == 1 ? " has" : " have") + " no owner";
}

// "" if there is none.
std::string unheard_leaders(const Status& status) {
    std::map<std::string, std::vector<protocol::ElectionName>> led_by;
    for (const ElectionStatus& election : status.elections) {
        if (election.unheard_leader != protocol::nobody)
            led_by[status.name_of(election.unheard_leader)].push_back(election.name);
    }
    std::string text;
    for (const auto& [leader, elections] : led_by) {
        text += (text.empty() ? "" : "; ") + leader + " may lead" +
                (status.elections.size() == 1 ? "" : " " + protocol::quoted_work(status, elections));
    }
    return text;
}

// "" if there is none.
std::string paused_work(const Status& status) {
    std::set<std::string> names;
    for (const protocol::PauseStatus& pause : status.pauses) names.insert('"' + pause.name.str() + '"');
    if (names.empty()) return "";
    return protocol::joined({names.begin(), names.end()}) + (names.size() == 1 ? " is" : " are") + " paused";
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
    const auto verbs_of = [](const protocol::WorkStatus& work) -> Verbs {
        if (work.standing == protocol::Standing::works) return {" works here", " work here"};
        if (work.standing == protocol::Standing::fails) return {" fails here", " fail here"};
        if (work.runs > 0) return {" has just started here", " have just started here"};
        return {" waits for a shard here", " wait for shards here"};
    };
    std::map<Verbs, std::vector<std::string>> names;
    for (const protocol::WorkStatus& work : status.work) {
        const bool stands_by = work.shards == 0 && work.runs == 0;
        if ((work.sessions > 0 && !stands_by) || work.standing == protocol::Standing::fails)
            names[verbs_of(work)].push_back('"' + work.name.str() + '"');
    }
    std::string all;
    for (const auto& [verbs, works] : names) {
        all += ", " + protocol::joined(works) + (works.size() == 1 ? verbs.first : verbs.second);
    }
    return all;
}

std::vector<std::string> voters_without_vote(const Status& status) {
    std::vector<std::string> names;
    if (status.is_worker) return names;
    if (status.voter && !status.votes) names.push_back(status.name);
    for (const protocol::PeerStatus& peer : status.peers) {
        if (peer.voter && status.hears(peer) && !peer.votes) names.push_back(peer.name);
    }
    return names;
}

std::string facts_of_voters(const Status& status, const MeshForecast* forecast) {
    const std::size_t up = voters_answering(status);
    const std::vector<std::string> not_voting = voters_without_vote(status);
    const std::size_t waiting = not_voting.size();
    const std::string count = std::to_string(up + waiting) + " of " + protocol::amount(status.voters, "voter");
    if (waiting > 0) {
        return count + (up + waiting == 1 ? " runs" : " run") + ", but " + protocol::joined(not_voting) +
               " cannot vote yet";
    }
    std::string facts = count + (up == 1 ? " is up" : " are up");
    if (up < status.quorum) return facts + ", but a majority is " + std::to_string(status.quorum);
    if (forecast == nullptr) return facts;
    const std::size_t survivable = forecast->survivable_failures;
    const auto lacks_leader = [&](const ElectionStatus& election) { return status.lacks_leader(election); };
    if (survivable == 0 && std::ranges::all_of(status.elections, lacks_leader)) return facts;
    return facts + ", failure tolerance " + std::to_string(survivable);
}

std::string facts_of(const Status& status, const MeshForecast* forecast, bool is_well) {
    std::string work = leadership(status, is_well);
    work += work.find(';') == std::string::npos ? ", " : "; ";  // A comma would tie what follows to the last part.
    if (!status.is_worker) return work + facts_of_voters(status, forecast);
    if (status.voters == 0) return "no voter has accepted this worker yet";
    const std::size_t reached = std::min(status.linked, status.voters - silent_hosts(status).size());
    return work + "this worker reaches " + std::to_string(reached) + " of " + protocol::amount(status.voters, "voter") +
           own_work(status);
}

std::string numbers_of(const Status& status, const MeshForecast* forecast) {
    return "voters_up=" + std::to_string(status.voters_up()) + " voters=" + std::to_string(status.voters) +
           (forecast == nullptr ? "" : " survivable_failures=" + std::to_string(forecast->survivable_failures)) +
           (status.workers.limit == 0 ? "" : " workers=" + std::to_string(status.workers.count));
}

// Without the indent of all lines but the first.
std::size_t text_width(const Screen& screen, std::size_t indent) {
    return screen.width <= indent ? 0 : screen.width - indent;
}

// The headline has a line of its own, and the cause follows below it. A colon in brackets does not end the headline.
std::string headline_and_cause(std::string_view sentence, std::size_t width) {
    for (auto colon = sentence.find(": "); colon != std::string_view::npos; colon = sentence.find(": ", colon + 1)) {
        const std::string_view head = sentence.substr(0, colon + 1);
        if (std::ranges::count(head, '(') > std::ranges::count(head, ')')) continue;
        return wrapped(head, width, 2) + "\n  " + wrapped(sentence.substr(colon + 2), width, 2);
    }
    return wrapped(sentence, width, 2);
}

}  // namespace

Summary summary_of(const std::vector<Account>& accounts, const MeshForecast* forecast) {
    const Status& best = *best_status(accounts);
    std::vector<const Status*> others = statuses_of(accounts);
    std::erase(others, &best);
    Summary summary;
    summary.findings = findings(best, others);
    summary.numbers = numbers_of(best, forecast);
    if (!summary.findings.empty()) summary.severity = summary.findings.front().severity;
    summary.facts = facts_of(best, forecast, summary.severity == Severity::info);
    summary.not_voting = voters_without_vote(best);
    summary.is_of_worker = best.is_worker;
    std::vector<protocol::ElectionName> idle;
    for (const ElectionStatus& election : best.elections) {
        if (!is_unwanted(best, election) || best.is_scheduled(election) || election.is_paused) continue;
        // Neither the name of a set nor what is left of an earlier count wants a candidate.
        const protocol::ShardSet* set = best.set_of(election.name);
        if (is_meant_by(best, set == nullptr ? election.name : set->name, election)) idle.push_back(election.name);
    }
    for (const protocol::ElectionGroup& group : best.grouped(idle)) summary.idle.push_back(group.label);
    return summary;
}

std::string headline(const std::string& cluster, const Summary& summary, const Screen& screen, bool all) {
    const SeverityLook& look = severity_looks.at(static_cast<std::size_t>(summary.severity));
    const std::string verdict =
        "the mesh \"" + cluster + '"' + std::string{summary.findings.empty() ? look.verdict : verdict_by(summary)};
    const std::string line = wrapped(verdict + ": " + summary.facts, text_width(screen, 2), 2);
    // Colours count for no column, so they come after the line was broken.
    const bool is_whole = line.starts_with(verdict);
    const Colour colour = is_in_doubt(summary) ? Colour::doubtful : look.colour;
    const std::string text =
        is_whole ? screen.show(verdict, colour) + screen.show(line.substr(verdict.size())) : screen.show(line);
    return text + '\n' + finding_lines(all ? summary.findings : for_people(summary.findings), screen, all);
}

std::string finding_lines(const protocol::Findings& found, const Screen& screen, bool all) {
    std::string text;
    const std::size_t shown = all ? found.size() : std::min(found.size(), most_findings);
    for (std::size_t i = 0; i < shown; ++i) {
        const Finding& finding = found[i];
        const Colour colour = finding.severity == Severity::info
                                  ? Colour::none
                                  : severity_looks.at(static_cast<std::size_t>(finding.severity)).colour;
        text += screen.show("- " + headline_and_cause(finding.sentence, text_width(screen, 2)), colour) + '\n';
        const bool is_shared = i + 1 < shown && found[i + 1].remedy == finding.remedy;
        if (finding.remedy.empty() || is_shared) continue;
        text += screen.show("  > " + wrapped(finding.remedy, text_width(screen, 4), 4)) + '\n';
    }
    const std::size_t hidden = found.size() - shown;
    if (hidden > 0) text += "- and " + std::to_string(hidden) + " more; status --verbose shows all\n";
    return text;
}

Verdict verdict(const std::string& cluster, const Summary& summary) {
    // A start is no fault, but a script that restarts one host after the other must not go on yet.
    const bool is_degraded = summary.severity == Severity::warning || !summary.not_voting.empty();
    const int status = summary.severity == Severity::critical ? check_critical : is_degraded ? check_warning : check_ok;
    std::string text = cluster + ": ";
    const protocol::Findings causes = for_people(summary.findings);
    const auto faults = static_cast<std::size_t>(
        std::ranges::count_if(causes, [](const Finding& each) { return each.severity != Severity::info; }));
    if (faults > 0 || is_in_doubt(summary)) {
        const std::string& worst = causes.front().sentence;
        text +=
            std::string{protocol::cut(worst, longest_in_check)} + (worst.size() > longest_in_check ? "...; " : "; ");
    }
    if (faults > 1) text += protocol::amount(faults - 1, "more finding") + "; ";
    if (faults == 0 && is_degraded) text += protocol::joined(summary.not_voting) + " cannot vote yet; ";
    text += summary.facts;
    if (!summary.idle.empty()) text += "; no candidate for " + protocol::joined(summary.idle);
    std::replace(text.begin(), text.end(), '|', '/');  // It separates the text from the numbers.
    return {status, line_of(status, text) + " | " + summary.numbers};
}

Verdict verdict(const client::NoReply& none) {
    const int status = none.why == client::NoReply::Why::forbidden ? check_unknown : check_critical;
    return {status, line_of(status, none.text)};
}

}  // namespace bellwether::cli
