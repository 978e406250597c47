// docs/internals/rules.md 22.3: which shards a restart and a rollout stop.
#include "protocol/workers/spread.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

namespace bellwether::protocol {
namespace {

// Workers that follow one voter's plan at once. They are called "0", "1" and so on.
class PlannedSet {
public:
    PlannedSet(unsigned workers, std::size_t shards) : stops(shards) {
        for (unsigned worker = 0; worker < workers; ++worker) join(worker);
        elapse(2min);
    }

    void join(unsigned worker) {
        workers_[worker] = {.bids = std::vector<Bid>(stops.size(), Bid{Eligible::yes, {1000}}),
                            .started{++last_number_},
                            .name = std::to_string(worker)};
        tell_plan();
    }

    // The other workers have its shards when this returns.
    void leave(unsigned worker) {
        for (const std::size_t shard : share(worker)) ++stops[shard];
        plan_.forget(workers_.extract(worker).mapped().started, never);
        elapse(1s);
    }

    void restart(unsigned worker) {
        leave(worker);
        join(worker);
        elapse(13s);
    }

    void elapse(Duration span) {
        for (const Time end = now_ + span; now_ < end; now_ += 50ms) {
            if (plan_.due() > now_) continue;
            (void)plan_.plan(now_, 2s, true);
            for (std::size_t shard = 0; shard < stops.size(); ++shard) follow_advice(shard);
            tell_plan();
        }
    }

    [[nodiscard]] std::vector<std::size_t> share(unsigned worker) const {
        std::vector<std::size_t> shards;
        for (std::size_t shard = 0; shard < stops.size(); ++shard) {
            if (workers_.at(worker).bids[shard].stands == Stands::leading) shards.push_back(shard);
        }
        return shards;
    }

    [[nodiscard]] std::size_t all_stops() const { return std::reduce(stops.begin(), stops.end()); }

    std::vector<std::size_t> stops;  // Of each shard.

private:
    void follow_advice(std::size_t shard) {
        const ShardAdvice advice = plan_.advice(shard);
        for (auto& [number, worker] : workers_) {
            Bid& bid = worker.bids[shard];
            if (advice.owner == worker.started) {
                bid.stands = Stands::none;
                ++stops[shard];
            } else if (advice.owner == Incarnation{} && advice.life == worker.started) {
                bid.stands = Stands::leading;
                bid.term = {++last_number_};
            }
        }
    }

    void tell_plan() {
        for (auto& [number, worker] : workers_) {
            worker.room = max_elections - share(number).size();
            plan_.hear(now_, worker.started, worker);
        }
    }

    Spread plan_;
    Time now_{};
    std::map<unsigned, Bidder> workers_;
    std::uint64_t last_number_ = 0;
};

TEST(Spread, TheRestartOfOneWorkerStopsOnlyItsOwnShards) {
    for (const auto& [workers, shards] : {std::pair{2U, 6U}, {3U, 7U}, {4U, 6U}, {5U, 16U}}) {
        for (unsigned worker = 0; worker < workers; ++worker) {
            PlannedSet set{workers, shards};
            const std::vector<std::size_t> own = set.share(worker);
            set.restart(worker);
            EXPECT_EQ(set.share(worker).size(), shards / workers);
            EXPECT_THAT(set.share(worker), ::testing::IsSubsetOf(own));
            EXPECT_EQ(set.all_stops(), own.size() + shards / workers);
        }
    }
}

TEST(Spread, AReplacementWithAnotherNameGetsTheShardsThatHaveJustStarted) {
    PlannedSet set{3, 12};
    const std::vector<std::size_t> own = set.share(0);
    set.leave(0);
    set.join(3);
    set.elapse(3s);
    EXPECT_EQ(set.share(3), own);
}

TEST(Spread, AfterTenSecondsTheShardsThatHaveRestedLongestMove) {
    PlannedSet set{2, 6};
    const std::vector<std::size_t> rested = set.share(1);
    set.leave(0);
    set.elapse(8s);
    set.join(0);
    set.elapse(3s);
    EXPECT_EQ(set.share(0), rested);
}

TEST(Spread, AFreshShardGoesFirstOnlyOnceInAMinute) {
    PlannedSet set{2, 6};
    const std::vector<std::size_t> own = set.share(0);
    const std::vector<std::size_t> others = set.share(1);
    set.restart(0);
    set.elapse(1min);
    set.restart(0);
    EXPECT_EQ(set.share(0), own);
    set.restart(0);
    EXPECT_EQ(set.share(0), others);
}

TEST(Spread, RestartsOfAllWorkersInTurnStopEachShardTwice) {
    PlannedSet set{6, 24};
    for (unsigned worker = 0; worker < 6; ++worker) set.restart(worker);
    EXPECT_THAT(set.stops, ::testing::Each(2U));
}

TEST(Spread, ARolloutDoesNotStopTheSameShardAtEachStep) {
    struct Size {
        unsigned workers, shards, most_stops, all_stops;
    };
    for (const Size& size : {Size{3, 6, 1, 6}, Size{3, 12, 2, 18}, Size{6, 24, 3, 37}}) {
        PlannedSet set{size.workers, size.shards};
        for (unsigned old = 0; old < size.workers; ++old) {
            set.join(size.workers + old);
            set.elapse(13s);
            set.leave(old);
        }
        EXPECT_LE(std::ranges::max(set.stops), size.most_stops);
        EXPECT_LE(set.all_stops(), size.all_stops);
    }
}

}  // namespace
}  // namespace bellwether::protocol
