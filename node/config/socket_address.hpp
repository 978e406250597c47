// Turns the text of an IPv4 or IPv6 address into what the kernel wants. Asks no name server.
#pragma once

#include <memory>
#include <string>

#include <netdb.h>

#include "node/config/values.hpp"

namespace bellwether::node {

using SocketAddress = std::unique_ptr<addrinfo, void (*)(addrinfo*)>;

// For a socket of this type, such as SOCK_STREAM. Null if the host is no address.
[[nodiscard]] inline SocketAddress socket_address(const Endpoint& endpoint, int type) {
    addrinfo wanted{};
    wanted.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    wanted.ai_socktype = type;
    addrinfo* found = nullptr;
    const std::string port = std::to_string(endpoint.port);
    const bool is_address = ::getaddrinfo(endpoint.host.c_str(), port.c_str(), &wanted, &found) == 0;
    return {is_address ? found : nullptr, ::freeaddrinfo};
}

}  // namespace bellwether::node
