// A new file name survives a power failure only after its directory was written to the disk.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "node/os/descriptor.hpp"

namespace bellwether::node {

// Waits until all files created, renamed or removed in the directory are on disk; throws std::system_error.
inline void sync_directory(const std::filesystem::path& directory) {
    const Descriptor opened{::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (!opened || ::fsync(opened.get()) != 0) {
        throw std::system_error(errno, std::generic_category(), "cannot sync the directory " + directory.string());
    }
}

}  // namespace bellwether::node
