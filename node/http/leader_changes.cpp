#include "node/http/leader_changes.hpp"

#include <cstddef>
#include <ranges>
#include <set>

#include "protocol/base/params.hpp"

namespace bellwether::node {

using protocol::Term;

namespace {

// The node repeats the announcement of every election that it knows.
constexpr protocol::Duration counts_kept_for = protocol::unheard_announcement + 2 * protocol::idle_announcement;

}  // namespace

void LeaderChanges::hear(const protocol::Announcement& announcement) {
    if (announcement.leader_id == protocol::nobody) return;
    // If metrics are never asked for, keep_only() is never called.
    if (elections_.size() > 2 * protocol::max_elections) {
        std::erase_if(elections_,
                      [&](const auto& entry) { return announcement.clock - entry.second.heard > counts_kept_for; });
    }
    Known& known = elections_[announcement.election];
    known.heard = announcement.clock;
    const Term term = term_of(announcement.token);
    const bool is_other =
        known.leader != announcement.leader_id || (known.term != Term{} && term != Term{} && known.term != term);
    if (!is_other) {
        if (term != Term{}) known.term = term;
        return;
    }
    // The first leader that this daemon hears of is news to it, and no change.
    if (known.leader != protocol::nobody) ++known.counts.at(static_cast<std::size_t>(announcement.reason));
    known.leader = announcement.leader_id;
    known.term = term;
}

void LeaderChanges::keep_only(const std::vector<protocol::ElectionStatus>& elections) {
    auto names = elections | std::views::transform(&protocol::ElectionStatus::name) |
                 std::ranges::to<std::set<protocol::ElectionName>>();
    std::erase_if(elections_, [&](const auto& entry) { return !names.contains(entry.first); });
}

LeaderChanges::Counts LeaderChanges::of(const protocol::ElectionName& election) const {
    const auto found = elections_.find(election);
    return found == elections_.end() ? Counts{} : found->second.counts;
}

}  // namespace bellwether::node
