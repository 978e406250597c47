// The socket that a command finds in NOTIFY_SOCKET. It is a file, because some libraries, such as that of Sidekiq,
// reach no abstract socket. It lies where no job tidies up, if there is such a place, and comes back if it is removed
// all the same. An abstract twin, which nothing can remove, serves `bellwether alive` meanwhile.
#pragma once

#include <optional>
#include <string>
#include <string_view>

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

    // The address of the twin; "" if `path` is not the file of such a socket.
    [[nodiscard]] static std::string twin_of(std::string_view path);

    // The rest is for the guardian.

    // Returns the value for the variable: the twin, if no file can be made. Throws std::system_error.
    [[nodiscard]] std::string open();
    // For the next run of the command: what an earlier one has said does not count.
    void begin_anew();
    // Makes the file again if it was removed, and returns whether it did.
    bool mend();

    [[nodiscard]] int fd() const { return all_.get(); }  // Readable when a message waits.
    // The next message; "" for one of a stranger, and nothing if none waits.
    [[nodiscard]] std::optional<std::string> next() const;

private:
    [[nodiscard]] node::Descriptor bound_to(const std::string& name) const;

    std::string path_;
    node::Descriptor all_;  // An epoll of the three below.
    node::Descriptor file_;
    node::Descriptor twin_;
    node::Descriptor first_file_;  // It was removed, but a library that connects only once still writes to it.
};

}  // namespace bellwether::run
