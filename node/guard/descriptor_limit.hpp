// Limits the descriptors of the daemon and keeps some free of connections: libzmq aborts if it accepts a local
// connection and has none left (its issue 1306), and a commit may need one. The number of a closed connection is not
// reused at once, because libzmq may still report events of the old connection by that number.
#pragma once

#include <cstddef>

#include <sys/socket.h>
#include <string>

namespace bellwether::node {

// Raises the limit of descriptors, up to 65,536. From then on connections are accepted only while there is room: local
// ones up to half of all descriptors, others up to the last 64. Further connections are closed at once. Call this once,
// before the first thread starts.
void limit_descriptors();

// accept4(), but a connection for which there is no room is closed. That, and each error that may pass, gives
// ECONNABORTED.
[[nodiscard]] int accept_limited(int fd, sockaddr* address, socklen_t* size, int flags);

// A sentence if local connections are refused, or nearly so; else "".
[[nodiscard]] std::string lack_of_descriptors();

// So many connections of workers leave room for the local processes and the other nodes.
[[nodiscard]] std::size_t descriptors_for_workers();

// Whether another connection may be accepted while `open` of `all` descriptors are in use.
[[nodiscard]] bool leaves_room(std::size_t open, bool local, std::size_t all);

}  // namespace bellwether::node
