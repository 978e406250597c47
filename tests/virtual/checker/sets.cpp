#include "tests/virtual/checker/sets.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

namespace {

// A hand-over that is under way ends first, which takes less.
constexpr int leases_to_give_way = 3;

std::string named(const Sets::Piece& piece) {
    const std::string count = piece.count == 0 ? " as a whole" : " of " + std::to_string(piece.count);
    return piece.election.str() + count + " on " + std::to_string(piece.number.value);
}

}  // namespace

std::optional<TrueTime> Sets::Work::known_since(TrueTime now, const Instance& to) const {
    const auto known = known_to.find(to);
    if (known == known_to.end() || piece.clock->when(known->second.until) <= now) return std::nullopt;
    return known->second.since;
}

void Sets::granted(TrueTime now, SessionId session, const Piece& piece, const session::Granted& told) {
    std::erase_if(works_, [&](const auto& entry) { return !entry.second.goes_on(now); });
    // After a hand-over that has failed, the same work goes on with a new token.
    const auto [place, begins] = works_.try_emplace(session, Work{piece, now, told.clock});
    place->second.valid_until = told.valid_until;
    place->second.is_revoked = false;
    ++grants_;
    if (!begins) return;
    changes_of_count_ += std::exchange(last_count_, piece.count).value_or(piece.count) != piece.count ? 1U : 0U;
    for (const auto& [id, other] : works_) {
        if (!clocks_are_in_bounds || other.piece.count == piece.count) continue;
        report_("S15", named(piece) + " begins beside " + named(other.piece) +
                           (other.known_since(now, piece.host) ? ", whose claim it has heard" : ""));
    }
}

void Sets::extended(TrueTime now, SessionId session, Time valid_until) {
    const auto place = works_.find(session);
    if (place == works_.end()) return;
    Work& work = place->second;
    work.valid_until = valid_until;
    if (work.is_revoked || !clocks_are_in_bounds) return;
    for (const auto& [id, other] : works_) {
        if (other.piece.count >= work.piece.count || !other.goes_on(now)) continue;
        const auto since = other.known_since(now, work.piece.host);
        if (since && now > std::max(*since, work.since) + leases_to_give_way * work.lease) {
            report_("S15", named(work.piece) + " does not give way to " + named(other.piece));
        }
    }
}

void Sets::revoked(SessionId session) {
    if (const auto place = works_.find(session); place != works_.end()) place->second.is_revoked = true;
}

void Sets::heard(TrueTime now, const Instance& by, const Heartbeat& heartbeat) {
    const Time sent = at_ns(heartbeat.sent.value);
    for (auto& [id, work] : works_) {
        if (work.piece.host != Instance{heartbeat.sender, heartbeat.incarnation} || sent < work.granted_at) continue;
        const ElectionView* view = find_view(heartbeat, work.piece.election);
        if (view == nullptr || view->stands != Stands::leading) continue;
        work.lease = heartbeat.lease;
        const TrueTime since = work.known_since(now, by).value_or(now);
        Known& known = work.known_to[by];
        // The two clocks may differ by 2 %.
        known = {since, std::max(known.until, sent + heartbeat.lease * 98 / 100)};
    }
}

Sets::Owners Sets::owners(TrueTime now) const {
    Owners owners;
    std::set<std::uint16_t> counts;
    std::set<ElectionName> owned;
    for (const auto& [id, work] : works_) {
        if (!work.goes_on(now)) continue;
        counts.insert(work.piece.count);
        owned.insert(work.piece.election);
        owners.hosts.push_back(work.piece.number);
    }
    if (counts.size() == 1 && owned.size() == std::max<std::size_t>(*counts.begin(), 1)) owners.count = *counts.begin();
    return owners;
}

void Sets::look(TrueTime now, const Goal& goal) {
    std::erase_if(works_, [&](const auto& entry) { return !entry.second.goes_on(now); });
    if (const auto count = owners(now).count) {
        complete_at_ = now;
        if (now >= goal.even_from && *count != 0) look_at_shares(goal);
    } else if (const Duration waited = now - std::max(complete_at_, goal.since); waited > goal.owners_within) {
        report_("L10", "for " + text(waited) + " no count has had all its owners and no rival:" + all_work());
    }
}

void Sets::look_at_shares(const Goal& goal) {
    has_judged_shares_ = true;
    std::vector<std::size_t> shares;
    shares.reserve(goal.sharing.size());
    for (const NodeId host : goal.sharing) {
        const auto is_there = [&](const auto& entry) { return entry.second.piece.host.node == host; };
        shares.push_back(static_cast<std::size_t>(std::ranges::count_if(works_, is_there)));
    }
    if (std::ranges::max(shares) - std::ranges::min(shares) > goal.most_apart) {
        report_("L10", "the shares of " + std::to_string(shares.size()) + " hosts are not even:" + all_work());
    }
}

std::string Sets::all_work() const {
    std::string all;
    for (const auto& [id, work] : works_) all += (all.empty() ? " " : ", ") + named(work.piece);
    return all.empty() ? " nothing is worked" : all;
}

}  // namespace bellwether::protocol
