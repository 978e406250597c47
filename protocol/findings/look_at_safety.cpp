#include <algorithm>
#include <string>

#include "protocol/base/advice.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/looks.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/findings/two_meshes.hpp"

namespace bellwether::protocol {

namespace {

std::string remedy_for_rivals() {
    return std::string{
               "choose the side that stays, because the other loses its running work, its records of jobs and its "
               "pauses (see "} +
           manual::two_meshes +
           "). Stop the daemons of the other, delete their state directories, and start them with the present file and "
           "--tokens-above the highest token that any resource has seen. When they vote, each leader needs a higher "
           "token: " +
           drain_and_restart_in_turn();
}

Finding of_rival_list(const Status& status, const PeerStatus& peer) {
    const std::string theirs = peer.voter_list.empty() ? "other voters" : joined(status.names_of(peer.voter_list));
    return {"rival_voters",
            peer.name + " has a rival list of voters, so two nodes may lead: it counts " + theirs + ", while " +
                status.name + " counts " + joined(status.names_of(status.voter_list)),
            remedy_for_rivals()};
}

// With keys, a rival list cannot be heard. It shows as a voter that runs with a file without this majority.
bool shuts_majority_out(const Status& status, const PeerStatus& peer) {
    const bool is_heard = status.hears(peer) || std::ranges::any_of(status.peers, [&](const PeerStatus& other) {
                              return status.hears(other) && other.acknowledges(peer.id);
                          });
    return peer.voter && peer.link_fault == LinkFault::refuses_key && !is_heard && status.voter &&
           status.linked >= status.quorum;
}

Finding of_unheard_rival(const Status& status, const PeerStatus& peer) {
    return {"rival_voters",
            peer.name + " runs apart from the majority, so two nodes may lead: it refuses the key of " + status.name +
                ", and no voter hears it",
            "if `bellwether status` on " + peer.name +
                " shows no leader, give it the present file, and reload. Otherwise " + remedy_for_rivals()};
}

// A node that has heard the higher token since its start follows no lower one, so it knows no leader.
Finding of_fallen_token(const Status& status, const ElectionStatus& election) {
    const bool is_known = election.leader != nobody;
    const std::string leader = is_known ? status.name_of(election.leader) : "the host that leads";
    const std::string claim =
        is_known ? leader + " leads with " + text(election.token) : "a node leads with a lower one";
    return {"token_fell",
            "the token of " + quoted_work(election.name.str()) + " has fallen: " + claim + ", and a voter knew " +
                text(election.fallen_from) + " before",
            "run `bellwether stepdown --election " + election.name.str() + "` on " + leader +
                ", and the next token is above both. If no other host can take over, let a job end, or restart the "
                "service"};
}

}  // namespace

void look_at_safety(Findings& found, const Status& status) {
    if (auto two_meshes = finding_of_two_meshes(status)) found.push_back(std::move(*two_meshes));
    for (const PeerStatus& peer : status.peers) {
        if (peer.other_mesh) continue;
        if (peer.rival_list) {
            found.push_back(of_rival_list(status, peer));
        } else if (shuts_majority_out(status, peer)) {
            found.push_back(of_unheard_rival(status, peer));
        }
    }
    for (const ElectionStatus& election : status.elections) {
        if (election.fallen_from != Token{}) found.push_back(of_fallen_token(status, election));
    }
}

}  // namespace bellwether::protocol
