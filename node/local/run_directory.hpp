// The directory of the local sockets. Its permissions decide which processes may connect.
#pragma once

#include <filesystem>
#include <string_view>

#include <sys/types.h>

#include "node/config/config.hpp"

namespace bellwether::node {

// Every function throws std::runtime_error with a sentence that names the path.

// Creates the directory and missing parents, with the group of [local] or else of the daemon, and with mode 0750, or
// 0755 if everybody may watch. Refuses the directory if it is a link, or if it or one of the two directories above it
// belongs to a user other than root and the daemon's.
class RunDirectory {
public:
    RunDirectory(std::filesystem::path path, const Local& local);

    // The path for a socket with this name. Throws WrongCall, see refuse_long_paths().
    [[nodiscard]] std::filesystem::path socket(std::string_view name) const;

    // Sets the group and the mode, 0660 or 0666, of a socket that has been bound.
    void admit(const std::filesystem::path& socket) const;

    // Whether the sockets of the daemon still exist.
    [[nodiscard]] bool is_whole() const;
    [[nodiscard]] bool has(std::string_view name) const;

    // The group whose members may give commands.
    [[nodiscard]] gid_t group() const;

private:
    std::filesystem::path path_;
    gid_t group_;  // -1 means not to change it.
    Watchers watch_;
};

// Throws WrongCall if the path of a socket in this directory would be too long for the kernel. Call this before
// creating anything.
void refuse_long_paths(const std::filesystem::path& run_dir);

// So many bytes the name of a node may have, if its run directory is in this one.
[[nodiscard]] std::size_t room_for_name(const std::filesystem::path& parent);

}  // namespace bellwether::node
