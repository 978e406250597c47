#include "tools/observer/report_text.hpp"

#include <algorithm>
#include <cstdio>
#include <map>
#include <utility>
#include <vector>

#include "tools/observer/sentences.hpp"

namespace bellwether::chaos {

using protocol::Duration;
using protocol::Time;

namespace {

std::string seconds(Duration duration) {
    char text[48];
    std::snprintf(text, sizeof text, "%9.3f  ", static_cast<double>(duration.count()) / 1e9);
    return text;
}

std::string leadership(const Believed& believed) {
    return believed.node + " (token " + std::to_string(believed.token.value) + ")";
}

std::string of_election(const ElectionReport& report) { return "  " + report.election.str() + ": "; }

std::string about_leader(const Believed& believed) {
    return leadership(believed) + " leads, " + std::string{protocol::to_string(believed.reason)};
}

std::string about_gap(const Gap& gap) {
    if (gap.is_lapse())
        return leadership(gap.after) + " is still the leader, but could not act for " + length_text(gap);
    return about_leader(gap.after) + (gap.since_start() > Duration{} ? "; " + delay_text(gap) : "");
}

void add_leaders(std::vector<Entry>& entries, const ElectionReport& report) {
    const std::string name = report.election.str() + ": ";
    entries.emplace_back(report.believed.front().begin, name + about_leader(report.believed.front()));
    for (const Gap& gap : report.gaps) entries.emplace_back(gap.after.begin, name + about_gap(gap));
}

std::string fault_lines(const ElectionReport& report) {
    std::string text;
    for (const Overlap& overlap : report.overlaps) {
        text += of_election(report) + "TWO LEADERS for " + exact_text(overlap.length) + ": " +
                leadership(overlap.first) + " and " + leadership(overlap.second) + '\n';
    }
    for (const TokenFault& fault : report.token_faults) {
        text += of_election(report) + "TOKEN WENT BACK: " + leadership(fault.believed) + " after " +
                std::to_string(fault.highest_before.value) + '\n';
    }
    return text;
}

// How many leaderships of each node were not heard.
std::map<std::string, std::size_t> unheard_counts(const History& history) {
    std::map<std::string, std::size_t> counts;
    for (const Told& told : history.unheard()) ++counts[told.leader];
    return counts;
}

std::string unheard_lines(const History& history) {
    std::string text;
    for (const auto& [node, count] : unheard_counts(history)) {
        text += "  NOT HEARD: other nodes named " + node + " as the leader " + times(count) +
                "; to watch it, run its daemon on this machine, and add its run directory with another --run-dir\n";
    }
    return text;
}

std::string verdict(const History& history, const Report& report) {
    if (!report.is_safe()) return "  UNSAFE\n" + unheard_lines(history);
    if (!history.unheard().empty()) return unheard_lines(history);
    if (report.elections.empty()) return "  NO NODE LED: no announcement of a leader was heard\n";
    return "  never two leaders, tokens only grew\n";
}

std::string miss_lines(const History& history) {
    std::map<std::string, std::size_t> counts;
    for (const Mark& mark : history.misses()) ++counts[mark.verb + (mark.node.empty() ? "" : ' ' + mark.node)];
    std::string text;
    for (const auto& [words, count] : counts) {
        text += "  MISSED " + times(count) + ": \"" + words +
                "\" ended no daemon; check the name of the node, and which process gets the signal\n";
    }
    return text;
}

// The JSON leaves inexact times out of its medians.
std::vector<Duration> gap_lengths(const ElectionReport& report) {
    std::vector<Duration> lengths;
    for (const Gap& gap : report.gaps) {
        if (!gap.observer_late && !gap.is_lapse()) lengths.push_back(gap.length);
    }
    return lengths;
}

enum class Until { leader, first_told, all_told };
std::vector<Duration> takeover_lengths(const ElectionReport& report, Until until) {
    std::vector<Duration> lengths;
    for (const Takeover& takeover : report.takeovers) {
        if (takeover.observer_late) continue;
        const auto length = until == Until::leader       ? std::optional{takeover.until_leader}
                            : until == Until::first_told ? takeover.until_first_told
                                                         : takeover.until_all_told;
        if (length) lengths.push_back(*length);
    }
    return lengths;
}

std::int64_t us(Duration duration) { return duration.count() / 1000; }

nlohmann::ordered_json spread_json(std::vector<Duration> lengths) {
    const auto spread = spread_of(std::move(lengths));
    if (!spread) return nullptr;
    return {{"count", spread->count}, {"median_us", us(spread->median)}, {"max_us", us(spread->max)}};
}

nlohmann::ordered_json gap_json(const Gap& gap, Time begin) {
    return {{"at_us", us(gap.after.begin - begin)},
            {"from", gap.before.node},
            {"to", gap.after.node},
            {"token", gap.after.token.value},
            {"reason", protocol::to_string(gap.after.reason)},
            {"length_us", us(gap.length)},
            {"lapse", gap.is_lapse()},
            {"observer_late", gap.observer_late}};
}

// The parts add up to the total.
nlohmann::ordered_json account_json(const ElectionReport& report) {
    const std::size_t measured = takeover_lengths(report, Until::leader).size();
    return {{"total", report.silenced},
            {"measured", measured},
            {"observer_late", report.takeovers.size() - measured},
            {"unanswered", report.unanswered.size()},
            {"did_not_lead", report.silenced_followers()}};
}

nlohmann::ordered_json election_json(const ElectionReport& report, Time begin) {
    auto gaps = nlohmann::ordered_json::array();
    for (const Gap& gap : report.gaps) gaps.push_back(gap_json(gap, begin));
    return {{"election", report.election.str()},
            {"changes", report.changes},
            {"gap", spread_json(gap_lengths(report))},
            {"silenced", account_json(report)},
            {"silenced_to_leader", spread_json(takeover_lengths(report, Until::leader))},
            {"silenced_to_first_told", spread_json(takeover_lengths(report, Until::first_told))},
            {"silenced_to_all_told", spread_json(takeover_lengths(report, Until::all_told))},
            {"unanswered", report.unanswered.size()},
            {"two_leaders", report.overlaps.size()},
            {"tokens_back", report.token_faults.size()},
            {"gaps", std::move(gaps)}};
}

}  // namespace

std::string timeline(const History& history, const Report& report, Time begin) {
    std::vector<Entry> leaders;
    for (const ElectionReport& election : report.elections) add_leaders(leaders, election);
    return timeline(history, leaders, begin);
}

std::string timeline(const History& history, const std::vector<Entry>& others, Time begin) {
    std::vector<Entry> entries;
    for (const Mark& mark : history.marks()) entries.emplace_back(mark.at, mark.verb + ' ' + mark.node);
    entries.append_range(others);
    std::ranges::stable_sort(entries, [](const Entry& a, const Entry& b) { return a.first < b.first; });
    std::string text;
    for (const auto& [at, what] : entries) text += seconds(at - begin) + what + '\n';
    return text;
}

std::string summary(const History& history, const Report& report) {
    std::string text;
    for (const ElectionReport& election : report.elections) {
        for (const std::string& sentence : sentences_about(election)) text += of_election(election) + sentence + '\n';
    }
    return text + short_summary(history, report);
}

std::string short_summary(const History& history, const Report& report) {
    std::string text;
    for (const ElectionReport& election : report.elections) text += fault_lines(election);
    if (const std::string doubt = about_accuracy(history, report); !doubt.empty()) text += "  " + doubt + '\n';
    return text + verdict(history, report) + miss_lines(history);
}

nlohmann::ordered_json to_json(const History& history, const Report& report, Time begin) {
    auto elections = nlohmann::ordered_json::array();
    for (const ElectionReport& election : report.elections) elections.push_back(election_json(election, begin));
    return {{"announcements", history.announcements()}, {"marks", history.marks().size()},
            {"missed", history.misses().size()},        {"unheard", unheard_counts(history)},
            {"observer_late", history.lates().size()},  {"safe", report.is_safe()},
            {"elections", std::move(elections)}};
}

}  // namespace bellwether::chaos
