#pragma once

// Tells whether a command that has died by SIGKILL was killed by the kernel for lack of memory.

#include <sys/types.h>

#include <cstdint>

namespace bellwether::run {

class MemoryKills {
public:
    MemoryKills();  // Call it when the command starts.

    // By the counter of the cgroup of `run`, or else by the log of the kernel. False if neither can be read.
    [[nodiscard]] bool has_hit(pid_t command) const;

private:
    std::uint64_t before_;
};

}  // namespace bellwether::run
