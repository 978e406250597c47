// kill.sock. A process connects, names the token with which its work acts, and lets the kernel kill that work when the
// connection closes (tools/run/tripwire.hpp). So the daemon can end work that gets no processor, or is another user's.
#pragma once

#include <sys/types.h>

#include <deque>
#include <utility>
#include <vector>

#include "node/os/descriptor.hpp"
#include "node/sessions/command_access.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::node {

// Such a connection. Its end is the order to kill. Descriptors that come after the name stay unread, and close with it.
class KillWire {
public:
    KillWire() = default;
    explicit KillWire(Descriptor connection) : connection_{std::move(connection)} {}
    ~KillWire();
    KillWire(KillWire&&) noexcept = default;
    KillWire& operator=(KillWire&&) noexcept = default;

    [[nodiscard]] int fd() const { return connection_.get(); }
    // The other end, which signals only as long as a process has it open.
    void keep_open(Descriptor other_end) { other_end_ = std::move(other_end); }

private:
    Descriptor connection_;
    Descriptor other_end_;
};

// Used from one thread.
class KillSocket {
public:
    struct Named {
        protocol::ElectionName election;
        protocol::Token token;
        uid_t uid{};
        KillWire wire;
    };

    explicit KillSocket(CommandAccess access);  // Throws std::system_error.

    void serve(Descriptor listener);  // In the place of the last one. Throws std::system_error.

    // When it is readable, call take(). It returns the connections that have named their token, and closes those that
    // say anything else, or whose user may not lead.
    [[nodiscard]] int fd() const { return epoll_.get(); }
    [[nodiscard]] std::vector<Named> take();

private:
    void accept_one();
    void read_name(int connection, std::vector<Named>& named);

    const CommandAccess access_;
    Descriptor epoll_;
    Descriptor listener_;
    std::deque<KillWire> unnamed_;
};

}  // namespace bellwether::node
