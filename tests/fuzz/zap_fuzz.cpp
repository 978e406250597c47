// The check of keys: whatever libzmq asks about a client, the handler answers, and admits only the key of another node.
// The input is the parts of a request, each after its length.
#include <algorithm>
#include <array>
#include <iterator>
#include <string>
#include <vector>

#include <spdlog/spdlog.h>
#include <zmq_addon.hpp>

#include "node/guard/zap_handler.hpp"
#include "tests/fuzz/target.hpp"

namespace {

using namespace bellwether;
using fuzz::require;

// The key of node 1 is 32 times '1', and so on.
std::string key_of(char digit) { return std::string(32, digit); }  // NOLINT(modernize-return-braced-init-list)

node::Config two_nodes() {
    node::Config config;
    for (const char digit : {'1', '2'}) {
        std::array<char, 41> text{};
        zmq_z85_encode(text.data(), reinterpret_cast<const std::uint8_t*>(key_of(digit).data()), 32);
        node::NodeConfig& added = config.nodes.emplace_back();
        added.id = {static_cast<std::uint16_t>(digit - '0')};
        added.public_keys = {text.data()};
    }
    return config;
}

class FirstNode {
public:
    FirstNode() {
        spdlog::set_level(spdlog::level::off);
        asker_.set(zmq::sockopt::linger, 0);
        asker_.connect("inproc://zeromq.zap.01");
    }

    std::vector<zmq::message_t> ask(const std::vector<std::string>& request) {
        std::vector<zmq::message_t> parts(request.begin(), request.end());
        (void)zmq::send_multipart(asker_, parts);
        zmq::pollitem_t item{asker_.handle(), 0, ZMQ_POLLIN, 0};
        while (zmq_poll(&item, 1, -1) < 0) require(zmq_errno() == EINTR, "no answer");  // libFuzzer has a timer.
        parts.clear();
        (void)zmq::recv_multipart(asker_, std::back_inserter(parts));
        return parts;
    }

private:
    zmq::context_t context_;
    node::Config config_ = two_nodes();
    node::KeyRing keys_{config_, config_.nodes.front()};
    node::Refusals refusals_;
    node::ZapHandler handler_{context_, keys_, refusals_};
    zmq::socket_t asker_{context_, zmq::socket_type::req};
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static FirstNode first;
    std::vector<std::string> request;
    for (std::size_t at = 0; at < size; at += 1 + request.back().size()) {
        request.emplace_back(data + at + 1, data + std::min<std::size_t>(size, at + 1 + data[at]));
    }
    if (request.empty()) return 0;
    const auto reply = first.ask(request);
    require(reply.size() == 6, "an answer that libzmq cannot read");
    require(request.size() < 2 || reply[1].to_string_view() == request[1], "the answer to another request");
    const bool is_peer =
        request.size() == 7 && request[2] == node::mesh_domain && request[5] == "CURVE" && request[6] == key_of('2');
    require(reply[2].to_string_view() == (is_peer ? "200" : "400"), "a stranger is admitted, or a node is not");
    require(reply[4].to_string_view() == (is_peer ? "2" : ""), "a client is taken for another node");
    return 0;
}
