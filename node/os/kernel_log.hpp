#pragma once

// What the log of the kernel says of a process.

#include <sys/types.h>

#include <string_view>

namespace bellwether::node {

// Not every user may read that log, and in a container the number of the process differs: then the answer is false.
[[nodiscard]] bool was_killed_for_memory(pid_t process, std::string_view name = "");

}  // namespace bellwether::node
