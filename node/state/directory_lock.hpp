// Locks a directory for one daemon. The lock ends with the process, however that ends.
#pragma once

#include <filesystem>
#include <string_view>

#include "node/os/descriptor.hpp"

namespace bellwether::node {

class DirectoryLock {
public:
    // The directory must exist. Throws std::runtime_error with a sentence if another process holds the lock: `what` is
    // in use, and by which pid.
    DirectoryLock(const std::filesystem::path& directory, std::string_view what);

private:
    Descriptor file_;
};

}  // namespace bellwether::node
