#pragma once

// Looks, on a thread of its own, for faults of this daemon that wait for the worst moment: files, groups and ports with
// which it would not start again, state that was deleted or replaced, and a limit of descriptors that is near.

#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "node/config/config.hpp"
#include "node/os/file_watch.hpp"
#include "node/os/socket_thread.hpp"
#include "node/state/opened_file.hpp"
#include "protocol/base/trouble.hpp"

namespace bellwether::node {

// Whether the kernel has pidfd.
[[nodiscard]] bool can_watch_processes();

class SelfCheck {
public:
    SelfCheck(const Config& config, const NodeConfig& self, std::filesystem::path state_directory);

    [[nodiscard]] std::vector<protocol::Trouble> troubles() const;

private:
    SocketThread::Rest turn();
    void look_for_obstacle();
    [[nodiscard]] std::optional<protocol::Trouble> loss_of_state();
    [[nodiscard]] std::string why_no_start();

    const std::filesystem::path file_;
    const std::string cluster_;
    const std::string name_;
    const std::string group_;  // With which this daemon has started.
    const std::filesystem::path state_directory_;
    OpenedFile state_;
    OpenedFile state_log_;  // It has the newest votes.
    const bool has_pidfd_;
    std::filesystem::path secret_file_;
    std::optional<FileChanges> changes_;  // Nothing if the file cannot be read twice.
    std::string obstacle_;
    protocol::Time next_look_;

    mutable std::mutex mutex_;
    std::vector<protocol::Trouble> troubles_;

    SocketThread thread_{"self-check"};  // Last, because it uses the other members.
};

}  // namespace bellwether::node
