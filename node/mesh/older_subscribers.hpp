// Tells whether a subscriber is connected that does not read short heartbeats.
//
// A node that reads them says so in the handshake of its SUB socket, with a property that older publishers ignore. So
// the answer does not depend on the configuration or on acks, which observers never send.
#pragma once

#include <map>
#include <string>

#include <zmq.hpp>

namespace bellwether::node {

// Call this before the socket connects.
void offer_to_read_short_heartbeats(zmq::socket_t& subscriber);

class OlderSubscribers {
public:
    // Call this for each subscription.
    void note(const zmq::message_t& subscription);

    // Forgets those that have left: libzmq does not say whose subscription has ended, so this asks the kernel.
    [[nodiscard]] bool is_any_connected();

private:
    std::map<int, std::string> ends_;  // Of their connections, by descriptor.
};

}  // namespace bellwether::node
