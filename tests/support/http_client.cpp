#include "tests/support/http_client.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <iterator>
#include <system_error>

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "tests/support/patience.hpp"

namespace bellwether::tests {
namespace {

node::Descriptor connected(int family, const sockaddr* address, socklen_t size) {
    node::Descriptor socket{::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    if (!socket || ::connect(socket.get(), address, size) != 0) {
        throw std::system_error{errno, std::generic_category(), "connect"};
    }
    return socket;
}

node::Descriptor connected_to(const std::filesystem::path& path) {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    std::ranges::copy(path.native(), std::begin(address.sun_path));
    return connected(AF_UNIX, reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

node::Descriptor connected_to(std::uint16_t port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return connected(AF_INET, reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

}  // namespace

HttpClient::HttpClient(const std::filesystem::path& path) : connection_{connected_to(path)} {}
HttpClient::HttpClient(std::uint16_t port) : connection_{connected_to(port)} {}

void HttpClient::say(std::string_view bytes) const {
    while (!bytes.empty()) {
        const ssize_t sent = ::send(connection_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (sent <= 0) return;
        bytes.remove_prefix(static_cast<std::size_t>(sent));
    }
}

void HttpClient::ask(std::string_view method, std::string_view target, std::string_view body) const {
    say(std::string{method} + " " + std::string{target} + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " +
        std::to_string(body.size()) + "\r\n\r\n" + std::string{body});
}

bool HttpClient::read_more() {
    pollfd item{.fd = connection_.get(), .events = POLLIN, .revents = 0};
    std::array<char, 4096> part{};
    if (::poll(&item, 1, patience_ms) != 1) return false;
    const ssize_t size = ::recv(connection_.get(), part.data(), part.size(), 0);
    if (size <= 0) return false;
    heard_.append(part.data(), static_cast<std::size_t>(size));
    return true;
}

std::string HttpClient::hear(std::string_view words) {
    for (std::size_t from = 0; heard_.find(words, from) == std::string::npos;) {
        from = heard_.size() - std::min(heard_.size(), words.size());  // A long answer is searched only once.
        if (!read_more()) break;
    }
    return heard_;
}

std::string HttpClient::get(std::string_view target) {
    constexpr std::string_view length_header = "Content-Length: ";
    heard_.clear();
    ask("GET", target);
    hear("\r\n\r\n");
    const std::size_t end = heard_.find("\r\n\r\n");
    const std::size_t length = heard_.find(length_header);
    if (end == std::string::npos || length == std::string::npos) return heard_;
    const std::size_t whole = end + 4 + std::strtoul(heard_.c_str() + length + length_header.size(), nullptr, 10);
    while (heard_.size() < whole && read_more()) {
    }
    return heard_;
}

bool HttpClient::is_hung_up_on() {
    while (read_more()) {
    }
    pollfd item{.fd = connection_.get(), .events = POLLIN, .revents = 0};
    return ::poll(&item, 1, 0) == 1;
}

unsigned status_in(std::string_view answer) {
    constexpr std::string_view begin = "HTTP/1.1 ";
    return answer.starts_with(begin) ? static_cast<unsigned>(std::atoi(answer.data() + begin.size())) : 0U;
}

}  // namespace bellwether::tests
