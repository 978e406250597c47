#include "tests/support/mesh_sockets.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>
#include <stdexcept>
#include <string>
#include <utility>

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "node/os/descriptor.hpp"
#include "tests/support/loopback.hpp"

namespace bellwether::tests {

namespace {

bool is_free(std::uint16_t port) {
    const node::Descriptor probe{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    const sockaddr_in address = loopback(port);
    return bind(probe.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
}

// A test owns a port while it holds this abstract name, which the kernel frees when the test ends. tests/harness/ uses
// the same names.
bool reserve(std::uint16_t port) {
    static std::vector<node::Descriptor> reserved;
    const std::string name = '\0' + ("bellwether-test-port-" + std::to_string(port));
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    name.copy(address.sun_path, name.size());
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
    node::Descriptor holder{socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    if (bind(holder.get(), reinterpret_cast<const sockaddr*>(&address), size) != 0) return false;
    reserved.push_back(std::move(holder));
    return true;
}

}  // namespace

std::uint16_t free_port() {
    // Below the ports that connections are made from, and below those that `bellwether bench` takes.
    constexpr int first = 10'000;
    constexpr int count = 20'000;
    static int next = static_cast<int>(std::random_device{}() % count);
    for (int tries = 0; tries < count; ++tries) {
        const auto port = static_cast<std::uint16_t>(first + next++ % count);
        if (reserve(port) && is_free(port)) return port;
    }
    throw std::runtime_error{"no port is free"};
}

node::Config mesh_of(int voters) {
    node::Config config;
    config.cluster = "test";
    for (int i = 1; i <= voters; ++i) {
        node::NodeConfig node;
        node.name = "n" + std::to_string(i);
        node.id = protocol::NodeId{static_cast<std::uint16_t>(i)};
        node.heartbeat = {"127.0.0.1", free_port()};
        node.vote = {"127.0.0.1", free_port()};
        config.nodes.push_back(node);
    }
    return config;
}

std::unique_ptr<node::Transport> patient_transport(zmq::context_t& context, const node::Config& config,
                                                   const node::NodeConfig& self, const node::KeyPair* own) {
    return std::make_unique<node::Transport>(context, config, self, own, protocol::Incarnation{}, /*votes=*/false,
                                             patient_waits);
}

bool eventually(const std::function<bool()>& condition, std::chrono::milliseconds span) {
    const auto end = std::chrono::steady_clock::now() + span;
    while (!condition()) {
        if (std::chrono::steady_clock::now() > end) return false;
        (void)poll(nullptr, 0, 1);
    }
    return true;
}

std::size_t open_descriptors(pid_t pid) {
    const std::filesystem::directory_iterator directory{"/proc/" + std::to_string(pid) + "/fd"};
    return static_cast<std::size_t>(std::distance(begin(directory), end(directory)));
}

std::size_t resident_mb() {
    std::ifstream statm{"/proc/self/statm"};
    std::size_t total = 0;
    std::size_t resident = 0;
    statm >> total >> resident;
    return resident * static_cast<std::size_t>(sysconf(_SC_PAGESIZE)) >> 20U;
}

std::vector<protocol::Event> take(node::Transport& transport) {
    std::vector<protocol::Event> events;
    transport.receive();
    (void)transport.deliver([&](const protocol::Event& event) { events.push_back(event); });
    return events;
}

std::uint64_t value_of(const std::vector<protocol::Counter>& counters, std::string_view name) {
    const auto found =
        std::ranges::find_if(counters, [&](const protocol::Counter& counter) { return counter.name == name; });
    return found == counters.end() ? 0 : found->value;
}

}  // namespace bellwether::tests
