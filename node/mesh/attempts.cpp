#include "node/mesh/attempts.hpp"

#include <cerrno>
#include <chrono>
#include <cstring>

#include <sys/socket.h>

#include "node/config/socket_address.hpp"
#include "node/os/descriptor.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

// While a host is off, some attempts fail at once as well: the kernel has just found that no host answers there.
constexpr protocol::Duration silence_counts_for = 5s;

// A datagram socket only looks for the route, and sends nothing.
std::string why_no_route(const std::string& address) {
    const SocketAddress to = socket_address({address, 9}, SOCK_DGRAM);
    if (!to) return "";
    const Descriptor socket{::socket(to->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
    if (!socket || ::connect(socket.get(), to->ai_addr, to->ai_addrlen) == 0) return "";
    return std::strerror(errno);
}

}  // namespace

void Attempts::fail(protocol::Time now) {
    has_failed_ = true;
    if (is_overdue(now)) unanswered_ = now;
}

// A little less than the patience, as the two times are read a moment after what they are the times of.
bool Attempts::is_overdue(protocol::Time now) const {
    return patience_ > protocol::Duration{} && now - began_ >= patience_ * 3 / 4;
}

bool Attempts::are_unanswered(protocol::Time now, const std::string& address) const {
    return has_failed_ && now < unanswered_ + silence_counts_for && why_no_route(address).empty();
}

std::string Attempts::why(protocol::Time now, const std::string& address) const {
    if (!has_failed_) return "";
    if (std::string error = why_no_route(address); !error.empty()) return error;
    if (now < unanswered_ + silence_counts_for) return "no answer";
    return "connection refused";
}

}  // namespace bellwether::node
