// Ends all descendants of this process, also those that moved to another session. This process is a subreaper, so a
// descendant whose parent ends becomes its child.
#pragma once

#include <sys/types.h>

#include <functional>
#include <set>
#include <vector>

namespace bellwether::run {

// Makes this process the parent of all its orphaned descendants. Throws std::system_error.
void adopt_orphans();

// Reaps ended orphans: the first process of a container gets all orphans of that container. Those in `own` are left to
// the code that waits for them.
void reap_orphans(const std::set<pid_t>& own);

[[nodiscard]] std::vector<pid_t> children_of(pid_t parent);

// Whether a child of this process has not ended yet. Reaps none.
[[nodiscard]] bool has_living_children();

// Sends SIGKILL to every child, then to the processes that become children because of that, until none are left. Blocks
// as long as one of them does not end, because it could still act. Says so on stderr if a process belongs to another
// user and cannot be killed. Calls `reaped` for each child. SIGCHLD stays blocked in this thread.
void kill_children(const std::function<void(pid_t, int wait_status)>& reaped);

// The same, but these children and their descendants live on.
void kill_children_but(const std::set<pid_t>& spared);

}  // namespace bellwether::run
