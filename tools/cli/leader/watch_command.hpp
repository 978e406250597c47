// The command of `watch --exec`: a line for the shell, which finds what has changed in its environment.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"

namespace bellwether::cli {

// How long a command that was told to end (SIGTERM) may take before it is killed.
inline constexpr std::chrono::seconds command_grace{5};

class WatchCommand {
public:
    WatchCommand(std::string line, std::chrono::milliseconds timeout) : line_{std::move(line)}, timeout_{timeout} {}
    ~WatchCommand();  // Ends it. Blocks for up to command_grace.
    WatchCommand(const WatchCommand&) = delete;
    WatchCommand& operator=(const WatchCommand&) = delete;

    [[nodiscard]] bool is_running() const { return pid_ != 0; }

    // In a process group of its own and without input. It must not run yet. Throws std::system_error.
    void start(const std::vector<std::string>& environment, protocol::Time now);

    // Notices its end, and says on stderr if it has failed. Ends it, with its children, if it takes longer than the
    // timeout.
    void look(protocol::Time now);

private:
    void tell_to_end(protocol::Time now);

    std::string line_;
    std::chrono::milliseconds timeout_;
    pid_t pid_{};
    protocol::Time end_by_{};
    bool was_told_to_end_{};
};

}  // namespace bellwether::cli
