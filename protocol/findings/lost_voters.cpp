#include "protocol/findings/lost_voters.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace bellwether::protocol {

namespace {

struct FileOfHost {
    std::string host;
    std::vector<NodeId> voters;

    [[nodiscard]] bool has(NodeId node) const { return std::ranges::contains(voters, node); }
};

// The file of a worker has no say in the list.
std::vector<FileOfHost> known_files(const Status& status, NodeId without) {
    std::vector<FileOfHost> files;
    if (!status.is_worker) files.push_back({status.name, status.wanted_voters});
    for (const PeerStatus& peer : status.peers) {
        if (peer.voter && peer.id != without && status.hears(peer) && !peer.other_mesh)
            files.push_back({peer.name, peer.wanted_voters});
    }
    return files;
}

// A daemon that has died counts as heard for one more lease, here and on the other voters.
bool seems_to_run(const Status& status, const PeerStatus& peer) {
    if (status.hears(peer) && !peer.is_stopping() && !peer.is_silent && peer.hindrance.empty()) return true;
    return peer.is_heard_elsewhere && std::ranges::any_of(status.peers, [&](const PeerStatus& other) {
               return status.hears(other) && other.acknowledges(peer.id) &&
                      std::ranges::contains(other.wanted_voters, peer.id);
           });
}

// "" unless the peer is given up.
std::string remedy_for_given_up(const Status& status, const PeerStatus& peer) {
    if (!peer.voter || seems_to_run(status, peer) || !remedy_for_stuck_change(status).empty()) return "";
    const std::vector<FileOfHost> files = known_files(status, peer.id);
    const auto can_remove_it = [&](const FileOfHost& file) {
        const auto staying = std::ranges::count_if(status.voter_list, [&](NodeId voter) { return file.has(voter); });
        return !file.has(peer.id) && std::cmp_greater_equal(staying, status.quorum);
    };
    const auto file = std::ranges::find_if(files, can_remove_it);
    if (file == files.end()) return "";
    if (std::ranges::all_of(files, can_remove_it))
        return "stop no other voter until the change of the voters has removed " + peer.name;
    return "if " + peer.name + " is lost for good, give all hosts the file of " + file->host +
           ", in which it is no voter, and run `bellwether reload` on each";
}

}  // namespace

bool is_given_up(const Status& status, const PeerStatus& peer) { return !remedy_for_given_up(status, peer).empty(); }

Finding unless_given_up(const Status& status, const PeerStatus& peer, Finding finding) {
    std::string remedy = remedy_for_given_up(status, peer);
    if (remedy.empty()) return finding;
    finding.remedy = std::move(remedy);
    finding.fault += " given up";  // So that it shares no remedy with a voter that must come back.
    return finding;
}

}  // namespace bellwether::protocol
