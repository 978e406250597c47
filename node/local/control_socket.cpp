#include "node/local/control_socket.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <poll.h>

#include "node/guard/routing_id.hpp"
#include "node/guard/send_parts.hpp"
#include "protocol/local/session_codec.hpp"

namespace bellwether::node {
namespace {

// Each request is a step of the state machine, which delays messages of other nodes.
constexpr int requests_per_turn = 16;
constexpr std::size_t frame_overhead = 9 + 2;  // Includes the empty part with which a REQ begins.
// The unread bytes of a connection, in the kernel and in a partial message. As empty message parts they take 32 times
// as much memory.
constexpr std::int64_t unaccounted_request_bytes = std::int64_t{1} << 20U;
constexpr std::string_view who = "control.sock";
constexpr const char* wrong_form =
    "a client must send one frame, from a DEALER or REQ without a routing id of its own (ZMQ_ROUTING_ID, also called "
    "identity): some libraries set one unless told otherwise";

// The number of a caller is its routing id and this bit for a REQ, whose messages begin with an empty part.
constexpr std::uint64_t asked_as_req = std::uint64_t{1} << 32U;

Sent send_to_client(zmq::socket_t& socket, zmq::const_buffer id, bool is_req, const protocol::Frame& frame) {
    return is_req ? send_copies(socket, {id, {}, zmq::buffer(frame)}) : send_copies(socket, {id, zmq::buffer(frame)});
}

}  // namespace

ControlSocket::ControlSocket(zmq::context_t& context, Refusals& refusals, CommandAccess access)
    : socket_{context, zmq::socket_type::router}, reader_{socket_}, refusals_{refusals}, access_{std::move(access)} {
    socket_.set(zmq::sockopt::linger, 100);  // The answer to the last request can still be sent when the daemon ends.
    socket_.set(zmq::sockopt::sndhwm, 64);
    socket_.set(zmq::sockopt::rcvhwm, 0);  // No limit, for the reason given in socket_options.cpp at `unlimited`.
    socket_.set(zmq::sockopt::maxmsgsize, std::int64_t{64} << 10U);
    socket_.set(zmq::sockopt::backlog, 1024);
    socket_.set(zmq::sockopt::router_mandatory, true);
}

void ControlSocket::guard_with(ConnectionLimiter& limiter) {
    limiter_ = &limiter;
    limiter.guard(socket_, {{unaccounted_request_bytes}, max_local_connections}, "control.sock");
}

bool ControlSocket::receive() {
    std::size_t count = 0;
    for (int i = 0; i < requests_per_turn; ++i) {
        const Read read = reader_.read(parts_, count);
        if (read == Read::nothing) {
            for (const std::uint64_t caller : std::exchange(closed_, {})) heard_.emplace_back(Closed{caller});
            for (const std::uint64_t caller : std::exchange(dropped_, {})) heard_.emplace_back(Dropped{caller});
            return false;
        }
        if (read == Read::message) take(count);
        if (read == Read::too_many) {
            refusals_.report("local_parts_refused", who, "a request of many parts is refused: connection shut");
            limiter_->shut(parts_.back());
        }
        // A bundle gives the loop as much work as hundreds of requests.
        if (!heard_.empty() && std::holds_alternative<Listed>(heard_.back())) break;
    }
    return true;
}

void ControlSocket::take(std::size_t count) {
    const zmq::message_t& payload = parts_[count - 1];
    limiter_->credit(payload, payload.size() + frame_overhead);
    const auto id = pack_routing_id(parts_.front());
    if (!id || count < 2 || (count == 3 && !parts_[1].empty())) {
        refusals_.report("local_parts_refused", who, wrong_form);
        if (!id && count >= 2) explain_form(count);
        return;
    }
    const std::uint64_t caller = *id | (count == 3 ? asked_as_req : 0);
    const std::span frame{payload.data<std::byte>(), payload.size()};
    if (auto words = protocol::session::decode_from_process(frame)) {
        take_words(caller, payload, *words ? Words{**std::move(words)} : Words{words->error()});
    } else if (auto bundle = protocol::session::decode_bundle(frame)) {
        take_bundle(caller, payload, *std::move(bundle));
    } else {
        take_request(caller, payload);
    }
}

// Answers a client that has set a routing id of its own, which cannot be expressed as one of our numbers.
void ControlSocket::explain_form(std::size_t count) {
    const zmq::message_t& payload = parts_[count - 1];
    const auto decoded = protocol::decode_request({payload.data<std::byte>(), payload.size()});
    const std::uint64_t asked =
        std::visit([](const auto& each) { return static_cast<std::uint64_t>(each.id); }, decoded);
    const protocol::Frame frame =
        protocol::encode_reply({.id = asked, .done = false, .reason = "bad_request", .text = wrong_form});
    reader_.touch();
    (void)send_to_client(socket_, {parts_.front().data(), parts_.front().size()}, count == 3, frame);
}

// Only the first message of a session needs permission, because the others have no effect without a session.
void ControlSocket::take_words(std::uint64_t caller, const zmq::message_t& payload, Words words) {
    const auto* said = std::get_if<protocol::session::FromProcess>(&words);
    if (said != nullptr && std::holds_alternative<protocol::session::Campaign>(*said)) {
        if (auto objection = objection_to(payload)) words = *std::move(objection);
        session_connections_[zmq_msg_get(payload.handle(), ZMQ_SRCFD)] = sender_of(payload).pid;
    }
    heard_.emplace_back(Spoken{caller, sender_of(payload), std::move(words)});
}

void ControlSocket::take_bundle(std::uint64_t caller, const zmq::message_t& payload,
                                std::expected<protocol::session::Bundle, protocol::BadRequest> said) {
    if (!said) return take_words(caller, payload, said.error());
    if (auto objection = objection_to(payload)) return take_words(caller, payload, *std::move(objection));
    heard_.emplace_back(Listed{caller, sender_of(payload), *std::move(said)});
}

// ZeroMQ closes a connection when it has passed on all that came before its end.
bool ControlSocket::has_last_words_on_their_way() {
    reader_.touch();  // What has arrived since the thread woke up is read, too.
    std::vector<pollfd> items;
    items.reserve(session_connections_.size());
    for (const auto& [fd, pid] : session_connections_) items.push_back({.fd = fd, .events = POLLRDHUP, .revents = 0});
    if (::poll(items.data(), items.size(), 0) <= 0) return false;
    return std::ranges::any_of(items, [this](const pollfd& item) {
        if (item.revents == 0) return false;
        const bool is_same = process_at(item.fd).pid == session_connections_[item.fd] && (item.revents & POLLNVAL) == 0;
        if (!is_same) session_connections_.erase(item.fd);
        return is_same;
    });
}

void ControlSocket::take_request(std::uint64_t caller, const zmq::message_t& payload) {
    auto decoded = protocol::decode_request({payload.data<std::byte>(), payload.size()});
    if (const auto* bad = std::get_if<protocol::BadRequest>(&decoded)) {
        refusals_.report("requests_refused", who, bad->text);
        return refuse(caller, bad->id, "bad_request", bad->text);
    }
    auto& request = std::get<protocol::ControlRequest>(decoded);
    constexpr std::array<std::string_view, 4> questions{"status", "history", "workers", "runs"};
    if (!std::ranges::contains(questions, request.type)) {
        if (const auto objection = objection_to(payload)) {
            return refuse(caller, request.id, "forbidden", objection->text);
        }
    }
    heard_.emplace_back(Asked{caller, std::move(request), sender_of(payload).pid});
}

std::optional<Forbidden> ControlSocket::objection_to(const zmq::message_t& payload) {
    const PeerProcess sender = sender_of(payload);
    if (access_.allows(sender, [&] { return groups_of_sender(payload); })) return std::nullopt;
    Forbidden objection = access_.objection_to(sender);
    refusals_.report("commands_forbidden", who, objection.text);
    return objection;
}

void ControlSocket::refuse(std::uint64_t caller, std::uint64_t id, std::string_view reason, const std::string& text) {
    reply(caller, protocol::encode_reply({.id = id, .done = false, .reason = std::string{reason}, .text = text}));
}

void ControlSocket::deliver(const Sink& sink) {
    for (Heard& each : heard_) sink(std::move(each));
    heard_.clear();
}

void ControlSocket::reply(std::uint64_t caller, const protocol::Frame& frame) {
    if (!send(caller, frame)) refusals_.count("replies_dropped");
}

void ControlSocket::send_needed(std::uint64_t caller, const protocol::Frame& frame) {
    if (send(caller, frame)) return;
    refusals_.count("replies_dropped");
    dropped_.insert(caller);
}

bool ControlSocket::send(std::uint64_t caller, const protocol::Frame& frame) {
    const RoutingId id = unpack_routing_id(static_cast<std::uint32_t>(caller));
    reader_.touch();
    const Sent sent = send_to_client(socket_, zmq::buffer(id), (caller & asked_as_req) != 0, frame);
    // A ROUTER has no other way to tell of the end of a connection.
    if (sent == Sent::no_connection && closed_.size() < max_local_connections) closed_.insert(caller);
    return sent == Sent::whole;
}

}  // namespace bellwether::node
