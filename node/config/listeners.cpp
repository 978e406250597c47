#include "node/config/listeners.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace bellwether::node {

namespace {

struct NodeListener {
    const NodeConfig* node;
    Endpoint address;
    std::string purpose;
    std::string key;  // Sets the address.
    Place place;
};

std::vector<NodeListener> listeners_of(const Draft& draft, const NodeConfig& node, const NodePlaces& places) {
    std::vector<NodeListener> all;
    const auto add = [&](Endpoint address, const char* purpose, const char* key, ValuePlace place) {
        if (address.host == "localhost") address.host = "127.0.0.1";
        all.push_back({&node, std::move(address), purpose, key, *place});
    };
    const bool serves_workers =
        draft.config.workers && places.workers;  // While keys are made, the port may be missing.
    if (node.is_voter() && node.bind) {
        add(node.listener(node.heartbeat), "heartbeats", "node.bind", places.bind);
        add(node.listener(node.vote), "votes", "node.bind", places.bind);
        if (serves_workers) add(node.listener(node.workers), "workers", "node.bind", places.bind);
    } else if (node.is_voter()) {
        add(node.heartbeat, "heartbeats", "node.heartbeat", places.heartbeat);
        add(node.vote, "votes", "node.vote", places.vote);
        if (serves_workers) add(node.workers, "workers", "node.workers", places.workers);
    }
    if (node.http) {
        add(*node.http, "HTTP", "node.http", places.http);
    } else if (draft.config.http) {
        add(*draft.config.http, "HTTP", "http.listen", draft.places.http);
    }
    if (draft.config.local.tcp) add(*draft.config.local.tcp, "announcements", "local.tcp", draft.places.local_tcp);
    return all;
}

// The same for nodes of one host. An observer without endpoints may run anywhere.
std::string host_of(const NodeConfig& node) {
    if (!node.has_address()) return "host of " + node.name;
    return is_loopback(node.vote.host) ? "localhost" : node.vote.host;
}

// "::" includes IPv4.
bool covers(const Endpoint& a, const Endpoint& b) {
    return a.host == b.host || a.host == "::" || (a.host == "0.0.0.0" && !b.is_ipv6());
}

bool surely_share_a_host(const NodeConfig& a, const NodeConfig& b) {
    const auto has_the_address = [](const NodeConfig& node) { return !node.bind || node.bind->host == node.vote.host; };
    return &a == &b || is_loopback(a.vote.host) || (has_the_address(a) && has_the_address(b));
}

std::string collision_text(const NodeListener& first, const NodeListener& second) {
    const auto whose = [](const NodeListener& each) { return each.purpose + " of " + quote(each.node->name); };
    const bool is_one_key_for_all = first.place == second.place && first.node != second.node;
    std::string remedy = "choose another port";
    if (is_one_key_for_all) {
        remedy = second.key == "http.listen" ? "give each [[node]] its own http = \"ADDRESS:PORT\""
                                             : "leave this key out while nodes share a host";
    }
    return second.key + ": port " + std::to_string(second.address.port) + " of one host cannot serve both " +
           whose(second) + " and " + whose(first) + " (" + first.key + ", line " + std::to_string(first.place.line) +
           "): " + remedy;
}

}  // namespace

Collisions collisions_in(const Draft& draft) {
    Collisions found;
    std::map<std::pair<std::string, std::uint16_t>, std::vector<NodeListener>> ports;
    std::set<Place> reported;
    // A worker listens only as [http] and [local] say, as an observer does.
    const bool is_worker = draft.config.is_for_workers;
    NodeConfig worker;
    worker.name = "worker";
    worker.role = Role::observer;
    for (std::size_t i = 0; i < (is_worker ? 1 : draft.config.nodes.size()); ++i) {
        const NodeConfig& node = is_worker ? worker : draft.config.nodes[i];
        for (const NodeListener& next : listeners_of(draft, node, draft.places.nodes[i])) {
            std::vector<NodeListener>& others = ports[{host_of(node), next.address.port}];
            // From the back, to find those of the same node first.
            const auto other = std::ranges::find_last_if(others, [&](const NodeListener& each) {
                                   return covers(each.address, next.address) || covers(next.address, each.address);
                               }).begin();
            if (other != others.end() && reported.insert(next.place).second) {
                const bool is_certain = surely_share_a_host(*other->node, node);
                report(
                    is_certain ? found.certain : found.possible, next.place,
                    collision_text(*other, next) + (is_certain ? "" : ", unless each has its own host or container"));
            }
            others.push_back(next);
        }
    }
    sort_by_place(found.certain);
    return found;
}

}  // namespace bellwether::node
