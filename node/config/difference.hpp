// Compares the configuration that a daemon runs with and the one that it has read again.
#pragma once

#include <string>
#include <vector>

#include "node/config/config.hpp"

namespace bellwether::node {

// The keys that differ, as "timing.lease" or "node.priority of bravo", except for public keys.
[[nodiscard]] std::vector<std::string> differences(const Config& running, const Config& read);

struct StartedNode {
    std::string name;
    bool can_vote = true;  // It was started as a voter, and may be an observer since.
};

// The running configuration with everything of the other one that needs no restart of `self`, public keys included.
// Both must have that node.
[[nodiscard]] Config after_reload(Config running, const Config& read, const StartedNode& self);

// The names of the nodes in both whose public keys differ.
[[nodiscard]] std::vector<std::string> rekeyed_nodes(const Config& running, const Config& read);

// A daemon talks only with those in its own mode and in the two next to it.
[[nodiscard]] bool can_talk(SecurityMode one, SecurityMode other);

}  // namespace bellwether::node
