// What is going to happen, in the order of true time; what is due at the same moment, in the order it was planned.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "protocol/base/types.hpp"
#include "tests/virtual/checker/true_time.hpp"

namespace bellwether::sim {

using FrameId = std::uint32_t;

// Plain words, as a run plans millions of them.
struct Entry {
    enum class What : std::uint8_t {
        arrival,       // Of `frame` from `from` at `at`, over the connection `life`.
        replay,        // The same, over no matter which.
        written,       // The disk of `at` has written.
        boot,          // The process of `at` has its lock and its incarnation.
        link_down,     // `at` notices that the connection to `from` broke.
        subscribed,    // A node has subscribed to the heartbeats of `at`.
        fault_begins,  // `number` of the plan.
        fault_ticks,
        fault_ends,
        resource,      // A write of a leader's process reaches the resource.
        errand,        // `number` of a local process.
        call,          // `number` of an errand of a call of the scheduled job.
        recorded,      // The disk of `at` has written records of that job.
        roll,          // The rolling restart may go on.
        quiet,         // From now on something is expected.
        look,          // Whether it has come to pass.
        order,         // The operator asks whether the work of the pause `number` has stopped.
        taker,         // `number` of an errand of a thread that takes locks.
    };
    protocol::TrueTime when{};
    std::uint64_t order{};
    What what{};
    protocol::NodeId from{};
    protocol::NodeId at{};
    std::uint32_t number{};  // A frame, a fault, a write.
    std::uint32_t life{};    // What was planned for an earlier one does not happen.
    bool votes{};            // The channel of an arrival.
};

class Calendar {
public:
    void plan(protocol::TrueTime when, Entry entry) {
        entry.when = when;
        entry.order = ++last_order_;
        entries_.push_back(entry);
        std::ranges::push_heap(entries_, later);
    }

    [[nodiscard]] protocol::TrueTime next() const {
        return entries_.empty() ? protocol::end_of_time : entries_.front().when;
    }

    Entry take() {
        std::ranges::pop_heap(entries_, later);
        const Entry entry = entries_.back();
        entries_.pop_back();
        return entry;
    }

private:
    static bool later(const Entry& a, const Entry& b) { return a.when != b.when ? a.when > b.when : a.order > b.order; }

    std::vector<Entry> entries_;
    std::uint64_t last_order_ = 0;
};

}  // namespace bellwether::sim
