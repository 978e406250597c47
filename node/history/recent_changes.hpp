// The newest changes of leader and absences of hosts that this node knows of, for all threads.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "protocol/history/change.hpp"
#include "protocol/history/shard_events.hpp"

namespace bellwether::node {

class RecentChanges {
public:
    static constexpr std::size_t most = 100;

    // Newest first, of all elections. A change is completed when more is known of it, so ask again for old ones, too.
    [[nodiscard]] std::vector<protocol::Change> newest() const { return *shown(); }

    void show(std::vector<protocol::Change> changes) {
        auto next = std::make_shared<const std::vector<protocol::Change>>(std::move(changes));
        const std::lock_guard lock{mutex_};
        changes_.swap(next);
    }

    using Shown = std::shared_ptr<const std::vector<protocol::Change>>;

    // Those that the status counts (protocol/findings/losses.hpp), however many other changes have followed.
    [[nodiscard]] Shown losses() const {
        const std::lock_guard lock{mutex_};
        return losses_;
    }

    void show_losses(std::vector<protocol::Change> losses) {
        auto next = std::make_shared<const std::vector<protocol::Change>>(std::move(losses));
        const std::lock_guard lock{mutex_};
        losses_.swap(next);
    }

    using Events = std::shared_ptr<const std::vector<protocol::ShardEvent>>;

    // Of all sets of shards, newest first. They reach further back than the changes, and are up to a second late.
    [[nodiscard]] Events shard_events() const {
        const std::lock_guard lock{mutex_};
        return events_;
    }

    void show_shard_events(std::vector<protocol::ShardEvent> events) {
        auto next = std::make_shared<const std::vector<protocol::ShardEvent>>(std::move(events));
        const std::lock_guard lock{mutex_};
        events_.swap(next);
    }

    struct Absence {
        protocol::NodeId node{};
        std::uint64_t from_ms{};  // Times of day.
        std::uint64_t until_ms{};
    };
    static constexpr std::ptrdiff_t most_absences_of_a_node = 20;

    // Those that have ended, oldest first.
    [[nodiscard]] std::vector<Absence> absences() const {
        const std::lock_guard lock{mutex_};
        return absences_;
    }

    void add_absence(const Absence& absence) {
        const std::lock_guard lock{mutex_};
        if (std::ranges::count(absences_, absence.node, &Absence::node) == most_absences_of_a_node)
            absences_.erase(std::ranges::find(absences_, absence.node, &Absence::node));
        absences_.push_back(absence);
    }

private:
    [[nodiscard]] Shown shown() const {
        const std::lock_guard lock{mutex_};
        return changes_;
    }

    mutable std::mutex mutex_;  // Held for moments only.
    Shown changes_ = std::make_shared<const std::vector<protocol::Change>>();
    Shown losses_ = changes_;
    Events events_ = std::make_shared<const std::vector<protocol::ShardEvent>>();
    std::vector<Absence> absences_;
};

}  // namespace bellwether::node
