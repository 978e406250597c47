#include "protocol/workers/spread.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

namespace bellwether::protocol {

namespace {

constexpr Duration time_to_withdraw = 2s;  // A process that stops withdraws its bids one by one.
constexpr Duration equal_rests = 2s;  // Voters hear of a new owner at different moments, and should plan alike.
// A shard that has just got a new owner is fresh, and is the first to move again. So a restarted worker gets its own
// shards back, and no other shard stops (22.3).
constexpr Duration shard_is_fresh_for = 10s;
constexpr Duration between_fresh_moves = 1min;

// A plan looks at each bid of each worker. So a large one rests for a moment, and then takes in several heartbeats.
constexpr std::size_t bids_per_ms_of_rest = 512;
// A voter advises only so many campaigns of a set at once, because hundreds would delay each other until all are late.
// Advice that a worker has not followed in time no longer counts, or it would block the other shards (22.8).
constexpr std::size_t most_campaigns = 32;
constexpr Duration time_to_follow = 2s;

// After a failure, the process withdraws the bid for that shard only until it tries again.
std::size_t count_bids(const Bidder& bidder) {
    const auto is_made = [](const Bid& bid) { return bid.eligible != Eligible::no || bid.has_failed; };
    return static_cast<std::size_t>(std::ranges::count_if(bidder.bids, is_made));
}

// 0 if it only tells of its failures.
Priority best_bid(const Bidder& bidder) {
    Priority best{};
    for (const Bid& bid : bidder.bids) {
        if (bid.eligible != Eligible::no || bid.stands != Stands::none)
            best = std::max({best, bid.priority, Priority{1}});
    }
    return best;
}

bool stands_in_any(const Bidder& bidder) {
    return std::ranges::any_of(bidder.bids, [](const Bid& bid) { return bid.stands != Stands::none; });
}

bool is_retry(const Bid& bid) { return bid.has_failed && bid.eligible != Eligible::no && bid.stands == Stands::none; }

bool is_reliable(const Shareholder& worker) { return worker.is_trusted && worker.standing != Standing::fails; }

}  // namespace

void Spread::hear(Time now, Incarnation life, Bidder bidder) {
    Entry& entry = bidders_.try_emplace(life, Entry{.came = now, .is_new = !stands_in_any(bidder)}).first->second;
    if (entry.said == bidder) return;
    if (count_bids(bidder) < count_bids(entry.said)) {
        entry.doubted_until = std::max(entry.doubted_until, now + std::min(bidder.lease, time_to_withdraw));
    }
    entry.fails_since = bidder.standing == Standing::fails ? std::min(entry.fails_since, now) : never;
    entry.tries_again |= std::ranges::any_of(bidder.bids, is_retry);
    if (bidder.links < entry.said.links) link_lost_at_ = now;
    entry.said = std::move(bidder);
    due_ = long_ago;
}

void Spread::forget(Incarnation life, Time failed) {
    const auto gone = bidders_.extract(life);
    if (gone.empty()) return;
    failed = std::min(failed, gone.mapped().fails_since);  // Its record goes with it, and the next one has none.
    if (failed != never && gone.mapped().is_new) loop_.note({gone.mapped().came, gone.mapped().got_shards, failed});
    due_ = long_ago;
}

void Spread::set_silent(Incarnation life, bool is_silent) {
    bidders_.at(life).is_silent = is_silent;
    due_ = long_ago;
}

ShardAdvice Spread::advice(std::size_t shard) const {
    return shard < shards_.size() ? shards_[shard].advice : ShardAdvice{};
}

bool Spread::tries_again(Incarnation life) const {
    const auto entry = bidders_.find(life);
    return entry != bidders_.end() && entry->second.tries_again;
}

bool Spread::owes_trial(Incarnation life) const {
    const auto entry = bidders_.find(life);
    return entry != bidders_.end() && entry->second.is_owed_trial;
}

std::vector<std::uint16_t> Spread::plan(Time now, Duration delay, bool can_vote) {
    const std::vector<Shard> before = shards_;
    due_ = never;
    demanded_age_ = has_come(loop_.until(), now) ? Duration{} : loop_.demanded_age(now);
    if (const std::size_t count = count_in_use(); count != shards_.size()) {
        shards_.assign(count, {});
        gathers_until_ = now + patience_of_shards;
    }
    advise(now, delay, can_vote);
    rests_until_ = now + static_cast<int>(bidders_.size() * shards_.size() / bids_per_ms_of_rest) * 1ms;

    std::vector<std::uint16_t> changed;
    for (std::uint16_t shard = 0; shard < std::max(before.size(), shards_.size()); ++shard) {
        if (advice(shard) != (shard < before.size() ? before[shard].advice : ShardAdvice{})) changed.push_back(shard);
    }
    return changed;
}

bool Spread::has_come(Time time, Time now) {
    if (time > now) due_ = std::min(due_, time);
    return time <= now;
}

// 22.6: the one that is led, or else the lowest. 0 if no worker bids.
std::size_t Spread::count_in_use() const {
    std::pair<bool, std::size_t> first{true, 0};
    for (const auto& [life, entry] : bidders_) {
        const std::vector<Bid>& bids = entry.said.bids;
        if ((!first.first && first.second <= bids.size()) || best_bid(entry.said) == Priority{}) continue;
        const bool waits = !stands_in_any(entry.said);
        first = first.second == 0 ? std::pair{waits, bids.size()} : std::min(first, {waits, bids.size()});
    }
    return first.second;
}

Spread::Ranking Spread::ranking() {
    Ranking workers;
    for (auto& [life, entry] : bidders_) {
        entry.is_owed_trial = false;
        if (entry.said.bids.size() == shards_.size()) workers.emplace_back(life, &entry);
    }
    std::ranges::sort(workers, std::greater<>{}, [](const auto& worker) {
        return std::tuple{worker.second->said.room, worker.second->said.started, worker.first};
    });
    return workers;
}

// The workers as the plan sees them. A shard moves only to a worker that has bid for `delay` and has the most links,
// and after early failures only to one that is old enough. Otherwise running work would stop for a worker that may soon
// be gone (22.3, 22.5).
std::vector<Shareholder> Spread::shareholders(const Ranking& workers, Time now, Duration delay) {
    std::vector<Shareholder> all;
    std::size_t most_links = 0;
    for (const auto& [life, entry] : workers) most_links = std::max(most_links, entry->said.links);
    for (const auto& [life, entry] : workers) {
        // When a voter goes, the workers lose their links to it one after the other.
        if (std::exchange(entry->lacks_links, entry->said.links < most_links)) {
            entry->doubted_until = std::max(entry->doubted_until, link_lost_at_ + entry->said.lease);
        }
        const Time receives_from = std::max(entry->came + delay, entry->doubted_until);
        all.push_back({.bids = entry->said.bids,
                       .links = entry->said.links,
                       .is_trusted = !entry->is_new || has_come(entry->came + demanded_age_, now),
                       .may_receive = !entry->lacks_links && has_come(receives_from, now),
                       .standing = entry->said.standing,
                       .asks = entry->said.asks,
                       .name = entry->said.name,
                       .is_silent = entry->is_silent});
    }
    const bool is_any_trusted = std::ranges::any_of(all, is_reliable);
    // 22.9. The shards of a silent worker may be free soon, and then they even out the shares without a stop.
    const bool is_any_owner_silent = std::ranges::any_of(
        workers, [](const auto& worker) { return worker.second->is_silent && stands_in_any(worker.second->said); });
    for (Shareholder& worker : all) {
        if (worker.is_silent || is_any_owner_silent) worker.may_receive = false;
        worker.may_receive = worker.may_receive && (worker.is_trusted || !is_any_trusted);
    }
    return all;
}

// The owner is the worker with the newest claim, or else one that campaigns.
std::vector<Allotment> Spread::allotments(const Ranking& workers, Time now, Duration delay) {
    std::vector<Allotment> all(shards_.size());
    std::vector<std::pair<Stands, Term>> newest(shards_.size());
    std::map<Incarnation, std::size_t> places;
    for (const auto& [life, entry] : workers) {
        const std::size_t place = places.size();
        places.emplace(life, place);
        for (std::size_t number = 0; number < all.size(); ++number) {
            const Bid& bid = entry->said.bids[number];
            if (bid.stands == Stands::none || std::pair{bid.stands, bid.term} <= newest[number]) continue;
            newest[number] = {bid.stands, bid.term};
            all[number].owner = place;
            if (entry->got_shards == long_ago) entry->got_shards = now;
        }
    }
    Time oldest = now;
    for (std::size_t number = 0; number < all.size(); ++number) {
        Shard& shard = shards_[number];
        const Incarnation owner =
            all[number].owner == no_shareholder ? Incarnation{} : workers[all[number].owner].first;
        if (owner != shard.owner) {
            const bool is_on_its_way = owner == Incarnation{} && shard.target != shard.owner;
            shard = {.owner = owner,
                     .owned_since = now,
                     .target = is_on_its_way ? shard.target : owner,
                     .advice = {.is_trial = is_on_its_way && shard.advice.is_trial},
                     .moved_fresh_at = shard.moved_fresh_at,
                     .owner_name = owner == Incarnation{} ? "" : workers[all[number].owner].second->said.name,
                     .comes_from = shard.owner == Incarnation{} ? shard.comes_from : shard.owner_name};
        }
        all[number].is_trial = shard.advice.is_trial;
        all[number].comes_from = shard.comes_from;
        if (const auto target = places.find(shard.target); target != places.end()) all[number].target = target->second;
        all[number].is_settled = owner != Incarnation{} && has_come(shard.owned_since + delay, now);
        oldest = std::min(oldest, shard.owned_since);
    }
    for (std::size_t number = 0; number < all.size(); ++number) {
        all[number].youth = (shards_[number].owned_since - oldest) / equal_rests;
        // After the start of a set or of this voter, all shards look new, and none goes before the others.
        all[number].is_fresh = all[number].youth > 0 && is_fresh(shards_[number], now);
    }
    return all;
}

// 22.3. Each move makes a shard new again, so without a limit a rollout would stop the same shard at each step.
bool Spread::is_fresh(const Shard& shard, Time now) {
    const bool has_just_moved =
        shard.moved_fresh_at <= shard.owned_since && now < shard.moved_fresh_at + between_fresh_moves;
    return now < shard.owned_since + shard_is_fresh_for && !has_just_moved;
}

void Spread::advise(Time now, Duration delay, bool can_vote) {
    const Ranking workers = ranking();
    const std::vector<Shareholder> holders = shareholders(workers, now, delay);
    std::vector<Allotment> allotted = allotments(workers, now, delay);
    if (std::ranges::any_of(allotted, [](const Allotment& one) { return one.owner != no_shareholder; })) {
        gathers_until_ = long_ago;
    }
    const ShardAdvice for_all{.is_gathering = !has_come(gathers_until_, now),
                              .is_suspect = std::ranges::none_of(holders, is_reliable)};
    if (!for_all.is_gathering) even_out(holders, allotted);
    promise_trials(workers);

    for (std::size_t number = 0; number < shards_.size(); ++number) {
        const std::size_t owner = allotted[number].owner;
        const std::size_t target = allotted[number].target;
        Shard& shard = shards_[number];
        shard.target = target == no_shareholder ? Incarnation{} : workers[target].first;
        shard.advice = for_all;
        shard.advice.is_trial = allotted[number].is_trial;
        shard.advice.is_suspect &= !shard.advice.is_trial;
        const bool goes_by_itself = owner != no_shareholder && holders[owner].bids[number].eligible != Eligible::yes;
        if (target == no_shareholder || target == owner || goes_by_itself) continue;
        const Bid& bid = holders[target].bids[number];
        shard.advice.life = shard.target;
        shard.advice.priority = bid.eligible == Eligible::yes ? bid.priority : Priority{};
        shard.advice.owner = shard.owner;
        if (owner != no_shareholder && allotted[number].is_fresh && !shard.advice.is_trial) shard.moved_fresh_at = now;
    }
    hold_back_advice(now, workers, allotted, can_vote);
}

// 22.8. Hundreds of campaigns at once delay each other until all are late. One that takes long stops counting, or a
// worker that does not follow its advice would hold up the others.
void Spread::hold_back_advice(Time now, const Ranking& workers, const std::vector<Allotment>& allotted, bool can_vote) {
    std::size_t under_way = 0;
    std::vector<Shard*> waiting;
    for (std::size_t number = 0; number < shards_.size(); ++number) {
        Shard& shard = shards_[number];
        const std::size_t owner = allotted[number].owner;
        Time since = never;
        if (owner != no_shareholder) {
            if (workers[owner].second->said.bids[number].stands == Stands::campaigning) since = shard.owned_since;
        } else if (shard.advice.life != Incarnation{}) {
            since = shard.advised_at;
            if (since == never) waiting.push_back(&shard);
        }
        if (since != never && !has_come(since + time_to_follow, now)) ++under_way;
    }
    for (Shard* shard : waiting) {
        if (under_way++ < most_campaigns) {
            if (can_vote) shard->advised_at = now;
            due_ = std::min(due_, now + time_to_follow);
        } else {
            shard->advice.life = {};
        }
    }
}

// 25.7. A worker may have to wait for the trials of others, or for its age. It must not take that for a pass.
void Spread::promise_trials(const Ranking& workers) {
    Priority best{};
    bool is_any_tried = false;  // Otherwise nodes have the set, and give no trials.
    for (const auto& [life, entry] : workers) {
        if (entry->said.standing != Standing::fails) best = std::max(best, best_bid(entry->said));
        is_any_tried |= stands_in_any(entry->said) || std::ranges::any_of(entry->said.bids, &Bid::has_failed);
    }
    for (const auto& [life, entry] : workers) {
        const Bidder& said = entry->said;
        entry->is_owed_trial =
            is_any_tried && said.standing == Standing::untried && said.asks && best_bid(said) == best;
    }
}

}  // namespace bellwether::protocol
