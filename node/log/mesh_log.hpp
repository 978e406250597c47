// Logs which peers have come and gone, which faults they report, and what this host waits for. No rule decides these
// things, so the lines come from comparing one status with the last.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "protocol/status/status.hpp"

namespace bellwether::node {

// Used from the loop's thread only.
class MeshLog {
public:
    // Of the elections, `status` needs only `default`.
    void see(const protocol::Status& status);

private:
    struct Peer {
        protocol::Time since;  // It has been connected, or has not, since then.
        protocol::Incarnation incarnation{};  // 0: it was never connected.
        bool is_connected = false;
        bool is_explained = false;  // The log has said why it is not connected.
    };
    // Something that is logged if it lasts, and then again and again.
    struct Lasting {
        std::string sentence;  // "": there is nothing to say.
        protocol::Time since{};
        protocol::Time next_line{};
        std::size_t lines = 0;

        // Takes what is true now, and returns whether to log it.
        [[nodiscard]] bool is_due(protocol::Time now, std::string present);
    };
    void see_peer(const protocol::Status& status, const protocol::PeerStatus& peer);
    void see_troubles(const protocol::Status& status);
    void see_own_vote(const protocol::Status& status);
    void see_other_mesh(const protocol::Status& status);
    void see_wait(const protocol::Status& status);

    std::map<protocol::NodeId, Peer> peers_;
    std::set<std::pair<protocol::NodeId, std::string>> troubles_;  // The codes that each peer has reported last.
    Lasting wait_;
    Lasting two_meshes_;
    bool is_in_quarantine_ = false;
    bool votes_ = false;
    bool has_had_majority_ = false;
};

}  // namespace bellwether::node
