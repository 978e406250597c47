// Listening sockets for HTTP and kill.sock.
#pragma once

#include <filesystem>

#include "node/config/values.hpp"
#include "node/os/descriptor.hpp"

namespace bellwether::node {

// Both throw std::runtime_error with a sentence that names the place.

// Replaces a socket that is there. The umask of the daemon keeps other users out until its permissions are set.
[[nodiscard]] Descriptor listen_at(const std::filesystem::path& path);
// The host must be an address.
[[nodiscard]] Descriptor listen_at(const Endpoint& endpoint);

}  // namespace bellwether::node
