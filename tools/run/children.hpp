// The descendants of this process, also those that moved to another session. This process is a subreaper, so a
// descendant whose parent ends becomes its child.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <vector>

namespace bellwether::run {

// Makes this process the parent of all its orphaned descendants. Throws std::system_error.
void adopt_orphans();

// Those that have ended and are not reaped yet are among them, so none of these pids can be used again meanwhile.
[[nodiscard]] std::vector<pid_t> own_children();

// Whether a child of this process has not ended yet. Reaps none.
[[nodiscard]] bool has_living_children();

[[nodiscard]] std::optional<pid_t> parent_of(pid_t pid);  // Nothing if there is no such process.
[[nodiscard]] bool is_own_descendant(pid_t pid);

// For the guardian, after SIGKILL to a process group. Reaps its children in that group as they end, for about as long
// as they may have to wait for a processor. Most commands have no other processes, so that no search is needed.
void reap_killed_group(pid_t group, const std::function<void(pid_t, int wait_status)>& reaped);

// For the guardian. Sends SIGKILL to every child, then to the processes that become children because of that, until
// none are left. Blocks as long as one of them does not end, because it could still act. Calls `reaped` for each child,
// and `out_of_reach` for the first that belongs to another user. SIGCHLD stays blocked in this thread.
void kill_children(const std::function<void(pid_t, int wait_status)>& reaped,
                   const std::function<void(pid_t)>& out_of_reach);

}  // namespace bellwether::run
