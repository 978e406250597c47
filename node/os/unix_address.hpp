// The address of a Unix socket, as the system calls take it.
#pragma once

#include <sys/socket.h>
#include <sys/un.h>

#include <cstddef>
#include <string_view>

namespace bellwether::node {

class UnixAddress {
public:
    // A leading "@" stands for an abstract socket, which has no file. With a name that is empty or too long, each call
    // fails.
    explicit UnixAddress(std::string_view name) {
        if (name.empty() || name.size() >= sizeof address_.sun_path) return;
        name.copy(address_.sun_path, name.size());
        if (name.front() == '@') address_.sun_path[0] = '\0';
        size_ = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
    }

    [[nodiscard]] const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&address_); }
    [[nodiscard]] socklen_t size() const { return size_; }

private:
    sockaddr_un address_{.sun_family = AF_UNIX, .sun_path = {}};
    socklen_t size_ = 0;
};

}  // namespace bellwether::node
