#include "protocol/status/readiness.hpp"

#include <algorithm>
#include <vector>

#include "protocol/status/workers.hpp"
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

std::string why_worker_is_not_ready(const Status& status) {
    if (status.quorum_linked) return "";
    const std::vector<NodeId>& full = status.workers.full_voters;
    if (!full.empty()) return "there is no room for it on " + joined(status.names_of(full));
    if (status.voters == 0) return "no voter has accepted it yet";
    return "it is linked to no majority: " + amount(status.linked, "voter") + " of " + text(status.voters);
}

}  // namespace

std::string why_not_ready(const Status& status) {
    const auto& wanted = status.wanted_voters;
    if (status.leaving) return "it is shutting down";
    if (status.is_worker) return why_worker_is_not_ready(status);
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
    if (!cut_off.empty()) return "its vote port is not reached by " + joined(cut_off);
    const std::vector<std::string> awaited = awaited_workers(status);
    return awaited.empty() ? "" : "it waits for workers that lead and have not reached it yet: " + joined(awaited);
}

}  // namespace bellwether::protocol
