#include "tools/cli/bench/plan.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>

#include <random>
#include <sstream>
#include <stdexcept>

#include "node/config/values.hpp"
#include "node/os/descriptor.hpp"

namespace bellwether::bench {

namespace {

std::string endpoint(std::uint16_t port) { return "\"tcp://127.0.0.1:" + std::to_string(port) + "\"\n"; }

bool is_free(std::uint16_t port) {
    const node::Descriptor listener{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return ::bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

}  // namespace

std::string configuration_of(const Plan& plan, const std::vector<std::uint16_t>& ports) {
    std::ostringstream text;
    // Without preemption no node takes over between two rounds.
    text << "cluster = \"bench\"\n[timing]\nheartbeat = \"" << node::to_text(plan.heartbeat) << "\"\nlease = \""
         << node::to_text(plan.lease) << "\"\n[election]\npreempt = false\n";
    for (std::size_t i = 1; i < plan.elections; ++i) text << "[elections.more-" << i << "]\ncandidate = \"node\"\n";
    for (std::size_t i = 0; i < plan.voters; ++i) {
        text << "[[node]]\nname = \"voter-" << i + 1 << "\"\nid = " << i + 1 << "\npriority = " << plan.voters - i
             << "\nheartbeat = " << endpoint(ports.at(2 * i)) << "vote = " << endpoint(ports.at(2 * i + 1));
    }
    for (std::size_t i = 0; i < plan.observers; ++i) {
        text << "[[node]]\nname = \"observer-" << i + 1 << "\"\nid = " << plan.voters + i + 1
             << "\nrole = \"observer\"\n";
    }
    return text.str();
}

std::vector<std::uint16_t> free_ports(std::size_t count) {
    // Below the ports from which connections are made, and from a random one on, as several benches may start at once.
    constexpr int first = 30'000;
    constexpr int last = 32'768;
    const int offset = static_cast<int>(std::random_device{}() % (last - first));
    std::vector<std::uint16_t> ports;
    for (int i = 0; i < last - first && ports.size() < count; ++i) {
        const auto port = static_cast<std::uint16_t>(first + (offset + i) % (last - first));
        if (is_free(port)) ports.push_back(port);
    }
    if (ports.size() < count) throw std::runtime_error{"too few free ports on this host"};
    return ports;
}

}  // namespace bellwether::bench
