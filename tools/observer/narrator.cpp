#include "tools/observer/narrator.hpp"

#include <chrono>
#include <utility>
#include <vector>

#include "tools/observer/report.hpp"
#include "tools/observer/sentences.hpp"

namespace bellwether::chaos {

namespace {

// The observer hears nothing while it prints, so it lets the announcements of a change arrive first.
constexpr std::chrono::milliseconds quiet_before_news{20};

std::string subject_of_line(const Believed& leader) {
    return "  " + (leader.election == protocol::ElectionName{} ? "" : leader.election.str() + ": ") + leader.node;
}

std::string line_about(const Believed& leader, const std::string& how) {
    return subject_of_line(leader) + " leads" + how + ", token " + std::to_string(leader.token.value) + '\n';
}

std::string how_it_came(const Gap& gap) {
    if (gap.is_preemption()) return " because it outranks " + gap.before.node;
    return gap.since_start() > protocol::Duration{} ? ' ' + delay_text(gap) : "";
}

}  // namespace

std::string Narrator::news(const History& history, protocol::Time now) {
    if (history.last_begin() == told_until_ || now < history.last_begin() + quiet_before_news) return "";
    const protocol::Time told_before = std::exchange(told_until_, history.last_begin());

    // After hours of faults, a report about all leaders would take seconds.
    std::map<protocol::ElectionName, std::vector<Believed>> recent;
    for (const Believed& believed : history.believed()) {
        if (believed.begin >= leader_since_[believed.election]) recent[believed.election].push_back(believed);
    }
    std::string lines;
    for (auto& [election, leaders] : recent) {
        protocol::Time& since = leader_since_[election];
        if (since != leaders.front().begin) lines += line_about(leaders.front(), "");
        since = leaders.front().begin;
        for (const Gap& gap : gaps_of(std::move(leaders), history)) {
            if (!gap.is_lapse()) {
                lines += line_about(gap.after, how_it_came(gap));
                since = gap.after.begin;
            } else if (gap.after.begin > told_before) {
                lines += subject_of_line(gap.after) + " is still the leader, but could not act for " +
                         length_text(gap) + '\n';
            }
        }
    }
    return lines;
}

}  // namespace bellwether::chaos
