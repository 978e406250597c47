#include "tools/cli/status/heartbeat_size.hpp"

#include <cstdint>
#include <limits>
#include <vector>

#include "protocol/codec.hpp"

namespace bellwether::cli {

namespace {

// node/mesh/tcp_port.cpp keeps packets at 1,280 bytes. This is what TCP with its timestamps leaves of them.
constexpr std::size_t room_in_packet = 1208;
constexpr std::size_t encryption = 42;  // With ZeroMQ's own frame around it.

}  // namespace

std::size_t heartbeat_size(const node::Config& config) {
    constexpr std::uint64_t large = std::numeric_limits<std::uint64_t>::max();
    protocol::Heartbeat heartbeat{.incarnation = {large}, .sent = {large}, .lease = config.params.lease};
    heartbeat.membership.voters_hash = heartbeat.config_hash = large;
    for (const node::NodeConfig* voter : config.voters()) {
        heartbeat.acks.push_back({.peer = voter->id, .incarnation = {large}, .heard = {large}});
        heartbeat.voters.push_back(voter->id);
        heartbeat.wanted.push_back(voter->id);
    }
    protocol::ElectionView view{.supports = {.node = {1}, .incarnation = {large}}, .lease_left = config.params.lease};
    heartbeat.elections.push_back(view);  // "default"
    for (const auto& [name, settings] : config.elections) {
        view.name = name;
        heartbeat.elections.push_back(view);
    }
    std::vector<std::byte> frame;
    protocol::Codec{config.cluster}.encode(heartbeat, frame);
    return frame.size();
}

std::string about_packets(std::size_t heartbeat) {
    const std::size_t packets = (heartbeat + encryption + room_in_packet - 1) / room_in_packet;
    if (packets < 2) return "";
    return "a heartbeat with all elections takes " + std::to_string(packets) +
           " packets of up to 1,280 bytes: where a network loses packets of that size, nodes fall silent; "
           "`ping -M do -s 1232 HOST` tests it";
}

}  // namespace bellwether::cli
