#include "node/mesh/vote_listener.hpp"

#include "node/guard/connection_ends.hpp"
#include "node/guard/routing_id.hpp"
#include "node/guard/send_parts.hpp"
#include "node/mesh/peer_link.hpp"

namespace bellwether::node {
namespace {

// When a host dies, all its elections ask at once. Each turn also costs a write and a heartbeat, whatever it has read.
constexpr int votes_per_turn = protocol::max_elections;
// The unread bytes of a connection, in the kernel and in a partial message. As empty message parts they take 32 times
// as much memory.
constexpr std::int64_t unaccounted_vote_bytes = std::int64_t{1} << 20U;

bool is_question(const protocol::Message& message) {
    return std::holds_alternative<protocol::VoteRequest>(message) ||
           std::holds_alternative<protocol::Transfer>(message) || std::holds_alternative<protocol::Request>(message) ||
           std::holds_alternative<protocol::HistoryRequest>(message) ||
           std::holds_alternative<protocol::JobsRequest>(message);
}

}  // namespace

VoteListener::VoteListener(zmq::context_t& context, const Config& config, const NodeConfig& self,
                           const LinkWaits& waits, Decoder decoder, Refusals& refusals)
    : socket_{context, zmq::socket_type::router},
      reader_{socket_},
      decoder_{decoder},
      ports_{socket_, "votes", waits.retransmit},
      refusals_{refusals} {
    set_peers(config, self);
    set_router_options(socket_, waits);
}

void VoteListener::set_peers(const Config& config, const NodeConfig& self) {
    peers_.clear();
    for (const NodeConfig* node : config.all_nodes()) {
        if (node->id != self.id) peers_.emplace(node->id, describe(*node));
    }
}

void VoteListener::listen(const Endpoint& endpoint, ConnectionLimiter& limiter, const KeyPair* own) {
    ports_.open(endpoint);
    limiter_ = &limiter;
    encrypted_ = own != nullptr;
    if (encrypted_) listen_encrypted(socket_, *own);
    limiter.guard(socket_, {{unaccounted_vote_bytes}, max_mesh_connections}, "votes");
    ports_.serve();
}

void VoteListener::listen_also(const Endpoint& endpoint) {
    ports_.listen_also(endpoint);
    reader_.touch();
}

void VoteListener::change_key(const KeyPair& own) {
    listen_encrypted(socket_, own);
    ports_.serve_anew();
    reader_.touch();
}

bool VoteListener::receive(Inbox& inbox) {
    std::size_t count = 0;
    for (int i = 0; i < votes_per_turn; ++i) {
        switch (reader_.read(parts_, count)) {
            case Read::nothing: return false;
            case Read::message: take(count, inbox); break;
            case Read::too_many:
                refusals_.report("parts_refused", address_of_sender(parts_.back()),
                                 "sent a message of many parts: connection shut");
                limiter_->shut(parts_.back());
                break;
            case Read::skipped: break;
        }
    }
    return true;
}

void VoteListener::take(std::size_t count, Inbox& inbox) {
    const zmq::message_t& payload = parts_[count - 1];
    limiter_->credit(payload, payload.size() + zmtp_overhead + (encrypted_ ? encryption_overhead : 0));
    if (payload.empty()) return;  // Some clients send an empty message when they connect.
    const std::string address = address_of_sender(payload);
    if (encrypted_ && !may_speak(payload, address)) return;
    const auto route = pack_routing_id(parts_.front());
    if (!route || count < 2 || (count == 3 && !parts_[1].empty())) {
        refusals_.report("parts_refused", address, "sent a request in a form that no peer uses");
        return;
    }
    protocol::Message& message = inbox.draft();
    if (!decoder_.decode(payload, message, address) || !is_from_a_peer(message, payload, address)) return;
    if (filter_(message, protocol::Route{*route}, address)) return;
    if (is_question(message)) {
        inbox.keep(sender_of(message), protocol::Route{*route});
    } else {
        refusals_.report("messages_misplaced", peers_.at(sender_of(message)),
                         "sent a message to the vote port that is not a request");
    }
}

// Checked for each message, because the key may have been removed after the connection was accepted.
bool VoteListener::may_speak(const zmq::message_t& payload, const std::string& address) {
    const Proof proof = proof_of(payload);
    if (limiter_->admits(payload, proof)) return true;
    const auto peer = peers_.find(proof.sender);
    refusals_.report("keys_refused", peer == peers_.end() ? address : peer->second,
                     "sent a request with a key that is no longer in the configuration: connection shut");
    return false;
}

bool VoteListener::is_from_a_peer(const protocol::Message& message, const zmq::message_t& payload,
                                  const std::string& address) {
    const protocol::NodeId sender = sender_of(message);
    const protocol::NodeId proven = encrypted_ ? proof_of(payload).sender : sender;
    if (sender != proven) {
        refusals_.report("sender_forged", peers_.at(proven),
                         "sent a request in the name of node " + std::to_string(sender.value) + ": connection shut");
        limiter_->shut(payload);
        return false;
    }
    if (peers_.contains(sender)) return true;
    refusals_.report("senders_unknown", address,
                     "sent a request in the name of node " + std::to_string(sender.value) + ", which is not a peer");
    return false;
}

bool VoteListener::send(protocol::Route route, std::span<const std::byte> frame) {
    const RoutingId id = unpack_routing_id(static_cast<std::uint32_t>(route.value));
    reader_.touch();
    return send_copies(socket_, {zmq::buffer(id), zmq::buffer(frame.data(), frame.size())}) == Sent::whole;
}

}  // namespace bellwether::node
