#include "protocol/status/readiness.hpp"

#include <algorithm>
#include <vector>

#include "protocol/wording.hpp"

namespace bellwether::protocol {

namespace {

// By their own word, and not by the link: that of a host that has just died goes down while it still counts as heard.
std::vector<std::string> voters_that_miss_it(const Status& status) {
    std::vector<std::string> names;
    for (const PeerStatus& peer : status.peers) {
        const bool is_up = peer.voter && status.hears(peer) && !peer.quarantine && !peer.leaving && !peer.other_mesh;
        if (is_up && (!peer.acknowledges(status.self) || peer.knows_later_life)) names.push_back(peer.name);
    }
    return names;
}

}  // namespace

std::string why_not_ready(const Status& status) {
    const auto& wanted = status.wanted_voters;
    if (status.leaving) return "it is shutting down";
    if (!status.voter && std::find(wanted.begin(), wanted.end(), status.self) != wanted.end()) {
        return "it is not among the voters of the mesh yet";
    }
    if (status.voter && !status.votes) {
        return status.new_state ? "its disk is new, and it does not vote yet"
                                : "it has just started, and does not vote yet";
    }
    if (status.voters_up() < status.quorum) {
        return "it hears no majority: " + amount(status.voters_up(), "voter") + " of " + text(status.voters);
    }
    const std::vector<std::string> deaf = voters_that_miss_it(status);
    if (!status.voter) return "";
    if (!deaf.empty()) return "it is not heard by " + joined(deaf);
    if (!status.can_vote_for(status.self, status.self)) return "its disk cannot store a vote in time";
    std::vector<std::string> cut_off;
    for (const PeerStatus& peer : status.peers) {
        if (peer.voter && !status.can_vote_for(status.self, peer.id)) cut_off.push_back(peer.name);
    }
    return cut_off.empty() ? "" : "its vote port is not reached by " + joined(cut_off);
}

}  // namespace bellwether::protocol
