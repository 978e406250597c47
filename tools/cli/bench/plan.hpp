// What mesh is measured, and how long.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"

namespace bellwether::bench {

struct Plan {
    protocol::Duration heartbeat{};
    protocol::Duration lease{};
    std::size_t voters = 5;
    std::size_t observers = 0;
    std::size_t elections = 1;
    std::size_t rounds = 10;  // Of each way to lose a leader.
    std::chrono::milliseconds span{};  // Of each measurement that only watches.
    std::filesystem::path daemon;  // The program.
    std::filesystem::path config;  // A mesh to measure instead of one that this plan describes.
    bool nodes_stand = true;  // For the election "default", and not only processes.
};

// The configuration of the mesh on loopback. Needs two ports for each voter.
[[nodiscard]] std::string configuration_of(const Plan& plan, const std::vector<std::uint16_t>& ports);

// Ports on which nothing listens. Another process may still take one before the daemon does.
[[nodiscard]] std::vector<std::uint16_t> free_ports(std::size_t count);

}  // namespace bellwether::bench
