// A mesh in which processes stand: for the tests of how leadership goes from one to the next.
#pragma once

#include <utility>
#include <vector>

#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::tests {

inline ClusterOptions by_sessions(Duration handover_timeout = 10s) {
    ClusterOptions options;
    options.election.candidate = protocol::Candidacy::session;
    options.election.handover_timeout = handover_timeout;
    return options;
}

// Node 3 leads through a session, and 2 has one that could.
struct Led {
    explicit Led(const ProcessOptions& process, ClusterOptions options = by_sessions()) : cluster{std::move(options)} {
        session = cluster.campaign(3, process);
        heir = cluster.campaign(2);
        cluster.elapse_until(acts(session));
        cluster.elapse(500ms);
        cluster.mark();
    }
    [[nodiscard]] std::size_t extended() const {
        return cluster.process(session).heard<protocol::session::Extended>().size();
    }
    [[nodiscard]] std::vector<protocol::session::Revoke> revoked() const {
        return cluster.process(session).heard<protocol::session::Revoke>();
    }

    Cluster cluster;
    protocol::SessionId session;
    protocol::SessionId heir;
};

}  // namespace bellwether::tests
