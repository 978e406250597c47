#include "node/http/listener.hpp"

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <iterator>
#include <stdexcept>
#include <string>
#include <system_error>

#include <sys/socket.h>
#include <sys/un.h>

#include "node/config/socket_address.hpp"
#include "node/guard/read_limit.hpp"

namespace bellwether::node {
namespace {

constexpr int longest_queue = 1024;

Descriptor listen_on(int family, const sockaddr* address, socklen_t size, const std::string& name) {
    Descriptor socket{::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    const int yes = 1;
    if (socket && family != AF_UNIX) ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    if (socket && ::bind(socket.get(), address, size) == 0 && ::listen(socket.get(), longest_queue) == 0) {
        leave_listener_alone(socket.get());
        return socket;
    }
    throw std::runtime_error{(family == AF_UNIX ? "cannot listen on " : "cannot answer HTTP at ") + name + ": " +
                             std::generic_category().message(errno)};
}

}  // namespace

Descriptor listen_at(const std::filesystem::path& path) {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    if (path.native().size() >= sizeof address.sun_path) throw std::runtime_error{path.string() + " is too long"};
    std::ranges::copy(path.native(), std::begin(address.sun_path));
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
    return listen_on(AF_UNIX, reinterpret_cast<const sockaddr*>(&address), sizeof address, path.string());
}

Descriptor listen_at(const Endpoint& endpoint) {
    const std::string name = endpoint.str().substr(std::string{"tcp://"}.size());
    const SocketAddress address = socket_address(endpoint, SOCK_STREAM);
    assert(address != nullptr);
    return listen_on(address->ai_family, address->ai_addr, address->ai_addrlen, name);
}

}  // namespace bellwether::node
