#include "node/guard/zap_handler.hpp"

#include <array>
#include <cerrno>
#include <chrono>
#include <stdexcept>
#include <string_view>
#include <system_error>

#include "node/os/thread.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

// The parts of a request and a reply in ZAP, RFC 27 of ZeroMQ.
constexpr const char* zap_endpoint = "inproc://zeromq.zap.01";
enum RequestPart : std::size_t {
    zap_version,
    zap_id,
    zap_domain,
    zap_address,
    zap_identity,
    zap_mechanism,
    zap_credentials,
    request_parts
};
constexpr std::string_view zap_admitted = "200";
constexpr std::string_view zap_refused = "400";
constexpr std::size_t key_bytes = 32;
constexpr std::size_t max_parts = 16;  // More than ZeroMQ sends.

std::vector<zmq::message_t> receive(zmq::socket_t& socket) {
    std::vector<zmq::message_t> parts;
    zmq::message_t part;
    do {
        if (!socket.recv(part, zmq::recv_flags::dontwait)) break;
        if (parts.size() < max_parts) parts.push_back(std::move(part));
    } while (socket.get(zmq::sockopt::rcvmore) != 0);
    return parts;
}

void send(zmq::socket_t& socket, const std::vector<std::string>& parts) {
    for (std::size_t i = 0; i < parts.size(); ++i) {
        const bool is_last = i + 1 == parts.size();
        (void)socket.send(zmq::buffer(parts[i]), is_last ? zmq::send_flags::none : zmq::send_flags::sndmore);
    }
}

std::string key_in(const zmq::message_t& bytes) {
    std::array<char, key_characters + 1> text{};
    if (bytes.size() != key_bytes) return {};
    zmq_z85_encode(text.data(), bytes.data<std::uint8_t>(), key_bytes);
    return text.data();
}

std::string bytes_of(const std::string& key) {
    std::array<std::uint8_t, key_bytes> bytes{};
    zmq_z85_decode(bytes.data(), key.c_str());
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

bool is_readable(zmq::socket_t& socket, std::chrono::milliseconds patience) {
    zmq::pollitem_t item{socket.handle(), 0, ZMQ_POLLIN, 0};
    return zmq::poll(&item, 1, patience) > 0;
}

}  // namespace

ZapHandler::ZapHandler(zmq::context_t& context, const KeyRing& keys, Refusals& refusals, std::string_view domain)
    : keys_{keys}, refusals_{refusals}, domain_{domain}, socket_{context, zmq::socket_type::rep} {
    socket_.set(zmq::sockopt::linger, 0);
    socket_.set(zmq::sockopt::rcvhwm, 0);  // With a limit, handshakes could be lost.
    socket_.bind(zap_endpoint);
    thread_ = start_thread("key check", [this] { run(); });
    try {
        test_itself(context);
    } catch (...) {
        stop_.signal();
        thread_.join();
        throw;
    }
}

ZapHandler::~ZapHandler() {
    stop_.signal();
    thread_.join();
}

void ZapHandler::run() {
    std::array<zmq::pollitem_t, 2> items{{{socket_.handle(), 0, ZMQ_POLLIN, 0}, {nullptr, stop_.fd(), ZMQ_POLLIN, 0}}};
    while (items[1].revents == 0) {
        if (zmq_poll(items.data(), static_cast<int>(items.size()), -1) < 0 && zmq_errno() != EINTR)
            throw zmq::error_t{};
        if ((items[0].revents & ZMQ_POLLIN) != 0) answer(receive(socket_));
    }
}

void ZapHandler::answer(const std::vector<zmq::message_t>& request) {
    const bool is_whole = request.size() == request_parts && request[zap_mechanism].to_string_view() == "CURVE";
    const std::string key = is_whole ? key_in(request[zap_credentials]) : "";
    const protocol::NodeId holder = keys_.holder_of(key);
    const std::string request_id = request.size() > zap_id ? request[zap_id].to_string() : "";
    if (holder != protocol::nobody && request[zap_domain].to_string_view() == domain_) {
        send(socket_,
             {"1.0", request_id, std::string{zap_admitted}, "OK", std::to_string(holder.value), key_property(key)});
        return;
    }
    send(socket_, {"1.0", request_id, std::string{zap_refused}, "unknown key", "", ""});
    if (is_whole && !request[zap_address].empty()) {
        const char* list = domain_ == workers_domain ? "[workers]" : "the configuration";
        refusals_.report("keys_refused", request[zap_address].to_string_view(),
                         "shows the key \"" + key + "\", which is no public_key in " + list + ": refused");
    }
}

// Checks that a key of no node is refused. The same code admits the keys of nodes.
void ZapHandler::test_itself(zmq::context_t& context) const {
    zmq::socket_t asker{context, zmq::socket_type::req};
    asker.set(zmq::sockopt::linger, 0);
    asker.connect(zap_endpoint);
    const std::string nobodys_key(key_characters, '0');
    send(asker, {"1.0", "self-test", domain_, "", "", "CURVE", bytes_of(nobodys_key)});
    const bool answers = is_readable(asker, 5s);
    const auto reply = answers ? receive(asker) : std::vector<zmq::message_t>{};
    if (reply.size() != 6 || reply[2].to_string_view() != zap_refused) {
        throw std::runtime_error{
            "the key check did not refuse a test key, so encrypted ports stay closed: start the daemon again"};
    }
}

}  // namespace bellwether::node
