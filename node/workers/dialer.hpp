// The sockets of a worker: one link to each voter. It only dials out. Turns bytes into events, collects the rosters,
// and logs once what keeps a voter from serving this worker. Used from the loop's thread only.
#pragma once

#include <chrono>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/config/secret.hpp"
#include "node/os/clock.hpp"
#include "node/workers/rosters.hpp"
#include "node/workers/voter_link.hpp"

namespace bellwether::node {

class Dialer {
public:
    // Connects to the places of `rosters`, and gives it each roster that arrives. It must outlive the dialer. A
    // heartbeat shows no change of addresses, keys or metadata, so it asks for the roster at least once in `ask_every`.
    Dialer(zmq::context_t& context, std::string cluster, KeyPair own, Rosters& rosters,
           protocol::Duration ask_every = std::chrono::seconds{10});

    void watch_with(Poller& poller);

    // Reads every socket. The loop reads its clock after this.
    void receive();
    // Passes on what was received. Returns whether a socket has more to read.
    [[nodiscard]] bool deliver(const EventSink& sink);
    // Whether a voter can be reached that could not at the last call.
    [[nodiscard]] bool take_opened() { return std::exchange(has_opened_, false); }

    // What cannot be sent now is dropped and counted: the protocol repeats what matters.
    void send(protocol::NodeId to, const protocol::Message& message, protocol::Time now);

    // Call these after `rosters` or the key of the workers has changed. Not while messages are delivered.
    void follow_rosters();
    void change_key(KeyPair own);

    [[nodiscard]] const std::vector<protocol::RosterVoter>& places() const { return places_; }
    [[nodiscard]] bool is_open(protocol::NodeId voter) const;
    [[nodiscard]] Obstacle obstacle(protocol::NodeId voter) const;
    [[nodiscard]] std::vector<protocol::Counter> counters() const;

private:
    // What the log has said of a voter since it last served this worker. An obstacle is known by its remedy.
    struct Told {
        std::set<std::string> remedies;
        std::string pending;
        protocol::Time pending_since{};
    };

    [[nodiscard]] protocol::Params timing_for(protocol::NodeId voter) const;
    void choose_links();
    void log_obstacles(protocol::Time now);
    void log_obstacle(const protocol::RosterVoter& voter, protocol::Time now);
    void set_alarm();

    VoterLink::Shared shared_;
    KeyPair own_;
    Rosters& rosters_;
    std::vector<protocol::RosterVoter> places_;
    std::list<VoterLink> links_;
    std::map<protocol::NodeId, Told> told_;
    Poller* poller_ = nullptr;
    Alarm alarm_;  // For the next attempt to connect, and the next look at obstacles.
    protocol::Time next_look_ = protocol::long_ago;
    bool has_obstacles_ = true;  // Or a voter that is not reached yet.
    std::vector<std::byte> frame_;
    bool has_more_ = false;
    bool has_opened_ = false;
};

}  // namespace bellwether::node
