#include "tools/cli/setup/worker_ports.hpp"

#include <cstdint>
#include <set>

#include "tools/cli/exit_status.hpp"

namespace bellwether::cli {

namespace {

using node::NodeConfig;

constexpr int last_port = 65535;
constexpr int usual_third_port = 7103;  // Follows the two that `init` chooses.

// Two nodes with the same port for votes cannot share an address, so they may share the port for workers, too.
std::set<int> ports_closed_to(const NodeConfig& voter, const node::Config& config) {
    std::set<int> ports;
    if (config.http) ports.insert(config.http->port);
    if (config.local.tcp) ports.insert(config.local.tcp->port);
    for (const NodeConfig& node : config.nodes) {
        ports.insert({node.heartbeat.port, node.vote.port});
        if (node.http) ports.insert(node.http->port);
        if (node.bind && node.bind->port != 0) ports.insert({node.bind->port, node.bind->port + 1});
        if (node.vote.port == voter.vote.port) continue;
        ports.insert(node.workers.port);
        if (node.bind && node.bind->port != 0) ports.insert(node.bind->port + 2);
    }
    return ports;
}

std::uint16_t free_port(const NodeConfig& voter, const node::Config& config, std::optional<node::PortRange> ephemeral) {
    const std::set<int> closed = ports_closed_to(voter, config);
    const auto is_ephemeral = [&](int port) {
        return ephemeral && port >= ephemeral->first && port <= ephemeral->last;
    };
    for (const int first :
         {voter.vote.port + 1, usual_third_port, ephemeral ? ephemeral->last + 1 : usual_third_port}) {
        for (int port = first; port <= last_port && !is_ephemeral(port); ++port) {
            if (!closed.contains(port)) return static_cast<std::uint16_t>(port);
        }
    }
    throw Failure{exit_no,
                  "no port for workers is free outside the range that this host uses for outgoing "
                  "connections: write workers = \"tcp://HOST:PORT\" into the table of " +
                      voter.name};
}

}  // namespace

std::map<std::string, node::Endpoint> missing_ports(const node::Config& config,
                                                    std::optional<node::PortRange> ephemeral) {
    std::map<std::string, node::Endpoint> chosen;
    node::Config growing = config;
    for (NodeConfig& node : growing.nodes) {
        if (!node.is_voter() || node.workers.port != 0) continue;
        node.workers = {node.vote.host, free_port(node, growing, ephemeral)};
        chosen.emplace(node.name, node.workers);
    }
    return chosen;
}

}  // namespace bellwether::cli
