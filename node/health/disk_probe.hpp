#pragma once

// Finds out whether the disk of the state would store a vote or the record of a job now. A mesh at rest writes nothing,
// so without a probe a bad disk would show only at the next failover.

#include <filesystem>
#include <mutex>
#include <optional>

#include "node/os/socket_thread.hpp"
#include "protocol/base/trouble.hpp"

namespace bellwether::node {

class DiskProbe {
public:
    // A write that takes as long as `lease` is too slow.
    DiskProbe(std::filesystem::path directory, protocol::Duration lease);

    // Another write was slow or has failed, so the next probe is due at once.
    void suspect();

    [[nodiscard]] std::optional<protocol::Trouble> trouble(protocol::Time now) const;

private:
    SocketThread::Rest turn();
    [[nodiscard]] bool looks_bad() const;
    [[nodiscard]] std::optional<protocol::Trouble> probe();

    const std::filesystem::path directory_;
    const protocol::Duration lease_;
    protocol::Time due_;
    bool was_slow_ = false;

    mutable std::mutex mutex_;  // For the next two.
    std::optional<protocol::Trouble> trouble_;
    protocol::Time probing_since_ = protocol::never;

    SocketThread thread_{"disk probe"};  // Last, because it uses the other members.
};

}  // namespace bellwether::node
