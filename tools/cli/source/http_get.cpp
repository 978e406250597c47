#include "tools/cli/source/http_get.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <string_view>
#include <utility>

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include "client/clock.hpp"
#include "node/config/socket_address.hpp"
#include "node/os/descriptor.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t largest_response_mib = 32;  // Several times the longest history.

std::string host_and_port(const node::Endpoint& url) {
    return (url.is_ipv6() ? "[" + url.host + "]" : url.host) + ":" + std::to_string(url.port);
}

// All its steps share one deadline, so a server gains no time by sending slowly.
class TimedConnection {
public:
    TimedConnection(const HttpPort& port, std::chrono::milliseconds timeout) : port_{port}, timeout_{timeout} {
        const node::SocketAddress to = node::socket_address({port.address, port.url.port}, SOCK_STREAM);
        if (to == nullptr) throw HttpError{port, "has an address that this host cannot use"};
        socket_ = node::Descriptor{::socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
        if (!socket_ || ::connect(socket_.get(), to->ai_addr, to->ai_addrlen) != 0) check_errno("cannot be reached");
    }

    void send(std::string_view text) const {
        while (!text.empty()) {
            wait_for(POLLOUT, "cannot be reached");
            const ssize_t size = ::send(socket_.get(), text.data(), text.size(), MSG_NOSIGNAL);
            size < 0 ? check_errno("cannot be reached") : text.remove_prefix(static_cast<std::size_t>(size));
        }
    }

    // A proxy may keep the connection open after its answer.
    void read_into(HttpReader& reader) const {
        std::array<char, 65'536> part{};
        for (std::size_t received = 0; received <= largest_response_mib << 20U;) {
            if (reader.state() != HttpReader::State::incomplete) return;
            wait_for(POLLIN, received == 0 ? "did not answer" : "did not finish its answer");
            const ssize_t size = ::recv(socket_.get(), part.data(), part.size(), 0);
            if (size == 0 && received == 0) throw HttpError{port_, "closed the connection without an answer"};
            if (size == 0) return reader.note_close();
            if (size < 0) {
                check_errno("broke the connection");
                continue;
            }
            reader.read({part.data(), static_cast<std::size_t>(size)});
            received += static_cast<std::size_t>(size);
        }
        throw HttpError{port_, "sends more than " + std::to_string(largest_response_mib) + " MiB, as no daemon does"};
    }

private:
    void wait_for(short event, const char* otherwise) const {
        pollfd watched{.fd = socket_.get(), .events = event, .revents = 0};
        for (;;) {
            const auto left = timeout_ - std::chrono::floor<std::chrono::milliseconds>(client::now() - began_at_);
            if (left.count() <= 0) throw HttpError{port_, otherwise + (" within " + protocol::text(timeout_))};
            if (::poll(&watched, 1, static_cast<int>(std::min<std::int64_t>(left.count(), INT_MAX))) > 0) return;
        }
    }

    void check_errno(const char* predicate) const {
        const int error = errno;
        if (error == EINPROGRESS || error == EAGAIN || error == EINTR) return;
        throw HttpError{port_, std::string{predicate} + ": " + std::strerror(error)};
    }

    const HttpPort& port_;
    const std::chrono::milliseconds timeout_;
    const protocol::Time began_at_ = client::now();
    node::Descriptor socket_;
};

}  // namespace

std::string HttpPort::str() const {
    return "http://" + host_and_port(url) + (address.empty() || address == url.host ? "" : " (" + address + ")");
}

std::vector<HttpPort> ports_of(const node::Endpoint& url) {
    addrinfo wanted{};
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (const int error = ::getaddrinfo(url.host.c_str(), nullptr, &wanted, &found); error != 0) {
        throw HttpError{{url}, std::string{"has no address: "} + ::gai_strerror(error)};
    }
    const node::SocketAddress list{found, ::freeaddrinfo};
    std::vector<HttpPort> ports;
    for (const addrinfo* each = list.get(); each != nullptr; each = each->ai_next) {
        std::array<char, NI_MAXHOST> text{};
        (void)::getnameinfo(each->ai_addr, each->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0, NI_NUMERICHOST);
        const std::string address = text.data();
        if (!std::ranges::contains(ports, address, &HttpPort::address)) ports.push_back({url, address});
    }
    return ports;
}

HttpResponse http_get(const HttpPort& port, const std::string& path, std::chrono::milliseconds timeout) {
    const TimedConnection connection{port, timeout};
    connection.send("GET " + path + " HTTP/1.1\r\nHost: " + host_and_port(port.url) + "\r\nConnection: close\r\n\r\n");
    HttpReader reader;
    connection.read_into(reader);
    switch (reader.state()) {
        case HttpReader::State::incomplete: throw HttpError{port, "closed the connection before the end of its answer"};
        case HttpReader::State::no_http:
            throw HttpError{port, "does not speak HTTP: name the port of a voter's [http] listen"};
        case HttpReader::State::malformed: throw HttpError{port, "sends an answer with a wrong length or encoding"};
        case HttpReader::State::complete: break;
    }
    return reader.take();
}

}  // namespace bellwether::cli
