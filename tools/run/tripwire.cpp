#include "tools/run/tripwire.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <string>
#include <utility>

#include "node/os/descriptor_passing.hpp"
#include "node/os/unix_address.hpp"
#include "protocol/run_directory.hpp"

namespace bellwether::run {

bool Tripwire::Address::is_offered() const { return ::access((run_dir / protocol::kill_socket).c_str(), F_OK) == 0; }

Tripwire::Tripwire(const Address& address, std::uint64_t token, pid_t group) {
    const node::UnixAddress daemon{(address.run_dir / protocol::kill_socket).native()};
    node::Descriptor socket{::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    if (::connect(socket.get(), daemon.get(), daemon.size()) != 0) return;
    const std::string line = address.election.str() + ' ' + std::to_string(token) + '\n';
    if (!node::send_with_descriptor(socket.get(), line, socket.get())) return;
    // If a sandbox forbids this, the guardian still sees the wire trip.
    (void)(::fcntl(socket.get(), F_SETOWN, -group) == 0 && ::fcntl(socket.get(), F_SETSIG, SIGKILL) == 0 &&
           ::fcntl(socket.get(), F_SETFL, O_NONBLOCK | O_ASYNC) == 0);
    socket_ = std::move(socket);
}

bool Tripwire::has_tripped() const {
    pollfd item{.fd = fd(), .events = POLLIN, .revents = 0};
    return ::poll(&item, 1, 0) > 0;
}

}  // namespace bellwether::run
