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
        note_failures();
        keep_right_targets();
        place_the_rest();
        // This ends: a move lowers the sum of the squares of the shares, and taking one back never raises it.
        while (take_one_back() || move_one()) continue;
        give_trials();
    }

private:
    struct Claim {
        Eligible eligible{};
        bool is_sound{};  // The set does not fail there.
        Priority priority{};
        bool is_proven{};  // These two count only for a shard that has failed.
        bool is_new_to_it{};
        bool is_trusted{};
        std::size_t links{};
        friend auto operator<=>(const Claim&, const Claim&) = default;
    };

    [[nodiscard]] const Bid& bid(std::size_t worker, std::size_t shard) const { return workers_[worker].bids[shard]; }

    [[nodiscard]] bool fails(std::size_t worker) const { return workers_[worker].standing == Standing::fails; }
    [[nodiscard]] bool has_failed(std::size_t shard) const { return failures_[shard] > 0; }

    void note_failures() {
        failures_.resize(shards_.size());
        has_sound_work_.resize(workers_.size());
        has_own_failure_.resize(workers_.size());
        for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
            std::size_t last = no_shareholder;
            for (std::size_t worker = 0; worker < workers_.size(); ++worker) {
                if (!bid(worker, shard).has_failed) continue;
                ++failures_[shard];
                last = worker;
            }
            const std::size_t owner = shards_[shard].owner;
            if (failures_[shard] == 1 && stays(shard) && owner != last) has_own_failure_[last] = true;
            if (stays(shard) && !has_failed(shard) && !fails(owner) && !workers_[owner].is_silent)
                has_sound_work_[owner] = true;
            is_any_work_sound_ |= shards_[shard].is_trial && !has_failed(shard);  // It is between two owners.
        }
        is_any_work_sound_ |= std::ranges::contains(has_sound_work_, true);
    }

    // Only workers with the best one get a shard that is free. One that has failed waits for a worker that shows, by
    // another shard, that the set works there: an idle worker could not tell that only this shard is at fault (25.5).
    [[nodiscard]] Claim claim(std::size_t worker, std::size_t shard) const {
        if (workers_[worker].is_silent) return {};
        const Bid& said = bid(worker, shard);
        const bool is_failed = has_failed(shard);
        if (said.eligible == Eligible::no || (is_failed && is_any_work_sound_ && !has_sound_work_[worker])) return {};
        return {.eligible = said.eligible,
                .is_sound = !fails(worker),
                .priority = said.priority,
                .is_proven = is_failed && workers_[worker].standing == Standing::works,
                .is_new_to_it = is_failed && !said.has_failed,
                .is_trusted = workers_[worker].is_trusted,
                .links = workers_[worker].links};
    }

    // An owner that is drained, unfit or leaving lets go by itself, so its shards count as free already.
    [[nodiscard]] bool stays(std::size_t shard) const {
        const std::size_t owner = shards_[shard].owner;
        return owner != no_shareholder && bid(owner, shard).eligible == Eligible::yes;
    }

    [[nodiscard]] bool may_go_to(std::size_t worker, std::size_t shard) const {
        if (!stays(shard)) return best_claims_[shard] != Claim{} && claim(worker, shard) == best_claims_[shard];
        return worker == shards_[shard].owner ||
               (!fails(worker) && !has_own_failure_[worker] && may_move(worker, shard));
    }

    // From an owner that would keep it.
    [[nodiscard]] bool may_move(std::size_t worker, std::size_t shard) const {
        const Bid& own = bid(shards_[shard].owner, shard);
        const Bid& other = bid(worker, shard);
        return workers_[worker].may_receive && !own.is_held && !has_failed(shard) && other.eligible == Eligible::yes &&
               other.priority >= own.priority;
    }

    // 25.4. Its failure would say nothing of the worker, unless the shard has just worked elsewhere.
    [[nodiscard]] bool may_try(std::size_t worker, std::size_t shard) const {
        if (!workers_[worker].asks || workers_[worker].is_silent) return false;
        if (!stays(shard)) return !has_failed(shard) && bid(worker, shard).eligible == Eligible::yes;
        return workers_[shards_[shard].owner].standing == Standing::works && may_move(worker, shard);
    }

    void allot(std::size_t shard, std::size_t worker) {
        std::size_t& target = shards_[shard].target;
        if (target != no_shareholder) std::erase(shares_[target], shard);
        if (target != no_shareholder) shards_[shard].is_trial = false;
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
            bool& is_trial = shards_[shard].is_trial;
            is_trial = is_trial && before != no_shareholder && may_try(before, shard);
            if (is_trial || (before != no_shareholder && may_go_to(before, shard))) {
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
            if (now.is_trial) continue;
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
            return is_at_target(shard) && shards_[shard].is_settled && !has_failed(shard) &&
                   !bid(worker, shard).stands_back;
        };
        return static_cast<std::size_t>(std::ranges::count_if(shares_[worker], lasts));
    }

    // What it costs to take this shard from its target. One that is free or on its way costs nothing. Of the others,
    // the one that has rested longest goes first, so that a rollout does not stop the same few again and again.
    [[nodiscard]] auto cost(std::size_t shard) const {
        const bool stops_work = is_at_target(shard);
        return std::tuple{stops_work, stops_work ? shards_[shard].youth : 0,
                          stops_work ? shards_.size() - shard : shard};
    }

    // A worker that has restarted gets its own shards back while they are fresh, so that all others run on.
    [[nodiscard]] auto cost_for(std::size_t taker, std::size_t shard) const {
        const bool returns = shards_[shard].is_fresh && shards_[shard].comes_from == workers_[taker].name;
        return std::pair{is_at_target(shard) && !returns, cost(shard)};
    }

    // A fresh shard of the same giver goes in the place of one that has run for long. The giver stays the same, because
    // in a rollout it is an old worker, whose shards have to move anyway.
    [[nodiscard]] std::size_t fresh_instead_of(std::size_t shard, std::size_t taker) const {
        if (!is_at_target(shard) || shards_[shard].is_fresh) return shard;
        const std::vector<std::size_t>& share = shares_[shards_[shard].target];
        const auto fresh = std::ranges::find_if(
            share, [&](std::size_t other) { return shards_[other].is_fresh && may_go_to(taker, other); });
        return fresh == share.end() ? shard : *fresh;
    }

    void find_shard_to_give(std::size_t giver, std::size_t taker, std::optional<std::size_t>& found) const {
        const bool may_stop_work = lasting_share(giver) >= shares_[taker].size() + 2;
        for (const std::size_t shard : shares_[giver]) {
            if (!may_go_to(taker, shard) || (is_at_target(shard) && !may_stop_work)) continue;
            if (!found || cost_for(taker, shard) < cost_for(taker, *found)) found = shard;
        }
    }

    // From one of the fullest workers to the emptiest that has at least two fewer.
    bool move_one() {
        std::vector<std::size_t> order(workers_.size());
        std::ranges::iota(order, std::size_t{});
        std::ranges::stable_sort(order, {}, [&](std::size_t worker) { return shares_[worker].size(); });
        for (const std::size_t taker : order) {
            std::optional<std::size_t> found;
            for (auto giver = order.rbegin(); shares_[*giver].size() >= shares_[taker].size() + 2; ++giver) {
                if (found && shares_[*giver].size() < shares_[shards_[*found].target].size()) break;
                find_shard_to_give(*giver, taker, found);
            }
            if (!found) continue;
            allot(fresh_instead_of(*found, taker), taker);
            return true;
        }
        return false;
    }

    // 25.4. A new release goes before a worker that has failed before.
    void give_trials() {
        for (const Standing standing : {Standing::untried, Standing::fails}) {
            for (std::size_t worker = 0; worker < workers_.size(); ++worker) {
                if (workers_[worker].standing == standing && workers_[worker].asks) give_trial(worker);
            }
        }
    }

    // The fullest worker gives it, also if that has no other. If the set fails on all workers, nodes may own the shards
    // that are planned for this one, and then one of those is its trial.
    void give_trial(std::size_t worker) {
        const std::vector<std::size_t>& share = shares_[worker];
        if (std::ranges::any_of(share, [&](std::size_t shard) { return shards_[shard].is_trial; })) return;
        const auto price = [&](std::size_t shard) {
            return std::pair{shards_.size() - shares_[shards_[shard].target].size(), cost(shard)};
        };
        std::optional<std::size_t> found;
        for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
            const bool is_at_hand =
                share.empty() ? is_at_target(shard) : fails(worker) && shards_[shard].target == worker;
            if (is_at_hand && may_try(worker, shard) && (!found || price(shard) < price(*found))) found = shard;
        }
        if (!found) return;
        allot(*found, worker);
        shards_[*found].is_trial = true;
    }

    std::span<const Shareholder> workers_;
    std::span<Allotment> shards_;
    std::vector<std::vector<std::size_t>> shares_;  // Of each worker, by the targets.
    std::vector<Claim> best_claims_;  // Of each shard that does not stay.
    std::vector<std::size_t> failures_;  // Of each shard: on so many workers it has just failed.
    std::vector<bool> has_sound_work_;  // Of each worker: it owns a shard that has not failed.
    // Of each worker: a shard has just failed there alone, and runs elsewhere. So it may have no room for more.
    std::vector<bool> has_own_failure_;
    bool is_any_work_sound_ = false;
};

}  // namespace

void even_out(std::span<const Shareholder> workers, std::span<Allotment> shards) { Sharing{workers, shards}.run(); }

}  // namespace bellwether::protocol
