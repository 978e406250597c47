// For tests with real sockets on loopback: free ports, small meshes, waiting for what must come.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "node/config/config.hpp"
#include "node/guard/inbox.hpp"
#include "node/mesh/socket_options.hpp"
#include "node/mesh/transport.hpp"
#include "tests/support/patience.hpp"

namespace bellwether::tests {

// Of the loopback interface. No other test gets it while this process lives.
[[nodiscard]] std::uint16_t free_port();

// Voters 1...n named n1, n2 ... of the cluster "test", all on loopback.
[[nodiscard]] node::Config mesh_of(int voters);

// No timeout of a link expires in a test.
inline constexpr node::LinkWaits patient_waits{.ping = std::chrono::minutes{30},
                                               .pong = std::chrono::hours{1},
                                               .connect = std::chrono::hours{1},
                                               .handshake = std::chrono::hours{1},
                                               .retransmit = node::usual_retransmit,
                                               .silence = std::chrono::hours{1}};

[[nodiscard]] std::unique_ptr<node::Transport> patient_transport(zmq::context_t& context, const node::Config& config,
                                                                 const node::NodeConfig& self,
                                                                 const node::KeyPair* own = nullptr);

// Polls the condition until it holds or `span` is over; says which.
[[nodiscard]] bool eventually(const std::function<bool()>& condition, std::chrono::milliseconds span = patience);

// Resident memory of this process.
[[nodiscard]] std::size_t resident_mb();

// Of a process.
[[nodiscard]] std::size_t open_descriptors(pid_t pid);

// What a transport delivers, copied.
[[nodiscard]] std::vector<protocol::Event> take(node::Transport& transport);

// A counter by its name; 0 if there is none.
[[nodiscard]] std::uint64_t value_of(const std::vector<protocol::Counter>& counters, std::string_view name);

}  // namespace bellwether::tests
