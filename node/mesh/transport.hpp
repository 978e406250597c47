// The sockets of a node for other nodes: PUB and one conflating SUB per peer for heartbeats, ROUTER and one DEALER per
// peer for votes, and the port for workers. Turns bytes into events and decides nothing. Used from the loop's thread
// only.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include <zmq.hpp>

#include "node/config/config.hpp"
#include "node/config/secret.hpp"
#include "node/guard/inbox.hpp"
#include "node/mesh/peer_link.hpp"
#include "node/mesh/peer_notes.hpp"
#include "node/mesh/socket_options.hpp"
#include "node/os/poller.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/step/event.hpp"
#include "protocol/wire/codec.hpp"

namespace bellwether::node {

class WorkerPort;

class Transport {
public:
    // Binds and connects to all nodes that have endpoints; throws std::runtime_error with a sentence that names the
    // endpoint if it cannot. An observer binds nothing, unless it still votes. `own` is required unless security.mode
    // is off. Without `life`, the incarnation of this daemon, it exchanges no notes with its peers. Without `waits`,
    // the timeouts follow the timing of the mesh.
    Transport(zmq::context_t& context, const Config& config, const NodeConfig& self, const KeyPair* own = nullptr,
              protocol::Incarnation life = {}, bool votes = false, const std::optional<LinkWaits>& waits = {});
    ~Transport();
    Transport(const Transport&) = delete;
    Transport& operator=(const Transport&) = delete;

    // Adds all its descriptors to the poller.
    void watch_with(Poller& poller);

    // Reads every socket into the inbox, up to a limit per socket and turn. The loop reads its clock after this.
    void receive();

    // Passes the messages of the inbox to the sink, then heartbeats, then those of workers, and empties it. Returns
    // whether a socket reached its limit and has more to read.
    bool deliver(const EventSink& sink);

    // Sends the heartbeat to every subscriber; never blocks.
    void publish(const protocol::Heartbeat& heartbeat);

    // Sends a VoteReply, a Response and all that is for a worker back along its route, and anything else over the
    // connection to `to`. What cannot be sent now is dropped and counted: the protocol repeats what matters.
    void send(protocol::NodeId to, const protocol::Message& message, protocol::Route route);

    // Applies the nodes of a configuration that was read again, their endpoints and keys: opens and closes connections,
    // also those whose key is no longer listed. Not while messages are delivered. `own` is as at the start; it may be
    // null if no node is new.
    void change_nodes(const Config& config, const NodeConfig& self, const KeyPair* own);

    // `self` as the file has it now. While this daemon still listens at the endpoints of its start, nodes with that
    // file look for it at these: it listens there, too, if it can.
    void listen_also(const NodeConfig& self);

    // Counters since the start: frames_refused_<error>, sends_dropped, reconnects, handshakes_failed ... For each kind
    // of refusal the log has at most one line per peer and minute.
    [[nodiscard]] std::vector<protocol::Counter> counters() const;

    // The state of the connections to a peer, for `status`. Nothing for a node without endpoints.
    [[nodiscard]] std::optional<Safety> safety_of(protocol::NodeId peer) const;

    // The peers that can be heard, and cannot be asked for a vote.
    [[nodiscard]] std::vector<protocol::NodeId> unreached(protocol::Time now) const;

    // Whether the port for workers is open, and what is wrong with it. A reload may fail to open it.
    [[nodiscard]] bool listens_for_workers() const;
    [[nodiscard]] const WorkerPort& worker_port() const;
    [[nodiscard]] std::vector<protocol::Trouble> troubles() const;

    // What the peers say of settings and of second daemons.
    [[nodiscard]] PeerNotes& notes();

private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace bellwether::node
