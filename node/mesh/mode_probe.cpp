#include "node/mesh/mode_probe.hpp"

#include <cerrno>
#include <string_view>
#include <system_error>

#include <sys/socket.h>

#include "node/config/socket_address.hpp"

namespace bellwether::node {
namespace {

// The signature of ZMTP and its major version. The minor one and the mechanism would follow.
constexpr std::string_view start_of_greeting{"\xff\0\0\0\0\0\0\0\x01\x7f\x03", 11};
constexpr std::size_t mechanism_in_greeting = 12;

}  // namespace

ModeProbe::ModeProbe(const Attempt& attempt) : number_{attempt.number}, is_plain_{attempt.way.is_plain()} {
    const SocketAddress to = socket_address(attempt.address, SOCK_STREAM);
    if (to) socket_ = Descriptor{::socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    if (!socket_ || (::connect(socket_.get(), to->ai_addr, to->ai_addrlen) != 0 && errno != EINPROGRESS)) {
        throw std::system_error{errno, std::generic_category(), "connect"};
    }
}

// The listener speaks first, so there is no need to wait until the socket can be written to.
std::optional<Report> ModeProbe::take_report() {
    const ssize_t got = ::read(socket_.get(), &greeting_.at(size_), greeting_.size() - size_);
    if (got < 0 && errno == EAGAIN) return std::nullopt;
    if (got <= 0) return got < 0 && errno == ECONNREFUSED ? Report::not_connected : Report::closed;
    if (size_ == 0) (void)::send(socket_.get(), start_of_greeting.data(), start_of_greeting.size(), MSG_NOSIGNAL);
    size_ += static_cast<std::size_t>(got);
    if (size_ < greeting_.size()) return std::nullopt;
    return judge();
}

Report ModeProbe::judge() const {
    const std::string_view rest = std::string_view{greeting_.data(), greeting_.size()}.substr(mechanism_in_greeting);
    const std::string_view mechanism = rest.substr(0, rest.find('\0'));
    if (mechanism != "NULL" && mechanism != "CURVE") return Report::closed;
    return (mechanism == "NULL") == is_plain_ ? Report::same_mode : Report::other_mode;
}

}  // namespace bellwether::node
