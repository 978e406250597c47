// control.sock: passes the requests of people and scripts to the loop, and the messages of sessions to their registry.
// Used by one thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <zmq.hpp>

#include "node/guard/connection_limiter.hpp"
#include "node/guard/refusals.hpp"
#include "node/local/command_dispatcher.hpp"
#include "node/local/control_socket.hpp"
#include "node/local_news.hpp"
#include "node/os/mailbox.hpp"
#include "node/sessions/command_access.hpp"
#include "node/sessions/session_registry.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/messages/local_messages.hpp"
#include "protocol/status/status.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

class ControlServer {
public:
    // `loop` and `sessions` must outlive this object.
    ControlServer(zmq::context_t& context, Refusals& refusals, CommandAccess access, const protocol::Setup& setup,
                  protocol::Incarnation incarnation, Mailbox<LocalNews>& loop, SessionRegistry& sessions);

    // Call this once, before bind(). The limiter must end before this object does.
    void guard_with(ConnectionLimiter& limiter) { socket_.guard_with(limiter); }
    // Throws zmq::error_t.
    void bind(const std::string& endpoint) { socket_.bind(endpoint); }

    // When it rings, call receive(), which serves some messages and returns whether more may wait.
    [[nodiscard]] SocketReadiness& readiness() { return socket_.readiness(); }
    [[nodiscard]] bool receive();
    [[nodiscard]] bool has_last_words_on_their_way() { return socket_.has_last_words_on_their_way(); }

    // After a reload: other nodes.
    void change(const std::vector<protocol::Member>& members) { dispatcher_.change(members); }

    void perform(const protocol::Answer& answer);
    void show(const protocol::Status& status, const std::vector<protocol::Counter>& counters);
    void tell(std::uint64_t caller, const protocol::session::FromNode& message);
    // Sends the extensions of bundles. Call it after the messages of one turn of the loop.
    void flush();
    void reply(std::uint64_t caller, const protocol::Frame& frame) { socket_.reply(caller, frame); }

private:
    void serve(const ControlSocket::Asked& asked);
    void serve(const ControlSocket::Spoken& spoken);
    void serve(const ControlSocket::Listed& listed);
    void serve(const ControlSocket::Closed& closed) { sessions_.lose({Interface::control, closed.caller}); }
    void serve(const ControlSocket::Dropped& dropped) { sessions_.dismiss({Interface::control, dropped.caller}); }
    void ask_for_status();

    const protocol::Incarnation incarnation_;
    Mailbox<LocalNews>& loop_;
    SessionRegistry& sessions_;
    ControlSocket socket_;
    CommandDispatcher dispatcher_;
    std::vector<Asking> want_status_;  // The next one.
    std::vector<Asking> get_status_;  // The one for which the loop was asked.
};

}  // namespace bellwether::node
