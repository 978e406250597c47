#include "client/access.hpp"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocol/base/advice.hpp"

namespace bellwether::client {

namespace {

std::string group_name(gid_t gid) {
    const group* found = ::getgrgid(gid);
    return found == nullptr ? std::to_string(gid) : found->gr_name;
}

// A new `group` in the configuration would replace the present one, and so lock its members out.
std::string way_into_group(gid_t gid) {
    if (gid == 0) {  // Its members can read much more than the sockets.
        return "set group in [local] of the configuration to a group with this user and all present users of the "
               "daemon. For that setting, ";
    }
    const std::string command = ::getpwuid(::geteuid()) == nullptr
                                    ? ""
                                    : " with `usermod -aG " + group_name(gid) + " " + user_name(::geteuid()) + "`";
    return "add this user to that group" + command +
           ", and start its login or service again. If it only needs to ask, watch = \"everybody\" in [local] of the "
           "configuration works, too. For that setting, ";
}

std::string who_may_open(const struct stat& status) {
    const std::string owner = "its owner " + user_name(status.st_uid);
    // A group needs permission to enter a directory, or to write to a socket.
    const mode_t needed = S_ISDIR(status.st_mode) ? S_IXGRP : S_IWGRP;
    if ((status.st_mode & needed) == 0) return owner + " only; run this as that user";
    return owner + " and the group " + group_name(status.st_gid) + " only; run this as one of them, or " +
           way_into_group(status.st_gid) + protocol::drain_and_restart();
}

}  // namespace

std::string user_name(uid_t uid) {
    const passwd* user = ::getpwuid(uid);
    return user == nullptr ? std::to_string(uid) : user->pw_name;
}

std::string why_forbidden(const std::filesystem::path& path) {
    // Nothing inside a closed directory can be examined, so the first path that can be is the closed one.
    std::filesystem::path closed = path;
    struct stat status{};
    while (::stat(closed.c_str(), &status) != 0) {
        if (!closed.has_relative_path()) return "Permission denied: " + path.string();
        closed = closed.parent_path();
    }
    return "Permission denied: " + closed.string() + " is open to " + who_may_open(status);
}

}  // namespace bellwether::client
