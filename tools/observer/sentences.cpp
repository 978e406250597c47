#include "tools/observer/sentences.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>

#include "protocol/base/wording.hpp"

namespace bellwether::chaos {

using protocol::Duration;

namespace {

std::string participle(const Mark& fault) {
    if (fault.verb == "kill") return "killed";
    if (fault.verb == "term") return "shut down";
    return fault.verb == "stop" || fault.verb == "pause" ? "frozen" : "cut off";
}

std::string noun(const Mark& fault) {
    if (fault.verb == "term") return "shutdown";
    return fault.verb == "stop" || fault.verb == "pause" ? "freeze" : fault.verb;
}

std::string about_faults(const std::vector<Mark>& faults) {
    std::map<std::string, std::size_t> counts;
    for (const Mark& fault : faults) ++counts[participle(fault)];
    std::string list;
    for (const auto& [what, count] : counts) list += (list.empty() ? "" : " and ") + what + ' ' + times(count);
    return "The leader was " + list + '.';
}

std::string about_failovers(const std::vector<Duration>& lengths) {
    const Spread spread = *spread_of(lengths);
    std::string sentence = "The next one led after " + exact_text(std::ranges::min(lengths));
    if (spread.count > 1) sentence += " at best and " + exact_text(spread.max) + " at worst";
    if (spread.count > 2) sentence += "; the median is " + exact_text(spread.median);
    return sentence + '.';
}

}  // namespace

std::string times(std::size_t count) { return count == 1 ? "once" : std::to_string(count) + " times"; }

std::string exact_text(Duration duration) {
    if (duration < std::chrono::seconds{1}) return protocol::text(duration);
    char figure[48];
    std::snprintf(figure, sizeof figure, "%.3f s", std::chrono::duration<double>{duration}.count());
    return figure;
}

std::string length_text(const Gap& gap) { return (gap.is_inexact ? "about " : "") + exact_text(gap.since_start()); }

std::string delay_text(const Gap& gap) {
    return length_text(gap) + " after " + (gap.cause ? "the " + noun(*gap.cause) : gap.before.node + " could last act");
}

std::string what_happened(const Mark& fault) {
    return (fault.node.empty() ? "all nodes were " : fault.node + " was ") + participle(fault);
}

std::vector<std::string> sentences_about(const ElectionReport& report) {
    if (report.has_unheard_leader) return {"Not each leader was heard, so faults and failovers are not counted."};
    std::vector<Duration> failovers;
    for (const Gap& gap : report.gaps) {
        if (gap.cause) failovers.push_back(gap.since_start());
    }
    const std::size_t survived = report.faults.size() - failovers.size() - (report.final_fault ? 1U : 0U);
    const auto preemptions = static_cast<std::size_t>(std::ranges::count_if(report.gaps, &Gap::is_preemption));
    const std::size_t other_changes = report.changes - failovers.size() - preemptions;

    std::vector<std::string> all;
    if (!report.faults.empty()) all.push_back(about_faults(report.faults));
    if (!failovers.empty()) all.push_back(about_failovers(failovers));
    if (survived > 0) all.push_back("The leader kept the lead through " + protocol::amount(survived, "fault") + '.');
    if (report.final_fault) all.push_back("No node led after " + what_happened(*report.final_fault) + '.');
    if (preemptions > 0) all.push_back("The leader gave way to a better-ranked node " + times(preemptions) + '.');
    if (other_changes > 0) {
        all.push_back("The leader changed " + times(other_changes) + (all.empty() ? "." : " for another reason."));
    }
    if (all.empty()) all.emplace_back("The leader never changed.");
    if (const std::size_t count = report.silenced_followers(); count > 0) {
        all.push_back(protocol::amount(count, "fault") + " hit a node that did not lead.");
    }
    return all;
}

std::string about_accuracy(const History& history, const Report& report) {
    const auto is_inexact = [](const ElectionReport& election) {
        return std::ranges::any_of(election.gaps, &Gap::is_inexact);
    };
    if (std::ranges::none_of(report.elections, is_inexact)) return "";
    Duration longest{};
    for (const Late& late : history.lates()) longest = std::max(longest, late.end - late.begin);
    return "This machine was busy, so times may be wrong by up to " + protocol::text(longest) + '.';
}

}  // namespace bellwether::chaos
