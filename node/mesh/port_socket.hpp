// The ROUTER on which a voter listens for workers, with its guards. It has its own ZeroMQ context, and so its own I/O
// thread and ZAP handler: the handshakes of a crowd of workers delay no message between voters.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <zmq.hpp>

#include "node/config/secret.hpp"
#include "node/guard/connection_limiter.hpp"
#include "node/guard/curve_keyring.hpp"
#include "node/guard/part_reader.hpp"
#include "node/guard/refusals.hpp"
#include "node/guard/zap_handler.hpp"
#include "node/mesh/socket_options.hpp"
#include "node/mesh/tcp_port.hpp"

namespace bellwether::node {

// The bytes that wait to be sent on one connection. The I/O thread counts them down.
using Unsent = std::shared_ptr<std::atomic<std::size_t>>;

class PortSocket {
public:
    // Besides the buffers of the kernel. Frames for a connection with more are dropped.
    static constexpr std::size_t max_unsent_bytes = std::size_t{512} << 10U;

    // Admits no key and listens nowhere yet. Throws std::runtime_error.
    PortSocket(const KeyPair& own, const LinkWaits& waits, Refusals& refusals);

    // In place of the endpoint of the last call, whose connections are closed. Throws std::runtime_error with a
    // sentence that names the endpoint; then nothing has changed.
    void listen(const Endpoint& endpoint);
    // Closes the port and all connections.
    void close();
    [[nodiscard]] bool is_open() const { return port_.endpoint().port != 0; }

    // If it is another key than before, all workers connect again.
    void show_key(const KeyPair& own);
    // Closes the connections of all other keys.
    void admit(const std::vector<std::string>& public_keys);

    [[nodiscard]] PartReader& reader() { return reader_; }
    [[nodiscard]] ConnectionLimiter& limiter() { return limiter_; }

    // Never blocks. Returns false if the connection has ended or reads too slowly.
    [[nodiscard]] bool send(std::uint32_t routing_id, std::span<const std::byte> frame, const Unsent& unsent);

private:
    std::chrono::milliseconds retransmit_;
    std::string own_key_;  // The public one.
    KeyRing keys_;
    zmq::context_t context_;
    ZapHandler zap_handler_;  // Must start before the socket and end after it.
    zmq::socket_t socket_;
    PartReader reader_;
    TcpPort port_;
    ConnectionLimiter limiter_;  // Must end before the socket.
};

}  // namespace bellwether::node
