#include "tools/run/memory_kills.hpp"

#include <algorithm>
#include <fstream>
#include <string>

#include "node/os/kernel_log.hpp"

namespace bellwether::run {

// A line of /proc/self/cgroup is "0::/PATH" for version 2, and "4:memory:/PATH" for version 1.
std::uint64_t MemoryKills::count() {
    std::ifstream groups{"/proc/self/cgroup"};
    for (std::string line; std::getline(groups, line);) {
        const std::string path = line.substr(line.find(':', line.find(':') + 1) + 1);
        std::ifstream events;
        if (line.starts_with("0::")) events.open("/sys/fs/cgroup" + path + "/memory.events");
        if (line.contains(":memory:")) events.open("/sys/fs/cgroup/memory" + path + "/memory.oom_control");
        std::uint64_t count = 0;
        for (std::string key; events >> key >> count;) {
            if (key == "oom_kill") return count;
        }
    }
    return 0;
}

bool MemoryKills::claim(pid_t command, std::uint64_t count_at_start) {
    const std::uint64_t next = std::max(claimed_, count_at_start) + 1;
    if (next > count()) return node::was_killed_for_memory(command);
    claimed_ = next;
    return true;
}

}  // namespace bellwether::run
