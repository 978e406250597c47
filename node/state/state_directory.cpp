#include "node/state/state_directory.hpp"

#include <sys/stat.h>

#include <cerrno>
#include <stdexcept>
#include <string>
#include <system_error>

#include "node/os/read_error.hpp"
#include "node/os/sync_directory.hpp"
#include "node/state/other_owner.hpp"

namespace bellwether::node {

namespace fs = std::filesystem;

namespace {

[[noreturn]] void fail_with_hint(const std::string& what, const fs::path& path) {
    const int error = errno;
    const bool is_forbidden = error == EACCES || error == EPERM;
    std::string hint = error == EIO ? std::string{". "} + if_unreadable() : "";
    if (is_forbidden) hint = "; run this as a user with access, or choose another --state-dir" + other_owner(path);
    throw std::runtime_error(what + " " + path.string() + ": " + std::generic_category().message(error) + hint);
}

void make_missing(const fs::path& directory) {
    // If the check fails for lack of permission, mkdir reports the reason.
    std::error_code ignored;
    if (directory.empty() || fs::is_directory(directory, ignored)) return;
    make_missing(directory.parent_path());
    if (::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)
        fail_with_hint("cannot make the state directory", directory);
    sync_directory(directory.has_parent_path() ? directory.parent_path() : ".");
}

void close_to_others(const fs::path& directory) {
    struct stat status{};
    if (::stat(directory.c_str(), &status) != 0) throw ReadError{directory, errno};
    if ((status.st_mode & 0077U) == 0) return;
    if (::chmod(directory.c_str(), 0700) != 0)
        fail_with_hint("cannot set the mode 0700 of the state directory", directory);
}

}  // namespace

void make_state_directory(const fs::path& directory) {
    make_missing(directory);
    close_to_others(directory);
}

}  // namespace bellwether::node
