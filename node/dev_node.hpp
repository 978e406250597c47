// What `bellwetherd --dev` runs: a mesh of one node on loopback. Its configuration, state and sockets are all in one
// private directory, so it shares nothing with a real mesh.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "node/directories.hpp"
#include "node/os/descriptor.hpp"
#include "node/state/directory_lock.hpp"

namespace bellwether::node {

class DevNode {
public:
    // Locks the directory, takes two ports and writes the configuration. Throws std::runtime_error with a sentence.
    explicit DevNode(const Surroundings& surroundings);

    [[nodiscard]] std::filesystem::path config() const { return base_ / "mesh.toml"; }
    [[nodiscard]] Bases bases() const { return {.state = base_ / "state", .run = base_ / "run"}; }

    // The directory has just been created, so no earlier life can have promised anything (6.3).
    [[nodiscard]] bool is_first_start() const { return is_first_start_; }
    // Tells the user what to try next.
    [[nodiscard]] std::string welcome() const;

private:
    // The nodes of several users may start at once, so each keeps the ports that it has found.
    struct HeldPort {
        std::uint16_t number{};
        Descriptor holder;
    };
    [[nodiscard]] static HeldPort hold_free_port();

    Surroundings surroundings_;
    std::filesystem::path base_;
    bool is_first_start_;
    DirectoryLock lock_;
    HeldPort heartbeat_;
    HeldPort vote_;
};

}  // namespace bellwether::node
