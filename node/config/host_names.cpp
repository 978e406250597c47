#include "node/config/host_names.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/socket.h>

#include "node/config/values.hpp"

namespace bellwether::node {

std::vector<std::string> addresses_of_name(const std::string& host) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_flags = AI_ADDRCONFIG;
    addrinfo* list = nullptr;
    if (getaddrinfo(host.c_str(), nullptr, &hints, &list) != 0) return {};
    std::vector<std::string> addresses;
    for (const addrinfo* entry = list; entry != nullptr; entry = entry->ai_next) {
        char text[NI_MAXHOST] = {};
        if (getnameinfo(entry->ai_addr, entry->ai_addrlen, text, sizeof(text), nullptr, 0, NI_NUMERICHOST) == 0) {
            addresses.emplace_back(text);
        }
    }
    freeaddrinfo(list);
    return addresses;
}

bool host_has_ipv4() {
    ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) return true;
    const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> all{first, ::freeifaddrs};
    for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
        if (each->ifa_addr != nullptr && each->ifa_addr->sa_family == AF_INET && (each->ifa_flags & IFF_LOOPBACK) == 0)
            return true;
    }
    return false;
}

std::set<std::string> names_that_need_ipv4(const NodeConfig& node) {
    if (!node.is_voter() || !node.bind || node.bind->is_ipv6()) return {};
    std::set<std::string> names{node.heartbeat.host, node.vote.host, node.workers.host};
    std::erase_if(names, [](const std::string& host) { return host.empty() || is_address(host) || is_loopback(host); });
    if (names.empty() || (node.bind->host == "0.0.0.0" && !host_has_ipv4())) return {};
    return names;
}

std::string warning_of_ipv6(const NodeConfig& node, const std::string& name,
                            const std::vector<std::string>& addresses) {
    // On a host itself, its name may have addresses such as 127.0.1.1 or ::1, which say nothing of what its peers use.
    std::vector<std::string> of_peers = addresses;
    std::erase_if(of_peers, is_loopback);
    const auto is_ipv6 = [](const std::string& address) { return address.contains(':'); };
    if (of_peers.empty() || !std::ranges::all_of(of_peers, is_ipv6)) return "";
    const std::uint16_t port = node.bind ? node.bind->port : std::uint16_t{0};
    return "node.bind: the name " + quote(name) + " has only IPv6 addresses, but the node " + quote(node.name) +
           " listens only on IPv4, so other hosts cannot connect: write bind = " +
           quote(port == 0 ? "::" : "[::]:" + std::to_string(port)) +
           " in that node, which takes effect at the next start of its daemon";
}

}  // namespace bellwether::node
