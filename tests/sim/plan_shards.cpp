// What the hosts do with a set of shards, beside whatever else the plan has. It has dice of its own, so a seed has the
// same mesh and the same other faults with and without it.
#include "tests/sim/plan_shards.hpp"

#include <algorithm>

#include "tests/sim/random.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

class ShardPlanner {
public:
    explicit ShardPlanner(Plan& plan)
        : plan_{plan},
          dice_{Random::stream(plan.options.seed, 100)},
          lease_{plan.nodes.front().setup.params.lease},
          begin_{plan.options.mix == Mix::hours ? TrueTime{} + forget_after : TrueTime{}},
          span_{(plan.end - begin_) * 55 / 100} {}

    void draw() {
        const Duration handover_timeout = dice_.between(lease_ / 3, 2 * lease_);
        for (NodePlan& node : plan_.nodes) {
            node.setup.dynamic = node.setup.elections.front().second;
            node.setup.dynamic.handover_timeout = handover_timeout;
            if (dice_.once_in(8)) add_old_version(node.setup.self);
        }
        if (dice_.once_in(2)) plan_.fate_of_lines_within = span_;
        const std::uint16_t first = any_count();
        start(first);
        const std::uint64_t changes = dice_.below(4);
        for (std::uint64_t change = 0; change < changes; ++change) {
            const Duration each = span_ / static_cast<std::int64_t>(changes);
            const bool goes_back = change > 0 && dice_.once_in(2);
            roll(goes_back ? first : any_count(), begin_ + each * static_cast<std::int64_t>(change), each);
        }
        for (std::uint64_t left = dice_.below(3); left > 0; --left) add_poison();
    }

private:
    std::uint16_t any_count() {
        return static_cast<std::uint16_t>(dice_.once_in(4) ? 0 : dice_.between(2, most_shards));
    }

    void add(Fault fault) {
        fault.lasts = std::min(fault.lasts, begin_ + span_ - fault.at);
        plan_.faults.push_back(fault);
    }

    // From the start, and for good or until it is upgraded by some restart.
    void add_old_version(NodeId node) {
        const Duration lasts = dice_.once_in(2) ? plan_.end.time_since_epoch() + 1s
                                                : begin_.time_since_epoch() + dice_.between(Duration{}, span_);
        plan_.faults.push_back({.lasts = lasts, .kind = FaultKind::old_version, .a = node});
    }

    // Now and then a host has another count from the start. Where the plan waits for an hour, the set is forgotten.
    void start(std::uint16_t count) {
        for (const NodePlan& node : plan_.nodes) {
            Fault fault{.kind = FaultKind::shards, .a = node.setup.self};
            fault.at = TrueTime{} + dice_.between(Duration{}, std::min(3 * lease_, span_ / 4));
            fault.rate = dice_.once_in(12) ? any_count() : count;
            add(fault);
            if (begin_ == TrueTime{}) continue;
            fault.at += 10 * lease_;
            fault.lasts = begin_ - TrueTime{} + 5 * lease_;
            add(fault);
        }
    }

    // Host by host, or all at nearly the same moment; some are forgotten.
    void roll(std::uint16_t count, TrueTime from, Duration within) {
        const Duration apart = dice_.once_in(3) ? std::min(lease_, within / 2) / 20 : within / 2;
        from += dice_.between(within / 4, within / 2);
        for (const NodePlan& node : plan_.nodes) {
            if (dice_.once_in(16)) continue;
            Fault fault{.kind = FaultKind::shards, .a = node.setup.self, .rate = count};
            fault.at = from + dice_.between(Duration{}, apart);
            fault.lasts = dice_.between(Duration{}, dice_.once_in(2) ? lease_ / 20 : 2 * lease_);
            fault.power = dice_.once_in(4);
            fault.holds = dice_.once_in(4);
            add(fault);
        }
    }

    // On one host, or on all.
    void add_poison() {
        Fault fault{.at = begin_ + dice_.between(Duration{}, span_), .kind = FaultKind::fail_shard};
        fault.lasts = dice_.between(lease_, 10 * lease_);
        fault.rate = static_cast<std::int64_t>(dice_.below(3));
        const NodeId only = dice_.once_in(3) ? nobody : dice_.one_of(plan_.nodes).setup.self;
        for (const NodePlan& node : plan_.nodes) {
            fault.a = node.setup.self;
            if (only == nobody || only == fault.a) add(fault);
        }
    }

    static constexpr std::uint64_t most_shards = 6;

    Plan& plan_;
    Random dice_;
    Duration lease_;
    TrueTime begin_;  // Of the faults,
    Duration span_;  // and how long they come.
};

}  // namespace

void add_shards(Plan& plan) {
    // The processes of a machine that goes back to its snapshot would have to go back with it.
    if (std::ranges::count(plan.faults, FaultKind::revert, &Fault::kind) > 0) return;
    ShardPlanner{plan}.draw();
    plan.sort_faults();
}

}  // namespace bellwether::sim
