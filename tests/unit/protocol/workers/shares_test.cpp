#include "protocol/workers/shares.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace bellwether::protocol {
namespace {

// Equal workers that follow each plan at once.
class Fleet {
public:
    explicit Fleet(std::size_t shards) : bids_(shards, Bid{Eligible::yes, {1000}}), shards_(shards) {}

    void join() { workers_.push_back({.bids = bids_, .links = 3, .is_trusted = true, .may_receive = true}); }

    // Returns how many shards it had.
    std::size_t leave(std::size_t worker) {
        const std::size_t had = share(worker);
        workers_.pop_back();
        for (Allotment& shard : shards_) {
            if (shard.owner == worker) shard = {};
            if (shard.owner == workers_.size()) shard.owner = shard.target = worker;
        }
        return had;
    }

    // Returns how many shards have another owner now.
    std::size_t follow_plan() {
        even_out(workers_, shards_);
        std::size_t moved = 0;
        for (Allotment& shard : shards_) {
            moved += shard.owner != shard.target ? 1U : 0U;
            shard = {shard.target, shard.target, true};
        }
        return moved;
    }

    [[nodiscard]] std::size_t size() const { return workers_.size(); }
    [[nodiscard]] std::size_t share(std::size_t worker) const {
        return static_cast<std::size_t>(std::ranges::count(shards_, worker, &Allotment::owner));
    }

private:
    std::vector<Bid> bids_;
    std::vector<Shareholder> workers_;
    std::vector<Allotment> shards_;
};

TEST(Shares, DifferByAtMostOneAndAJoinOrALeaveMovesOnlyWhatItMust) {
    std::mt19937 dice{7};
    for (const std::size_t shards : {1U, 2U, 12U, 13U, 256U}) {
        Fleet fleet{shards};
        fleet.join();
        ASSERT_EQ(fleet.follow_plan(), shards);
        for (int round = 0; round < 60; ++round) {
            if (fleet.size() > 1 && dice() % 3 == 0) {
                const std::size_t had = fleet.leave(dice() % fleet.size());
                ASSERT_EQ(fleet.follow_plan(), had);
            } else {
                fleet.join();
                ASSERT_EQ(fleet.follow_plan(), shards / fleet.size());
            }
            for (std::size_t worker = 0; worker < fleet.size(); ++worker) {
                ASSERT_LE(fleet.share(worker) - shards / fleet.size(), 1U);
            }
        }
    }
}

// Whatever the workers say, and whatever the last plan was.
TEST(Shares, GoOnlyToWorkersThatBidAndASecondPlanChangesNothing) {
    std::mt19937 dice{11};
    for (int round = 0; round < 2000; ++round) {
        std::vector<Allotment> shards(1 + dice() % 12);
        std::vector<std::vector<Bid>> bids(1 + dice() % 5, std::vector<Bid>(shards.size()));
        std::vector<Shareholder> workers;
        for (std::vector<Bid>& own : bids) {
            for (Bid& bid : own) {
                bid = {.eligible = dice() % 4 == 0 ? static_cast<Eligible>(dice() % 2) : Eligible::yes,
                       .priority{static_cast<std::uint16_t>(dice() % 6 == 0 ? 1 : 1000)},
                       .is_held = dice() % 9 == 0};
            }
            workers.push_back({own, dice() % 8 == 0 ? 2U : 3U, dice() % 5 != 0, dice() % 5 != 0});
        }
        const auto any = [&] { return dice() % 3 == 0 ? no_shareholder : dice() % workers.size(); };
        for (Allotment& shard : shards) shard = {any(), any(), dice() % 4 != 0};

        even_out(workers, shards);
        const std::vector<Allotment> first = shards;
        even_out(workers, shards);
        for (std::size_t shard = 0; shard < shards.size(); ++shard) {
            const auto bids_for_it = [&](const std::vector<Bid>& own) { return own[shard].eligible != Eligible::no; };
            const std::size_t target = shards[shard].target;
            ASSERT_EQ(target, first[shard].target) << round;
            ASSERT_TRUE(target == no_shareholder ? std::ranges::none_of(bids, bids_for_it) : bids_for_it(bids[target]));
        }
    }
}

}  // namespace
}  // namespace bellwether::protocol
