// libzmq asks the ZAP handler about each client of an encrypted listener. It admits the keys of nodes, which libzmq
// then attaches to every message of the connection, and refuses all others. Without a ZAP handler libzmq would admit
// any key.
#pragma once

#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <zmq.hpp>

#include "node/guard/curve.hpp"
#include "node/guard/curve_keyring.hpp"
#include "node/guard/refusals.hpp"
#include "node/os/event_fd.hpp"

namespace bellwether::node {

// Answers on its own thread, because handshakes wait for the answer.
class ZapHandler {
public:
    // One per context. It must exist before the first encrypted listener is bound and until the last one has ended.
    // Throws std::runtime_error if its self-test fails. It refuses all clients of a listener with another domain.
    ZapHandler(zmq::context_t& context, const KeyRing& keys, Refusals& refusals, std::string_view domain = mesh_domain);
    ~ZapHandler();
    ZapHandler(const ZapHandler&) = delete;
    ZapHandler& operator=(const ZapHandler&) = delete;

private:
    void run();
    void answer(const std::vector<zmq::message_t>& request);
    void test_itself(zmq::context_t& context) const;

    const KeyRing& keys_;
    Refusals& refusals_;
    const std::string domain_;
    EventFd stop_;
    zmq::socket_t socket_;
    std::thread thread_;
};

}  // namespace bellwether::node
