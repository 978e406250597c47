// Explains why a directory cannot be used if it belongs to another user, for example because root has started the
// daemon once.
#pragma once

#include <filesystem>
#include <string>

#include <sys/stat.h>
#include <unistd.h>

namespace bellwether::node {

// "; /var/lib/bellwether belongs to the user 0, and this process runs as 997". Checks the directory, or the nearest
// parent that exists. Empty if it belongs to our user.
[[nodiscard]] inline std::string other_owner(std::filesystem::path path) {
    struct stat status{};
    while (::stat(path.c_str(), &status) != 0) {
        if (!path.has_relative_path()) return "";
        path = path.parent_path();
    }
    if (status.st_uid == ::geteuid()) return "";
    return "; " + path.string() + " belongs to the user " + std::to_string(status.st_uid) +
           ", and this process runs as " + std::to_string(::geteuid());
}

}  // namespace bellwether::node
