#include "node/sessions/command_access.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "protocol/base/advice.hpp"

namespace bellwether::node {

CommandAccess::CommandAccess(uid_t user, gid_t group, std::string group_name)
    : user_{user}, group_{group}, group_name_{std::move(group_name)} {}

bool CommandAccess::allows(const PeerProcess& process, const std::function<std::vector<gid_t>()>& groups) const {
    if (process == PeerProcess{}) return false;  // The sender is unknown.
    if (process.uid == 0 || process.uid == user_ || process.gid == group_) return true;
    const std::vector<gid_t> all = groups();
    return std::ranges::contains(all, group_);
}

Forbidden CommandAccess::objection_to(const PeerProcess& process) const {
    const std::string owner = user_ == 0 ? "root" : fmt::format("root, user {}", user_);
    const std::string group = group_name_.empty() ? std::to_string(group_) : group_name_;
    // A new `group` would replace the present one, and so lock its members out. But those of group 0 can read too much.
    const std::string remedy = group_ != 0 ? "add this user to that group, and start its login or service again"
                                           : "set group in [local] of the configuration to a group with this user and "
                                             "all present users of the daemon. For that setting, " +
                                                 protocol::drain_and_restart();
    return {fmt::format(
        "user {} may only watch this node; commands and sessions are for {} and the group {}: run this as one of them, "
        "or {}",
        process.uid, owner, group, remedy)};
}

}  // namespace bellwether::node
