#include "tools/observer/report.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

namespace bellwether::chaos {

using protocol::Duration;
using protocol::Time;

namespace {

bool was_late(const History& history, Time at) {
    return std::ranges::any_of(history.lates(), [&](const Late& late) { return late.delays(at); });
}

bool is_fault(const Mark& mark) { return mark.silences() || mark.disturbs(); }

bool concerns(const Mark& mark, const Believed& leader) { return mark.node.empty() || mark.node == leader.node; }

// A leader that hands over for one of these reasons has survived its last fault.
bool is_voluntary(protocol::Reason reason) {
    using enum protocol::Reason;
    return reason == preempted || reason == transfer || reason == stepdown || reason == drain;
}

// A negative gap is an overlap, which is reported separately.
Gap gap_between(const Believed& before, const Believed& after, const Mark* last_fault, const History& history) {
    Gap gap{.before = before,
            .after = after,
            .length = std::max(after.begin - before.end, Duration{}),
            .observer_late = was_late(history, before.end) || was_late(history, after.begin),
            .cause = {},
            .is_inexact = false};
    const bool follows_fault = last_fault != nullptr && !gap.is_lapse();
    if (follows_fault && (last_fault->ends_daemon() || !is_voluntary(after.reason))) gap.cause = *last_fault;
    gap.is_inexact = was_late(history, gap.start()) || was_late(history, after.begin);
    return gap;
}

// Whether the leader still led when a later mark, such as "cont" or "heal", ended the fault.
bool has_survived(const Believed& leader, const Mark& fault, const History& history) {
    const auto ends_fault_in_time = [&](const Mark& mark) {
        return concerns(mark, leader) && fault.at < mark.at && mark.at < leader.end;
    };
    return !fault.ends_daemon() && std::ranges::any_of(history.marks(), ends_fault_in_time);
}

// In a hand-over or on a busy host, a leader has no deadline for a moment. A first fault still hits the leader then.
bool hits(const Mark& mark, const Believed& leader, Time next_begin, bool is_first) {
    constexpr std::chrono::seconds moment{1};
    const Time until = std::min(is_first ? leader.end + moment : leader.end, next_begin);
    return leader.begin <= mark.at && mark.at < until && concerns(mark, leader) && is_fault(mark);
}

void add_gaps_and_faults(ElectionReport& report, const History& history) {
    const Mark* last_fault = nullptr;  // Of the present leadership, which goes on after a lapse.
    for (std::size_t i = 0; i < report.believed.size(); ++i) {
        const Believed& leader = report.believed[i];
        const bool is_last = i + 1 == report.believed.size();
        const Time next_begin = is_last ? protocol::never : report.believed[i + 1].begin;
        for (const Mark& mark : history.marks()) {
            if (!hits(mark, leader, next_begin, last_fault == nullptr)) continue;
            report.faults.push_back(mark);
            last_fault = &mark;
        }
        if (is_last) break;
        report.gaps.push_back(gap_between(leader, report.believed[i + 1], last_fault, history));
        if (report.gaps.back().is_lapse()) continue;
        ++report.changes;
        last_fault = nullptr;
    }
    if (last_fault != nullptr && !has_survived(report.believed.back(), *last_fault, history)) {
        report.final_fault = *last_fault;
    }
}

void add_overlaps(ElectionReport& report) {
    // The latest leadership of each node. Those of one node never overlap.
    std::map<std::string, const Believed*> latest;
    for (const Believed& next : report.believed) {
        for (const auto& [node, earlier] : latest) {
            const Time end = std::min(earlier->end, next.end);
            if (node != next.node && next.begin < end) report.overlaps.push_back({*earlier, next, end - next.begin});
        }
        latest[next.node] = &next;
    }
}

void add_token_faults(ElectionReport& report) {
    const Believed* highest = nullptr;
    for (const Believed& next : report.believed) {
        const bool grows = highest == nullptr || next.token > highest->token ||
                           (next.token == highest->token && next.node == highest->node);
        if (!grows) report.token_faults.push_back({next, highest->token});
        if (highest == nullptr || next.token > highest->token) highest = &next;
    }
}

// Returns false if the node was silenced before, or if something was done to it in the meantime: then it learns of the
// new leader late for other reasons.
bool was_left_alone(const History& history, const std::string& node, Time begin, Time end) {
    bool silenced = false;
    for (const Mark& mark : history.marks()) {
        if (mark.node != node || mark.at > end) continue;
        if (mark.at > begin) return false;
        silenced = mark.silences();
    }
    return !silenced;
}

// Adds when the other nodes, neither the old nor the new leader, announced the new leader.
void add_told(Takeover& takeover, const History& history) {
    for (const Told& told : history.told()) {
        const bool about_it = told.election == takeover.after.election && told.token == takeover.after.token;
        const bool bystander = told.node != takeover.after.node && told.node != takeover.mark.node;
        if (!about_it || !bystander || !was_left_alone(history, told.node, takeover.mark.at, told.at)) continue;
        const Duration length = told.at - takeover.mark.at;
        takeover.until_first_told = std::min(takeover.until_first_told.value_or(length), length);
        takeover.until_all_told = std::max(takeover.until_all_told.value_or(length), length);
    }
}

void add_takeovers(ElectionReport& report, const History& history) {
    for (const Mark& mark : history.marks()) {
        if (!mark.silences()) continue;
        ++report.silenced;
        if (!std::ranges::contains(report.faults, mark)) continue;
        const auto gap = std::ranges::find_if(report.gaps, [&](const Gap& each) { return each.cause == mark; });
        if (gap == report.gaps.end()) {
            report.unanswered.push_back(mark);
            continue;
        }
        Takeover takeover{.mark = mark,
                          .after = gap->after,
                          .until_leader = gap->since_start(),
                          .until_first_told = {},
                          .until_all_told = {},
                          .observer_late = gap->is_inexact};
        add_told(takeover, history);
        report.takeovers.push_back(takeover);
    }
}

}  // namespace

bool Report::is_safe() const {
    return std::ranges::all_of(
        elections, [](const ElectionReport& report) { return report.overlaps.empty() && report.token_faults.empty(); });
}

Report make_report(const History& history) {
    std::map<protocol::ElectionName, ElectionReport> reports;
    for (const Believed& believed : history.believed()) reports[believed.election].believed.push_back(believed);
    Report whole;
    for (auto& [election, report] : reports) {
        report.election = election;
        report.has_unheard_leader = std::ranges::contains(history.unheard(), election, &Told::election);
        add_gaps_and_faults(report, history);
        add_overlaps(report);
        add_token_faults(report);
        add_takeovers(report, history);
        whole.elections.push_back(std::move(report));
    }
    return whole;
}

std::vector<Gap> gaps_of(std::vector<Believed> leaders, const History& history) {
    ElectionReport report;
    report.believed = std::move(leaders);
    add_gaps_and_faults(report, history);
    return std::move(report.gaps);
}

std::optional<Spread> spread_of(std::vector<Duration> lengths) {
    if (lengths.empty()) return std::nullopt;
    std::ranges::sort(lengths);
    return Spread{.count = lengths.size(), .median = lengths[lengths.size() / 2], .max = lengths.back()};
}

}  // namespace bellwether::chaos
