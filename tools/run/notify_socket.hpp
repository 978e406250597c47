// The socket that a command finds in NOTIFY_SOCKET.
#pragma once

#include <optional>
#include <string>

#include "node/os/descriptor.hpp"

namespace bellwether::run {

class NotifySocket {
public:
    // Only chooses the name. `run` does that, so that it can remove the file after a guardian that was killed. Throws
    // std::system_error.
    NotifySocket();
    ~NotifySocket();  // Removes the file.
    NotifySocket(const NotifySocket&) = delete;
    NotifySocket& operator=(const NotifySocket&) = delete;

    // For the guardian; each call makes a new socket. Returns the value for the variable. Throws std::system_error.
    [[nodiscard]] std::string open();

    [[nodiscard]] int fd() const { return socket_.get(); }
    // The next message; "" for one of a stranger, and nothing if none waits.
    [[nodiscard]] std::optional<std::string> next() const;

private:
    std::string path_;
    node::Descriptor socket_;
};

}  // namespace bellwether::run
