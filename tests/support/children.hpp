// The children of any process.
#pragma once

#include <sys/types.h>

#include <cstdlib>
#include <filesystem>
#include <vector>

#include "tools/run/children.hpp"

namespace bellwether::tests {

inline std::vector<pid_t> children_of(pid_t parent) {
    std::vector<pid_t> children;
    for (const auto& entry : std::filesystem::directory_iterator{"/proc"}) {
        const auto pid = static_cast<pid_t>(std::strtol(entry.path().filename().c_str(), nullptr, 10));
        if (pid > 0 && run::parent_of(pid) == parent) children.push_back(pid);
    }
    return children;
}

}  // namespace bellwether::tests
