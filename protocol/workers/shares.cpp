#include "protocol/workers/shares.hpp"

#include <algorithm>
#include <numeric>
#include <optional>
#include <tuple>
#include <utility>

namespace bellwether::protocol {

namespace {

class Sharing {
public:
    Sharing(std::span<const Shareholder> workers, std::span<Allotment> shards)
        : workers_(workers), shards_(shards), shares_(workers.size()) {}

    void run() {
        keep_right_targets();
        place_the_rest();
        // This ends: a move lowers the sum of the squares of the shares, and taking one back never raises it.
        while (take_one_back() || move_one()) continue;
    }

private:
    using Claim = std::tuple<Eligible, Priority, bool, std::size_t>;

    [[nodiscard]] const Bid& bid(std::size_t worker, std::size_t shard) const { return workers_[worker].bids[shard]; }

    // Only workers with the best one get a shard that is free.
    [[nodiscard]] Claim claim(std::size_t worker, std::size_t shard) const {
        const Bid& said = bid(worker, shard);
        if (said.eligible == Eligible::no) return {};
        return {said.eligible, said.priority, workers_[worker].is_trusted, workers_[worker].links};
    }

    // An owner that is drained, unfit or leaving lets go by itself, so its shards count as free already.
    [[nodiscard]] bool stays(std::size_t shard) const {
        const std::size_t owner = shards_[shard].owner;
        return owner != no_shareholder && bid(owner, shard).eligible == Eligible::yes;
    }

    [[nodiscard]] bool may_go_to(std::size_t worker, std::size_t shard) const {
        if (!stays(shard)) return best_claims_[shard] != Claim{} && claim(worker, shard) == best_claims_[shard];
        const std::size_t owner = shards_[shard].owner;
        const Bid& own = bid(owner, shard);
        const Bid& other = bid(worker, shard);
        return worker == owner || (workers_[worker].may_receive && !own.is_held && other.eligible == Eligible::yes &&
                                   other.priority >= own.priority);
    }

    void allot(std::size_t shard, std::size_t worker) {
        std::size_t& target = shards_[shard].target;
        if (target != no_shareholder) std::erase(shares_[target], shard);
        target = worker;
        if (target != no_shareholder) shares_[target].push_back(shard);
    }

    void keep_right_targets() {
        best_claims_.resize(shards_.size());
        for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
            for (std::size_t worker = 0; worker < workers_.size() && !stays(shard); ++worker) {
                best_claims_[shard] = std::max(best_claims_[shard], claim(worker, shard));
            }
            const std::size_t before = std::exchange(shards_[shard].target, no_shareholder);
            if (before != no_shareholder && may_go_to(before, shard)) {
                allot(shard, before);
            } else if (stays(shard)) {
                allot(shard, shards_[shard].owner);
            }
        }
    }

    void place_the_rest() {
        for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
            if (shards_[shard].target != no_shareholder) continue;
            std::size_t emptiest = no_shareholder;
            for (std::size_t worker = 0; worker < workers_.size(); ++worker) {
                const bool has_fewer = emptiest == no_shareholder || shares_[worker].size() < shares_[emptiest].size();
                if (has_fewer && may_go_to(worker, shard)) emptiest = worker;
            }
            allot(shard, emptiest);
        }
    }

    // A move that would leave its target with more than the owner.
    bool take_one_back() {
        for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
            const Allotment& now = shards_[shard];
            if (!stays(shard) || shares_[now.owner].size() >= shares_[now.target].size()) continue;
            allot(shard, now.owner);
            return true;
        }
        return false;
    }

    [[nodiscard]] bool is_at_target(std::size_t shard) const {
        return stays(shard) && shards_[shard].owner == shards_[shard].target;
    }

    // Work that fails again and again goes from worker to worker. It must not push sound work away each time.
    [[nodiscard]] std::size_t lasting_share(std::size_t worker) const {
        const auto lasts = [&](std::size_t shard) {
            return is_at_target(shard) && shards_[shard].is_settled && !bid(worker, shard).stands_back;
        };
        return static_cast<std::size_t>(std::ranges::count_if(shares_[worker], lasts));
    }

    // One that is free or on its way costs nothing.
    [[nodiscard]] std::optional<std::size_t> shard_to_give(std::size_t giver, std::size_t taker) const {
        const bool may_stop_work = lasting_share(giver) >= shares_[taker].size() + 2;
        std::optional<std::size_t> found;
        for (const std::size_t shard : shares_[giver]) {
            if (!may_go_to(taker, shard)) continue;
            if (!is_at_target(shard)) return shard;
            if (may_stop_work) found = std::max(found.value_or(shard), shard);
        }
        return found;
    }

    // From the fullest worker to the emptiest that has at least two fewer.
    bool move_one() {
        std::vector<std::size_t> order(workers_.size());
        std::iota(order.begin(), order.end(), std::size_t{});
        std::ranges::stable_sort(order, {}, [&](std::size_t worker) { return shares_[worker].size(); });
        for (const std::size_t taker : order) {
            for (auto giver = order.rbegin(); shares_[*giver].size() >= shares_[taker].size() + 2; ++giver) {
                if (const auto shard = shard_to_give(*giver, taker)) {
                    allot(*shard, taker);
                    return true;
                }
            }
        }
        return false;
    }

    std::span<const Shareholder> workers_;
    std::span<Allotment> shards_;
    std::vector<std::vector<std::size_t>> shares_;  // Of each worker, by the targets.
    std::vector<Claim> best_claims_;  // Of each shard that does not stay.
};

}  // namespace

void even_out(std::span<const Shareholder> workers, std::span<Allotment> shards) { Sharing{workers, shards}.run(); }

}  // namespace bellwether::protocol
