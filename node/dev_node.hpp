// What `bellwetherd --dev` runs: a mesh of one node on loopback. Its configuration, state and sockets are all in one
// directory, so it shares nothing with a real mesh or with another such node.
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
    // With a `run_dir`, all files are below that, and only programs that are given it find the node.
    explicit DevNode(const Surroundings& surroundings, const std::filesystem::path& run_dir = {});

    [[nodiscard]] std::filesystem::path config() const { return base_ / "mesh.toml"; }
    [[nodiscard]] Bases bases() const { return {.state = base_ / "state", .run = run_base_}; }

    // The directory has just been created, so no earlier life can have promised anything (6.3).
    [[nodiscard]] bool is_first_start() const { return is_first_start_; }
    // Tells the user what to try next.
    [[nodiscard]] std::string welcome() const;

private:
    // Several nodes may start at once, so each keeps the ports that it has found.
    struct HeldPort {
        std::uint16_t number{};
        Descriptor holder;
    };
    [[nodiscard]] static HeldPort hold_free_port();
    // A line for the user, or "" if programs find this node by themselves.
    [[nodiscard]] std::string why_hidden() const;

    Surroundings surroundings_;
    std::filesystem::path run_base_;
    std::filesystem::path base_;
    bool is_first_start_;
    DirectoryLock lock_;
    HeldPort heartbeat_;
    HeldPort vote_;
};

}  // namespace bellwether::node
