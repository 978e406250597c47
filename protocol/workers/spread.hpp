// A voter's plan for one set of shards: which workers bid for it, and which of them should have each shard. It goes by
// what it hears of the workers, and no safety rule depends on it. docs/internals/rules.md, "Shards on workers".
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocol/workers/crash_loop.hpp"
#include "protocol/workers/shares.hpp"

namespace bellwether::protocol {

// What one worker says of one set.
struct Bidder {
    std::vector<Bid> bids{};  // One for each shard of its count.
    std::size_t links{};
    std::size_t room{};  // The fewer elections it stands in, the more.
    Incarnation started{};
    Duration lease{};
    Standing standing = Standing::works;
    bool asks{};
    std::string name{};
    friend bool operator==(const Bidder&, const Bidder&) = default;
};

struct ShardAdvice {
    Incarnation life{};  // That should lead, and does not; 0: none.
    Priority priority{};  // Of that life; 0 if it leads only as a last resort.
    Incarnation owner{};  // Not 0: this life should let go first.
    bool is_gathering{};  // The set is new, and waits for more workers.
    bool is_suspect{};  // Each of its workers may be part of a crash loop, or the set fails there.
    bool is_trial{};
    friend bool operator==(const ShardAdvice&, const ShardAdvice&) = default;
};

class Spread {
public:
    void hear(Time now, Incarnation life, Bidder bidder);
    // `failed`: when it was heard last; never if it has left by plan.
    void forget(Incarnation life, Time failed);
    void set_silent(Incarnation life, bool is_silent);

    // Returns the shards whose advice has changed. `delay` is the `preempt_delay` of the set. `can_vote` says that
    // a majority grants votes now, so that advice can be followed.
    [[nodiscard]] std::vector<std::uint16_t> plan(Time now, Duration delay, bool can_vote);
    [[nodiscard]] Time due() const { return std::max(due_, rests_until_); }  // For the next plan.

    [[nodiscard]] ShardAdvice advice(std::size_t shard) const;
    [[nodiscard]] bool tries_again(Incarnation life) const;  // Its process goes on after a shard has failed.
    [[nodiscard]] bool owes_trial(Incarnation life) const;  // As of the last plan.
    [[nodiscard]] Duration demanded_age() const { return demanded_age_; }  // As of the last plan.
    [[nodiscard]] bool has_bidders() const { return !bidders_.empty(); }
    [[nodiscard]] bool may_be_forgotten(Time now) const { return bidders_.empty() && now >= loop_.until(); }

private:
    struct Entry {
        Bidder said{};
        Time came{};
        bool is_new{};  // Otherwise it came with shards: this voter had only lost sight of it.
        Time got_shards = long_ago;
        bool lacks_links{};  // Another worker had more at the last plan.
        Time doubted_until = long_ago;  // It may be about to leave, or to lose a link.
        Time fails_since = never;  // By its own word.
        bool tries_again{};  // It has bid for a shard that had just failed there.
        bool is_owed_trial{};
        bool is_silent{};
    };
    struct Shard {
        Incarnation owner{};
        Time owned_since{};
        Incarnation target{};
        ShardAdvice advice{};
        Time advised_at = never;  // While it is free.
        Time moved_fresh_at = long_ago;  // When it was last told to move while it was fresh.
        std::string owner_name{};
        std::string comes_from{};  // The name of the owner before.
    };
    using Ranking = std::vector<std::pair<Incarnation, Entry*>>;  // Of equal shares, the first gets the next shard.

    [[nodiscard]] std::size_t count_in_use() const;
    [[nodiscard]] Ranking ranking();
    [[nodiscard]] std::vector<Shareholder> shareholders(const Ranking& workers, Time now, Duration delay);
    [[nodiscard]] std::vector<Allotment> allotments(const Ranking& workers, Time now, Duration delay);
    [[nodiscard]] static bool is_fresh(const Shard& shard, Time now);
    void advise(Time now, Duration delay, bool can_vote);
    void hold_back_advice(Time now, const Ranking& workers, const std::vector<Allotment>& allotted, bool can_vote);
    static void promise_trials(const Ranking& workers);
    // Whether that time has come. Otherwise a plan is due then.
    [[nodiscard]] bool has_come(Time time, Time now);

    std::map<Incarnation, Entry> bidders_;
    std::vector<Shard> shards_;  // Of the count in use.
    Time gathers_until_ = long_ago;
    Time link_lost_at_ = long_ago;  // By any worker.
    CrashLoop loop_;
    Duration demanded_age_{};
    Time due_ = long_ago;
    Time rests_until_ = long_ago;
};

}  // namespace bellwether::protocol
