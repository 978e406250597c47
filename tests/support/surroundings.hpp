// What differs between the hosts that run the tests. A test that lacks something is skipped, with the reason.
//
// What a test can choose is the same everywhere. Before the first test, a program that links this file sets its umask
// to 022 and its locale to C, stops ignoring signals, and drops the variables that would configure a daemon.
#pragma once

#include <cstddef>
#include <filesystem>

namespace bellwether::tests {

// Where tests make their directories: $TMPDIR if it is suitable, or else /tmp or one like it. Its path is short enough
// for sockets below it, has no character that a shell or a regular expression reads, and is open to other users.
[[nodiscard]] const std::filesystem::path& temporary_base();

// False if every such directory is mounted with noexec.
[[nodiscard]] bool may_execute_temporary_files();

// Raises the limit of this process as far as its user may. Returns whether it can then open so many descriptors.
[[nodiscard]] bool may_open(std::size_t descriptors);

// For a test that root takes further. For any other user, that part is named as skipped.
[[nodiscard]] bool is_root_for(const char* part);

// Whether this host has the address ::1.
[[nodiscard]] bool has_ipv6();

}  // namespace bellwether::tests
