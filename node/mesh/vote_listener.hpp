// The socket on which a voter receives vote requests, hand-overs and requests: a ROUTER, which sends each answer back
// by the routing id of the request.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <utility>

#include <zmq.hpp>

#include "node/config/config.hpp"
#include "node/guard/connection_limiter.hpp"
#include "node/guard/curve.hpp"
#include "node/guard/inbox.hpp"
#include "node/guard/part_reader.hpp"
#include "node/guard/refusals.hpp"
#include "node/mesh/socket_options.hpp"
#include "node/mesh/tcp_port.hpp"

namespace bellwether::node {

class VoteListener {
public:
    VoteListener(zmq::context_t& context, const Config& config, const NodeConfig& self, const LinkWaits& waits,
                 Decoder decoder, Refusals& refusals);

    // Other nodes are refused, as strangers.
    void set_peers(const Config& config, const NodeConfig& self);

    // Call this once, before the other functions. The limiter must end before this object does. `own` is null without
    // encryption.
    void listen(const Endpoint& endpoint, ConnectionLimiter& limiter, const KeyPair* own);

    // At a second endpoint, in place of the one of the last call. Throws std::runtime_error as TcpPort does.
    void listen_also(const Endpoint& endpoint);

    // Listens with a new key of this node; the peers connect again.
    void change_key(const KeyPair& own);

    [[nodiscard]] SocketReadiness& readiness() { return reader_.readiness(); }

    // Sees each valid question first. If it returns true, the question is answered and does not get into the inbox.
    using Filter = std::function<bool(const protocol::Message&, protocol::Route, const std::string& address)>;
    void set_filter(Filter filter) { filter_ = std::move(filter); }

    // Reads requests into the inbox. Returns whether it stopped at the limit of a turn.
    [[nodiscard]] bool receive(Inbox& inbox);

    // Returns false if the connection has ended or its queue is full.
    [[nodiscard]] bool send(protocol::Route route, std::span<const std::byte> frame);

private:
    void take(std::size_t count, Inbox& inbox);
    [[nodiscard]] bool may_speak(const zmq::message_t& payload, const std::string& address);
    [[nodiscard]] bool is_from_a_peer(const protocol::Message& message, const zmq::message_t& payload,
                                      const std::string& address);

    zmq::socket_t socket_;
    PartReader reader_;
    Decoder decoder_;
    bool encrypted_ = false;
    TcpPorts ports_;
    ConnectionLimiter* limiter_ = nullptr;
    Refusals& refusals_;
    Filter filter_ = [](const auto&...) { return false; };
    std::map<protocol::NodeId, std::string> peers_;  // The names of all other nodes in the log.
    std::array<zmq::message_t, 3> parts_;
};

}  // namespace bellwether::node
