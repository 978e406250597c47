#include "node/mesh/port_connections.hpp"

#include <ranges>
#include <set>

#include "node/guard/connection_ends.hpp"
#include "node/guard/curve.hpp"

namespace bellwether::node {

PortConnection& PortConnections::hear(std::uint32_t id, const zmq::message_t& payload) {
    const auto [found, is_new] = connections_.try_emplace(id);
    PortConnection& connection = found->second;
    if (is_new) {
        connection.fd = source_of(payload);
        connection.ends = ends_of(connection.fd);
        connection.address = address_of_sender(payload);
        connection.key = proof_of(payload).key;
    }
    connection.silent_looks = 0;
    return connection;
}

PortConnection* PortConnections::find(std::uint32_t id) {
    const auto found = connections_.find(id);
    return found == connections_.end() ? nullptr : &found->second;
}

std::string PortConnections::address_of(std::uint32_t id) const {
    const auto found = connections_.find(id);
    return found == connections_.end() ? "" : found->second.address;
}

std::string_view PortConnections::key_of(std::uint32_t id) const {
    const auto found = connections_.find(id);
    return found == connections_.end() ? std::string_view{} : found->second.key;
}

std::vector<std::string> PortConnections::old_workers() const {
    std::set<std::string> workers;
    for (const auto& [id, connection] : connections_) {
        if (!connection.old_worker.empty()) workers.insert(connection.old_worker);
    }
    return {std::from_range, workers};
}

// The limiter may learn of a connection only after its first message, so it is told after each answer.
void PortConnections::note_admission(std::uint32_t id, bool is_admitted) {
    const PortConnection& connection = connections_.at(id);
    if (!connection.life) return;
    if (const auto kept = kept_.find(*connection.life); kept != kept_.end() && (kept->second != id || !is_admitted)) {
        const PortConnection& former = connections_.at(kept->second);
        limiter_.keep(former.fd, former.ends, false);
        kept_.erase(kept);
    }
    if (!is_admitted) return;
    kept_.try_emplace(*connection.life, id);
    limiter_.keep(connection.fd, connection.ends, true);
}

std::vector<protocol::Incarnation> PortConnections::take_closed() {
    std::vector<protocol::Incarnation> closed;
    for (const auto& [life, id] : kept_) {
        const PortConnection& connection = connections_.at(id);
        if (!limiter_.is_open(connection.fd, connection.ends)) closed.push_back(life);
    }
    for (const protocol::Incarnation life : closed) kept_.erase(life);
    return closed;
}

std::size_t PortConnections::drop_silent(std::size_t looks) {
    std::size_t closed = 0;
    for (auto each = connections_.begin(); each != connections_.end();) {
        auto& [id, connection] = *each;
        if (++connection.silent_looks <= looks) {
            ++each;
            continue;
        }
        if (limiter_.shut(connection.fd, connection.ends)) ++closed;
        const auto kept = connection.life ? kept_.find(*connection.life) : kept_.end();
        if (kept != kept_.end() && kept->second == id) kept_.erase(kept);
        each = connections_.erase(each);
    }
    return closed;
}

}  // namespace bellwether::node
