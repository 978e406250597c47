#include "tools/observer/picture.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "page.hpp"
#include "protocol/base/wording.hpp"
#include "tools/observer/sentences.hpp"

namespace bellwether::chaos {

using nlohmann::ordered_json;
using protocol::Duration;
using protocol::text;
using protocol::Time;
using protocol::Token;

namespace {

using namespace std::chrono_literals;

constexpr Duration least_margin = 20ms;  // Around a change that is shown up close.

std::string why_changed(const Gap& gap) {
    if (gap.cause) return what_happened(*gap.cause);
    using protocol::Reason;
    switch (gap.after.reason) {
        case Reason::preempted: return gap.after.node + " took over, as it has the higher priority";
        case Reason::renewed: return gap.after.node + " leads again";
        case Reason::elected: return gap.after.node + " was elected";
        default: return gap.before.node + " handed over: " + std::string{to_string(gap.after.reason)};
    }
}

// Not "no leader": `bellwether why` has that name for a time that begins at another moment.
std::string name_of_gap(const Gap& gap) {
    if (gap.is_lapse()) return "the lapse";
    if (gap.cause) return "the failover";
    return gap.is_preemption() ? "the hand-over" : "the change";
}

// A node is away from the mark that silences or disturbs it until the next one that does not, and before it
// first joins.
ordered_json away_of(const Observation& seen, const Scale& at) {
    std::map<std::string, Time> since;
    auto all = ordered_json::array();
    const auto add = [&](const std::string& node, Time until) {
        const auto found = since.find(node);
        if (found == since.end()) return;
        all.push_back({{"node", node}, {"from", at(found->second)}, {"until", at(until)}});
        since.erase(found);
    };
    std::set<std::string> marked;
    for (const Mark& mark : seen.history.marks()) {
        if (marked.insert(mark.node).second && mark.verb == "join") since.emplace(mark.node, seen.begin);
        for (const std::string& node : seen.nodes) {
            if (!mark.node.empty() && mark.node != node) continue;
            if (mark.silences() || mark.disturbs()) {
                since.emplace(node, mark.at);
            } else {
                add(node, mark.at);
            }
        }
    }
    for (const std::string& node : seen.nodes) add(node, seen.end);
    return all;
}

ordered_json marks_of(const Observation& seen, const Scale& at) {
    auto all = ordered_json::array();
    for (const Mark& mark : seen.history.marks()) {
        if (!mark.silences()) continue;
        all.push_back({{"node", mark.node}, {"at", at(mark.at)}, {"text", what_happened(mark)}});
    }
    return all;
}

// When each node named the leader with this token.
using ToldBy = std::multimap<Token, const Told*>;

ToldBy told_in(const ElectionReport& report, const History& history) {
    ToldBy told;
    for (const Told& each : history.told()) {
        if (each.election == report.election) told.emplace(each.token, &each);
    }
    return told;
}

// One change up close: from what led to it until the nodes knew the new leader.
ordered_json view_of(const Gap& gap, const ToldBy& told, const Scale& at) {
    const Time from = gap.start();
    const Duration margin = std::max<Duration>(least_margin, (gap.after.begin - from) / 3);
    const Time until = gap.after.begin + margin;
    auto known = ordered_json::array();
    const auto [first, last] = told.equal_range(gap.after.token);
    for (auto each = first; each != last; ++each) {
        const Told& news = *each->second;
        if (news.at < until) known.push_back({{"node", news.node}, {"at", at(news.at)}});
    }
    return {{"from", at(from - margin)}, {"until", at(until)}, {"zero", at(from)}, {"told", std::move(known)}};
}

ordered_json changes_of(const ElectionReport& report, const History& history, const Scale& at) {
    const ToldBy told = told_in(report, history);
    auto all = ordered_json::array();
    for (const Gap& gap : report.gaps) {
        if (gap.is_lapse()) continue;
        all.push_back({{"at", at(gap.after.begin)},
                       {"text", why_changed(gap)},
                       {"leader", gap.after.node},
                       {"gap", gap.since_start() / 1us},
                       {"view", view_of(gap, told, at)}});
    }
    return all;
}

std::string text_of(const ElectionReport& report, const Observation& seen) {
    std::string paragraph;
    for (const std::string& sentence : sentences_about(report)) paragraph += (paragraph.empty() ? "" : " ") + sentence;
    const std::string doubt = about_accuracy(seen.history, seen.report);
    return doubt.empty() ? paragraph : paragraph + ' ' + doubt;
}

ordered_json election_of(const ElectionReport& report, const Observation& seen, const Scale& at) {
    auto led = ordered_json::array();
    for (const Believed& each : report.believed) {
        led.push_back(
            {{"node", each.node}, {"from", at(each.begin)}, {"until", at(each.end)}, {"token", each.token.value}});
    }
    auto gaps = ordered_json::array();
    for (const Gap& gap : report.gaps) {
        const Time from = gap.start();
        if (from == gap.after.begin) continue;
        gaps.push_back({{"from", at(from)},
                        {"until", at(gap.after.begin)},
                        {"kind", "gap"},
                        {"name", name_of_gap(gap)},
                        {"inexact", gap.is_inexact}});
    }
    for (const Overlap& overlap : report.overlaps) {
        gaps.push_back({{"from", at(overlap.second.begin)},
                        {"until", at(overlap.second.begin + overlap.length)},
                        {"kind", "two"}});
    }
    return {{"name", report.election.str()},
            {"text", text_of(report, seen)},
            {"led", std::move(led)},
            {"gaps", std::move(gaps)},
            {"changes", changes_of(report, seen.history, at)}};
}

std::string title_of(const Observation& seen) {
    const Report& report = seen.report;
    for (const ElectionReport& each : report.elections) {
        if (!each.overlaps.empty()) return "Two leaders at once, for " + text(each.overlaps[0].length);
        if (!each.token_faults.empty()) return "A token went back";
    }
    if (const auto& unheard = seen.history.unheard(); !unheard.empty())
        return "The leader " + unheard.front().leader + " was not heard";
    if (report.elections.empty()) return "No node led";
    return seen.history.misses().empty() ? "Never two leaders, and tokens only grew" : "A kill has hit no daemon";
}

}  // namespace

ordered_json drawing_of(const Observation& seen) {
    const Scale at{seen.begin};
    auto elections = ordered_json::array();
    for (const ElectionReport& each : seen.report.elections) {
        elections.push_back(election_of(each, seen, at));
    }
    const bool is_good = seen.report.is_safe() && !seen.report.elections.empty() && seen.history.misses().empty() &&
                         seen.history.unheard().empty();
    return {{"title", title_of(seen)},
            {"verdict", is_good ? "good" : "bad"},
            {"began_at", seen.began_at.time_since_epoch() / 1us},
            {"from", 0},
            {"until", at(seen.end)},
            {"nodes", seen.nodes},
            {"away", away_of(seen, at)},
            {"marks", marks_of(seen, at)},
            {"elections", std::move(elections)}};
}

std::string page_of(const ordered_json& drawing) {
    std::string json = drawing.dump(-1, ' ', false, ordered_json::error_handler_t::replace);
    // Or a name could end the element that contains it.
    for (std::size_t at = json.find('<'); at != std::string::npos; at = json.find('<', at)) {
        json.replace(at, 1, "\\u003c");
    }
    return std::string{page::before_drawing} + json + std::string{page::after_drawing};
}

}  // namespace bellwether::chaos
