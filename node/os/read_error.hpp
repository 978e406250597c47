// Tells a file that cannot be read from one that is missing. The error may pass, as on a network disk, so a daemon that
// went on without the file would forget what it has stored.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <system_error>

#include "node/os/descriptor.hpp"
#include "protocol/base/advice.hpp"

namespace bellwether::node {

[[nodiscard]] inline std::string if_unreadable() {
    return std::string{"If the disk stays unreadable, see "} + protocol::manual::unreadable_disks;
}

class ReadError : public std::runtime_error {
public:
    ReadError(const std::filesystem::path& file, int error)
        : std::runtime_error{file.string() + ": cannot be read: " + std::generic_category().message(error) +
                             (error == ENOMEM ? "" : ". " + if_unreadable())},
          error_{error} {}

    [[nodiscard]] int error() const { return error_; }

private:
    int error_;
};

[[nodiscard]] inline bool means_missing(int error) { return error == ENOENT || error == ENOTDIR; }

// Whether another try may succeed, as after EIO or EMFILE. Otherwise the operator must correct a path or a permission.
[[nodiscard]] inline bool is_failure_of_host(int error) {
    const bool is_wrong_path = means_missing(error) || error == EISDIR || error == ELOOP || error == ENAMETOOLONG;
    return !is_wrong_path && error != EACCES && error != EPERM;
}

// Throws ReadError if the disk cannot tell.
[[nodiscard]] inline bool file_exists(const std::filesystem::path& file) {
    if (::access(file.c_str(), F_OK) == 0) return true;
    if (means_missing(errno)) return false;
    throw ReadError{file, errno};
}

// The whole text of a small file, or an empty one if the file is missing. Throws ReadError.
[[nodiscard]] inline std::string read_if_present(const std::filesystem::path& file) {
    const Descriptor opened{::open(file.c_str(), O_RDONLY | O_CLOEXEC)};
    if (!opened && means_missing(errno)) return "";
    if (!opened) throw ReadError{file, errno};
    std::string text;
    std::array<char, 4096> part{};
    while (const ssize_t size = ::read(opened.get(), part.data(), part.size())) {
        if (size < 0) throw ReadError{file, errno};
        text.append(part.data(), static_cast<std::size_t>(size));
    }
    return text;
}

}  // namespace bellwether::node
