// The newest changes of leader that this node knows of, for all threads.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "protocol/history/change.hpp"

namespace bellwether::node {

class RecentChanges {
public:
    static constexpr std::size_t most = 100;

    // Newest first, of all elections. A change is completed when more is known of it, so ask again for old ones, too.
    [[nodiscard]] std::vector<protocol::Change> newest(std::size_t count = most) const {
        const auto all = shown();
        return {all->begin(), all->begin() + static_cast<std::ptrdiff_t>(std::min(count, all->size()))};
    }

    void show(std::vector<protocol::Change> changes) {
        auto next = std::make_shared<const std::vector<protocol::Change>>(std::move(changes));
        const std::lock_guard lock{mutex_};
        changes_.swap(next);
    }

    using Shown = std::shared_ptr<const std::vector<protocol::Change>>;

    // All of them, and after them older losses that still count, without a copy.
    [[nodiscard]] Shown shown() const {
        const std::lock_guard lock{mutex_};
        return changes_;
    }

private:
    mutable std::mutex mutex_;  // Held for moments only.
    Shown changes_ = std::make_shared<const std::vector<protocol::Change>>();
};

}  // namespace bellwether::node
