// control.sock: receives requests of people and scripts and the messages of sessions, and sends the answers. The socket
// is a ROUTER and works with DEALER and REQ clients.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <zmq.hpp>

#include "node/guard/connection_limiter.hpp"
#include "node/guard/part_reader.hpp"
#include "node/guard/refusals.hpp"
#include "node/sessions/command_access.hpp"
#include "node/sessions/process_status.hpp"
#include "node/sessions/session_registry.hpp"
#include "protocol/local/bundle.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/messages/local_messages.hpp"
#include "protocol/messages/session_messages.hpp"

namespace bellwether::node {

class ControlSocket {
public:
    ControlSocket(zmq::context_t& context, Refusals& refusals, CommandAccess access);

    // Call this once, before bind(). The limiter must end before this object does.
    void guard_with(ConnectionLimiter& limiter);

    // `endpoint` is in ZeroMQ's notation. Throws zmq::error_t.
    void bind(const std::string& endpoint) { socket_.bind(endpoint); }

    [[nodiscard]] SocketReadiness& readiness() { return reader_.readiness(); }

    // Reads messages. Refuses at once, with a sentence, what is not a valid request, and commands and new sessions of
    // processes that may only read. Returns whether it stopped at the limit of a turn.
    [[nodiscard]] bool receive();

    struct Asked {
        std::uint64_t caller{};
        protocol::ControlRequest request;
        std::uint32_t pid{};
    };
    // A message of a session, or what is wrong with it, or that the process may not have a session.
    using Words = SessionRegistry::Said;
    struct Spoken {
        std::uint64_t caller{};
        PeerProcess process;
        Words words;
    };
    struct Listed {
        std::uint64_t caller{};
        PeerProcess process;
        protocol::session::Bundle bundle;
    };
    // A reply has found the connection closed. This comes after its last message.
    struct Closed {
        std::uint64_t caller{};
    };
    // send_needed() has failed. This comes after the messages that have arrived, and after Closed.
    struct Dropped {
        std::uint64_t caller{};
    };
    using Heard = std::variant<Asked, Spoken, Listed, Closed, Dropped>;
    using Sink = std::function<void(Heard&&)>;
    // The connection of a session has ended, and ZeroMQ has not read all of it yet.
    [[nodiscard]] bool has_last_words_on_their_way();
    void deliver(const Sink& sink);

    // Uses the form in which the client has asked.
    void reply(std::uint64_t caller, const protocol::Frame& frame);
    // The same for a frame without which a session cannot go on. A failure is delivered as Dropped.
    void send_needed(std::uint64_t caller, const protocol::Frame& frame);
    // The same, but the caller handles a failure: the connection is closed, its queue is full, or memory has run out.
    [[nodiscard]] bool send(std::uint64_t caller, const protocol::Frame& frame);

private:
    void take(std::size_t count);
    void explain_form(std::size_t count);
    void take_words(std::uint64_t caller, const zmq::message_t& payload, Words words);
    void take_bundle(std::uint64_t caller, const zmq::message_t& payload,
                     std::expected<protocol::session::Bundle, protocol::BadRequest> said);
    void take_request(std::uint64_t caller, const zmq::message_t& payload);
    // The reason why the sender may not give commands; nothing if it may.
    [[nodiscard]] std::optional<Forbidden> objection_to(const zmq::message_t& payload);
    void refuse(std::uint64_t caller, std::uint64_t id, std::string_view reason, const std::string& text);

    zmq::socket_t socket_;
    PartReader reader_;
    ConnectionLimiter* limiter_ = nullptr;
    Refusals& refusals_;
    CommandAccess access_;
    std::array<zmq::message_t, 3> parts_;
    std::vector<Heard> heard_;
    std::set<std::uint64_t> closed_;  // Their last messages may still wait in the socket.
    std::set<std::uint64_t> dropped_;
    std::map<int, std::uint32_t> session_connections_;  // The pid at each descriptor. Some may be closed by now.
};

}  // namespace bellwether::node
