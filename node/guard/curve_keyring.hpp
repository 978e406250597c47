// The public keys that may connect to a port: those of all other nodes, or those of the workers. Safe to use from
 // several threads.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/config.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::node {

class KeyRing {
public:
    KeyRing() = default;
    // Leaves out the keys of `self`, because no other node may use them.
    KeyRing(const Config& config, const NodeConfig& self) { take(config, self); }

    // Replaces the keys by those of a configuration that was read again.
    void take(const Config& config, const NodeConfig& self);
    // Replaces the keys by these, which all have one holder.
    void take(const std::vector<std::string>& keys, protocol::NodeId holder);

    // The node with this key, or protocol::nobody.
    [[nodiscard]] protocol::NodeId holder_of(std::string_view key) const;

private:
    mutable std::mutex mutex_;
    std::map<std::string, protocol::NodeId, std::less<>> holders_;
};

}  // namespace bellwether::node
