// Decides which local processes may give commands: step down, drain, campaign. Other processes may only read.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "node/sessions/process_status.hpp"

namespace bellwether::node {

// The refusal of a command from a process without this right.
struct Forbidden {
    std::string text;
};

// Commands are for root, the user of the daemon and one group. The permissions of the sockets ensure the same; this
// check matters if they were changed.
class CommandAccess {
public:
    // `group_name` is the name in the configuration; empty if there is none.
    CommandAccess(uid_t user, gid_t group, std::string group_name);

    // Whether the process may give commands. `groups` returns all groups of the process and is only called if needed.
    [[nodiscard]] bool allows(const PeerProcess& process, const std::function<std::vector<gid_t>()>& groups) const;

    // The reason for a refusal, and what would be right.
    [[nodiscard]] Forbidden objection_to(const PeerProcess& process) const;

private:
    uid_t user_;
    gid_t group_;
    std::string group_name_;
};

}  // namespace bellwether::node
