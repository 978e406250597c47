// Notices that a file which the daemon holds open has lost its name. The daemon goes on writing to the file that it has
// opened, so a copy under that name lacks all later votes. `mv` makes such a copy between two file systems.
#pragma once

#include <sys/stat.h>

#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <utility>

#include "node/os/read_error.hpp"

namespace bellwether::node {

class OpenedFile {
public:
    enum class Fate : std::uint8_t { in_place, missing, replaced };  // From the best to the worst.

    explicit OpenedFile(std::filesystem::path path) : path_{std::move(path)} { (void)look(); }

    // If the disk cannot tell, the last answer holds. Such a disk is a matter for the probe of the disk.
    [[nodiscard]] Fate look() {
        struct stat status{};
        if (::stat(path_.c_str(), &status) == 0) {
            const Identity present{status.st_dev, status.st_ino};
            if (!opened_) opened_ = present;
            fate_ = present == *opened_ ? Fate::in_place : Fate::replaced;
        } else if (opened_ && means_missing(errno)) {
            fate_ = Fate::missing;
        }
        return fate_;
    }

private:
    using Identity = std::pair<dev_t, ino_t>;  // No other file gets the inode of one that is open.

    std::filesystem::path path_;
    std::optional<Identity> opened_;
    Fate fate_ = Fate::in_place;
};

}  // namespace bellwether::node
