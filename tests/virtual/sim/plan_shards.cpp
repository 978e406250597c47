// What the hosts do with a set of shards, beside whatever else the plan has. It has dice of its own, so a seed has the
// same mesh and the same other faults with and without it.
#include "tests/virtual/sim/plan_shards.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "tests/virtual/sim/plan_workers.hpp"
#include "tests/virtual/sim/random.hpp"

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
          span_{(plan.end - begin_) * 55 / 100},
          has_workers_{plan.workers_take_part()} {}

    void draw() {
        const Duration handover_timeout = dice_.between(lease_ / 3, 2 * lease_);
        for (NodePlan& node : plan_.nodes) {
            node.setup.dynamic = node.setup.elections.front().second;
            node.setup.dynamic.handover_timeout = handover_timeout;
            node.setup.trial = std::max<Duration>(shortest_trial, lease_);
            hosts_.push_back(node.setup.self);
        }
        if (has_workers_) choose_hosts();
        if (has_workers_ && plan_.keeps_lease_from) return start_for_good();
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
        if (!has_workers_) return;
        if (!dice_.once_in(8)) finish_roll();
        add_spare_worker();
    }

private:
    // Even shares say little of a few shards, and nothing of the whole.
    std::uint16_t any_count() {
        if (dice_.once_in(has_workers_ ? 8 : 4)) return 0;
        return static_cast<std::uint16_t>(dice_.between(2, has_workers_ ? most_shards_of_workers : most_shards));
    }

    // The workers alone, or with some of the nodes, or with all.
    void choose_hosts() {
        const std::uint64_t which = dice_.below(4);
        std::erase_if(hosts_, [&](NodeId) { return which < 2 || (which == 2 && dice_.once_in(2)); });
        for (std::size_t i = 0; i < plan_.workers.size(); ++i) {
            hosts_.push_back({static_cast<std::uint16_t>(plan_.nodes.size() + 1 + i)});
            plan_.workers[i].takes_new_names = dice_.once_in(3);
        }
    }

    // While the voters restart in turn, no shard may move.
    void start_for_good() {
        const auto count = static_cast<std::int64_t>(dice_.between(2, most_shards_of_workers));
        for (const NodeId host : hosts_) {
            if (plan_.is_worker(host) && plan_.worker(host).host.starts_after > lease_) continue;
            add({.at = TrueTime{} + dice_.between(Duration{}, lease_),
                 .kind = FaultKind::shards,
                 .a = host,
                 .rate = count});
        }
        plan_.shards_rest_from = plan_.keeps_lease_from;
    }

    // In the end all hosts have one count, so that the shares can be judged also where faults stay.
    void finish_roll() {
        std::int64_t count = counts_.at(hosts_.back());
        while (count == 0) count = any_count();
        for (const NodeId host : hosts_) {
            if (counts_.at(host) != count)
                add({.at = begin_ + span_, .kind = FaultKind::shards, .a = host, .rate = count});
        }
    }

    void add_spare_worker() {
        plan_.workers.push_back(plain_worker(dice_.once_in(2) ? "web" : "spare", plan_.voters()));
        plan_.workers.back().is_spare = true;
        plan_.workers.back().is_broken = dice_.once_in(3);
        plan_.allow_overtime();
    }

    void add(Fault fault) {
        fault.lasts = std::min(fault.lasts, begin_ + span_ - fault.at);
        plan_.faults.push_back(fault);
        if (fault.kind == FaultKind::shards) counts_[fault.a] = fault.rate;
    }

    // Now and then a host has another count from the start. Where the plan waits for an hour, the set is forgotten.
    void start(std::uint16_t count) {
        for (const NodeId host : hosts_) {
            Fault fault{.kind = FaultKind::shards, .a = host};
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
        for (const NodeId host : hosts_) {
            if (dice_.once_in(16)) continue;
            Fault fault{.kind = FaultKind::shards, .a = host, .rate = count};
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
        const NodeId only = dice_.once_in(3) ? nobody : dice_.one_of(hosts_);
        for (const NodeId host : hosts_) {
            fault.a = host;
            if (only == nobody || only == fault.a) add(fault);
        }
    }

    static constexpr Duration shortest_trial = 400ms;  // Longer than a process needs to fail, or to stand again.
    static constexpr std::uint64_t most_shards = 6;
    static constexpr std::uint64_t most_shards_of_workers = 9;

    Plan& plan_;
    Random dice_;
    Duration lease_;
    TrueTime begin_;  // Of the faults,
    Duration span_;  // and how long they come.
    bool has_workers_;
    std::vector<NodeId> hosts_;  // That run the set.
    std::map<NodeId, std::int64_t> counts_;  // Of the last line of each.
};

}  // namespace

void add_shards(Plan& plan) {
    // The processes of a machine that goes back to its snapshot would have to go back with it.
    if (std::ranges::count(plan.faults, FaultKind::revert, &Fault::kind) > 0) return;
    // With many elections, a vote often waits for the write before it. No leader is promised unless two fit a lease.
    const auto lease_of = [](const NodePlan& node) { return node.setup.params.lease; };
    const Duration slowest_write = lease_of(std::ranges::min(plan.nodes, {}, lease_of)) / 3;
    for (NodePlan& node : plan.nodes) node.write_latency = std::min(node.write_latency, slowest_write);
    ShardPlanner{plan}.draw();
    plan.sort_faults();
}

}  // namespace bellwether::sim
