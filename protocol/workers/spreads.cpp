#include "protocol/workers/spreads.hpp"

#include <algorithm>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/step/ending.hpp"

namespace bellwether::protocol {

namespace {

using Bidders = std::map<std::string, Bidder, std::less<>>;

void add_report(const WorkReport& work, Bidder& bidder) {
    bidder.standing = work.standing;
    bidder.asks = work.asks;
    for (const std::uint8_t shard : work.failed) {
        if (shard < bidder.bids.size()) bidder.bids[shard].has_failed = true;
    }
}

// A worker bids with one count for each set: that with which it stands, or else that of its first shard. All its sets
// together have no more shards than a node has elections.
Bidders bidders_in(const WorkerHeartbeat& message) {
    const std::vector<ElectionView>& views = message.heartbeat.elections;
    const auto stands = [](const ElectionView& view) { return view.stands != Stands::none; };
    const std::size_t room = max_elections - static_cast<std::size_t>(std::ranges::count_if(views, stands));
    Bidders bidders;
    std::size_t shards_left = max_elections;
    const auto bidder_for = [&](std::string_view set, std::uint16_t count) -> Bidder* {
        auto place = bidders.find(set);
        if (place == bidders.end()) {
            if (count == 0 || count > shards_left) return nullptr;
            shards_left -= count;
            Bidder bidder{std::vector<Bid>(count), message.links.size(), room, message.started,
                          message.heartbeat.lease};
            bidder.name = message.name;
            place = bidders.emplace(set, std::move(bidder)).first;
        }
        return place->second.bids.size() == count ? &place->second : nullptr;
    };
    const auto add = [&](const ElectionView& view) {
        const std::uint16_t count = view.remarks.shards;
        const auto shard = split_shard_name(view.name, count);
        Bidder* bidder = shard && shard->shard < count ? bidder_for(shard->set, count) : nullptr;
        if (bidder == nullptr) return;
        bidder->bids[shard->shard] = {view.eligible, view.priority,    view.stands,
                                      view.term,     view.hold_ms > 0, view.remarks.stands_back};
    };
    for (const ElectionView& view : views) {
        if (stands(view)) add(view);
    }
    for (const ElectionView& view : views) {
        if (!stands(view) && view.eligible != Eligible::no) add(view);
    }
    for (const WorkReport& work : message.works) {
        // It tells of its failures also while its process waits to try again.
        const bool has_news = work.standing == Standing::fails || !work.failed.empty();
        Bidder* bidder =
            has_news || bidders.contains(work.name.view()) ? bidder_for(work.name.view(), work.shards) : nullptr;
        if (bidder != nullptr) add_report(work, *bidder);
    }
    return bidders;
}

// An error does not end a process that tries again, so there the standing alone says whether the fault is that of the
// worker or of one shard.
bool has_failed_in(const WorkerHeartbeat& message, std::string_view set, bool tries_again) {
    return std::ranges::any_of(message.ends, [&](const WorkEnd& end) {
        const auto shard = split_shard_name(end.election);
        const Ending ending = ending_of(end);
        return shard && shard->set == set && is_failure(ending) && (ending != Ending::failed || !tries_again);
    });
}

}  // namespace

void Spreads::hear(Time now, const WorkerHeartbeat& message) {
    const Incarnation life = message.heartbeat.incarnation;
    Bidders bidders = bidders_in(message);
    if (const auto before = sets_of_.extract(life); !before.empty()) {
        for (const std::string& set : before.mapped()) {
            if (bidders.contains(set)) continue;
            Spread& spread = sets_.at(set);
            spread.forget(life, has_failed_in(message, set, spread.tries_again(life)) ? now : never);
        }
        due_ = long_ago;
    }
    for (auto& [set, bidder] : bidders) {
        Spread* spread = find_or_create(set);
        if (spread == nullptr) continue;
        spread->hear(now, life, std::move(bidder));
        sets_of_[life].push_back(set);
        due_ = long_ago;
    }
}

void Spreads::forget(Incarnation life, Time failed) {
    const auto before = sets_of_.extract(life);
    if (before.empty()) return;
    for (const std::string& set : before.mapped()) sets_.at(set).forget(life, failed);
    due_ = long_ago;
}

void Spreads::set_silent(Incarnation life, bool is_silent) {
    const auto sets = sets_of_.find(life);
    if (sets == sets_of_.end()) return;
    for (const std::string& set : sets->second) sets_.at(set).set_silent(life, is_silent);
    due_ = long_ago;
}

// Null if there are more sets than elections.
Spread* Spreads::find_or_create(const std::string& set) {
    if (sets_.size() >= max_elections && !sets_.contains(set)) {
        std::erase_if(sets_, [](const auto& entry) { return !entry.second.has_bidders(); });
        if (sets_.size() >= max_elections) return nullptr;
    }
    return &sets_[set];
}

Spreads::News Spreads::plan(Time now, bool can_vote, const std::function<Duration(std::string_view set)>& delay_of) {
    News news;
    due_ = never;
    for (auto& [set, spread] : sets_) {
        if (spread.due() <= now) {
            const ElectionName name = ElectionName::parse(set).value_or(ElectionName{});
            const Duration age = spread.demanded_age();
            for (const std::uint16_t shard : spread.plan(now, delay_of(set), can_vote)) {
                news.shards.push_back(shard_name(name, shard));
            }
            if (spread.demanded_age() > age) news.demanded_ages.emplace_back(name, spread.demanded_age());
        }
        due_ = std::min(due_, spread.due());
    }
    std::erase_if(sets_, [&](const auto& entry) { return entry.second.may_be_forgotten(now); });
    return news;
}

ShardAdvice Spreads::advice(const ElectionName& shard) const {
    const auto parts = sets_.empty() ? std::nullopt : split_shard_name(shard);
    const auto place = parts ? sets_.find(parts->set) : sets_.end();
    return place == sets_.end() ? ShardAdvice{} : place->second.advice(parts->shard);
}

std::vector<ElectionName> Spreads::trials_for(Incarnation life) const {
    std::vector<ElectionName> owing;
    const auto sets = sets_of_.find(life);
    if (sets == sets_of_.end()) return owing;
    for (const std::string& set : sets->second) {
        if (sets_.at(set).owes_trial(life)) owing.push_back(ElectionName::parse(set).value_or(ElectionName{}));
    }
    return owing;
}

Duration Spreads::demanded_age(std::string_view set) const {
    const auto place = sets_.find(set);
    return place == sets_.end() ? Duration{} : place->second.demanded_age();
}

}  // namespace bellwether::protocol
