// Finds the process groups of the descendants of this process, which has one thread and adopts orphans.
#pragma once

#include <sys/types.h>

#include <optional>
#include <set>
#include <vector>

#include "protocol/base/time.hpp"

namespace bellwether::run {

struct ProcessGroups {
    std::set<pid_t> ids;  // Without a group of strangers that a descendant has joined.
    int threads = 0;  // Of all descendants. Each makes the search longer.
    bool has_hidden_process = false;  // A living descendant, as with `hidepid`. Its own descendants are missing.
};

// Misses what it has not found by `until`, and may miss a process whose parent ends meanwhile. Returns nothing if /proc
// does not list our children.
[[nodiscard]] std::optional<ProcessGroups> find_process_groups(protocol::Time until);

// Those of the children alone, by the same rules.
[[nodiscard]] std::set<pid_t> find_groups_of_children();

// The children of all threads of this process, also those whose own folders /proc hides. The list may miss some while
// others end. If /proc is that of another pid namespace, the numbers are wrong.
[[nodiscard]] std::vector<pid_t> children_named_by_proc();

// Whether a process is in this group, be it another user's.
[[nodiscard]] bool has_members(pid_t group);

}  // namespace bellwether::run
