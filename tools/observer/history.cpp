#include "tools/observer/history.hpp"

#include <algorithm>
#include <chrono>
#include <sstream>

#include "protocol/workers/names.hpp"

namespace bellwether::chaos {

using protocol::Announcement;
using protocol::Time;

namespace {

// A script writes its mark before it sends the signal.
constexpr std::chrono::seconds time_to_strike{1};
// A daemon that runs repeats its announcements at least once a second.
constexpr std::chrono::seconds longest_silence{2};
// A winner may be killed before it announces its win, but it has announced the loss of the last leader just before. A
// daemon that starts in its place needs longer until it leads.
constexpr std::chrono::milliseconds time_to_win{250};

bool is_believable(const Announcement& announcement, Time received) {
    return announcement.is_leader && announcement.valid_until && received < *announcement.valid_until;
}

// The deadline was extended before it passed, so the belief was never interrupted.
bool continues(const Believed& open, const Announcement& announcement, Time received) {
    return is_believable(announcement, received) && open.token == announcement.token && received <= open.end;
}

}  // namespace

bool Mark::silences() const { return verb == "kill" || verb == "term" || verb == "stop" || verb == "cut"; }

bool Mark::ends_daemon() const { return verb == "kill" || verb == "term"; }

bool Mark::disturbs() const { return verb == "pause" || verb == "blackout"; }

bool Late::delays(Time at) const {
    constexpr std::chrono::milliseconds time_to_catch_up{5};
    return begin < at && at <= end + time_to_catch_up;
}

void History::hear(Time received, const Announcement& announcement) {
    Source& source = sources_[{announcement.election, announcement.node}];
    const Order order{announcement.incarnation, announcement.seq};
    if (source.newest && order < *source.newest) return;
    source.newest = order;
    ++announcements_;
    Life& life = lives_.try_emplace({announcement.node, announcement.incarnation}, Life{received, {}}).first->second;
    life.last = std::max(life.last, std::min(received, announcement.clock));  // It may have waited in a queue.
    if (announcement.is_leader) claimed_.emplace(announcement.election, announcement.node, term_of(announcement.token));
    follow_belief(source, received, announcement);
    follow_leader(source, received, announcement);
}

void History::follow_belief(Source& source, Time received, const Announcement& announcement) {
    if (source.open && continues(*source.open, announcement, received)) {
        source.open->end = *announcement.valid_until;
        return;
    }
    if (source.open) {
        source.open->end = std::min(source.open->end, received);
        closed_.push_back(*source.open);
        source.open.reset();
    }
    if (!is_believable(announcement, received)) return;
    last_begin_ = received;
    source.open = Believed{.election = announcement.election,
                           .node = announcement.node,
                           .token = announcement.token,
                           .reason = announcement.reason,
                           .begin = received,
                           .end = *announcement.valid_until};
}

void History::follow_leader(Source& source, Time received, const Announcement& announcement) {
    const bool same = source.leader == announcement.leader && source.token == announcement.token;
    source.leader = announcement.leader;
    source.token = announcement.token;
    if (same || announcement.leader.empty()) return;
    told_.push_back({.election = announcement.election,
                     .node = announcement.node,
                     .leader = announcement.leader,
                     .token = announcement.token,
                     .at = received});
}

void History::mark(Time at, const std::string& line) {
    std::istringstream words{line};
    Mark mark{.at = at, .verb = {}, .node = {}};
    words >> mark.verb >> mark.node;
    if (!mark.verb.empty()) marks_.push_back(std::move(mark));
}

// A worker that has just joined may be killed before it is heard.
bool History::is_known(const std::string& node) const {
    return node.empty() || std::ranges::any_of(lives_, [&](const auto& life) { return life.first.first == node; }) ||
           std::ranges::any_of(marks_, [&](const Mark& mark) { return mark.verb == "join" && mark.node == node; });
}

// A signal may take long, and so may a shutdown. So the daemon must run on until the end of the run or, after a kill,
// until the script takes it for dead: that is its next mark for that node.
bool History::has_outlived(const Mark& mark, const std::string& node, const Life& life, Time end) const {
    if (life.first > mark.at || life.last <= mark.at + time_to_strike) return false;
    // If the observer has read the mark late, it may have heard the next incarnation before.
    const auto hides_order = [&](const Late& late) { return late.delays(life.first) && late.delays(mark.at); };
    if (std::ranges::any_of(lates_, hides_order)) return false;
    const auto is_outlived = [&](const Mark& later) {
        return (later.node.empty() || later.node == node) && mark.at < later.at && later.at < life.last;
    };
    return end < life.last + longest_silence || (mark.verb == "kill" && std::ranges::any_of(marks_, is_outlived));
}

// The observer heard the daemon of that leader at about that time, so it has missed nothing that the daemon said. At
// the very end, the announcement of a leader may be on its way.
bool History::was_watched(const Told& told, Time end) const {
    const protocol::Duration silence = end < told.at + time_to_win ? longest_silence : time_to_win;
    return std::ranges::any_of(lives_, [&](const auto& entry) {
        const Life& life = entry.second;
        return entry.first.first == told.leader && life.first <= told.at + time_to_win &&
               told.at <= life.last + silence;
    });
}

void History::find_unheard(Time end) {
    std::set<Leadership> judged = claimed_;
    // A node that knows the leader only through the voters has no token, and may name it for a lease after its death.
    for (const auto& [election, node, term] : claimed_) judged.emplace(election, node, protocol::Term{});
    for (Told told : told_) {
        told.leader = std::string{protocol::without_suffix(told.leader)};
        const bool is_new = judged.emplace(told.election, told.leader, term_of(told.token)).second;
        if (is_new && !was_watched(told, end)) unheard_.push_back(std::move(told));
    }
}

void History::close(Time end) {
    find_unheard(end);
    std::vector<Mark> hits;
    for (const Mark& mark : marks_) {
        const auto is_spared = [&](const auto& entry) {
            const std::string& node = entry.first.first;
            return (mark.node.empty() || mark.node == node) && has_outlived(mark, node, entry.second, end);
        };
        const bool has_missed = mark.ends_daemon() && (!is_known(mark.node) || std::ranges::any_of(lives_, is_spared));
        (has_missed ? misses_ : hits).push_back(mark);
    }
    marks_ = std::move(hits);
}

std::vector<Believed> History::believed() const {
    std::vector<Believed> all = closed_;
    for (const auto& [key, source] : sources_) {
        if (source.open) all.push_back(*source.open);
    }
    std::ranges::stable_sort(all, [](const Believed& a, const Believed& b) { return a.begin < b.begin; });
    return all;
}

}  // namespace bellwether::chaos
