#pragma once

// Tells whether a command that has died by SIGKILL was killed by the kernel for lack of memory.

#include <sys/types.h>

#include <cstdint>

namespace bellwether::run {

class MemoryKills {
public:
    [[nodiscard]] static std::uint64_t count();  // In the cgroup of `run`. Read it when the command starts.

    // By that count, or else by the log of the kernel. False if neither can be read. The count names no process, so
    // each kill explains the end of one command only, and not the later ends of its neighbours.
    [[nodiscard]] bool claim(pid_t command, std::uint64_t count_at_start);

private:
    std::uint64_t claimed_ = 0;  // The kills up to this number explain no further end.
};

}  // namespace bellwether::run
