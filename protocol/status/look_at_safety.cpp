#include <string>

#include "protocol/status/looks.hpp"
#include "protocol/wording.hpp"

namespace bellwether::protocol {

namespace {

Finding of_other_mesh(const Status& status, const PeerStatus& peer) {
    return {Severity::critical, "other_mesh",
            peer.name + " has the state of another mesh than " + status.name + ": both are named " + status.cluster +
                ", and they ignore each other",
            "stop the daemon whose state came from elsewhere, delete its state directory, and start it again",
            /*is_unsafe=*/true};
}

Finding of_rival_list(const Status& status, const PeerStatus& peer) {
    const std::string theirs = peer.voter_list.empty() ? "other voters" : joined(status.names_of(peer.voter_list));
    return {Severity::critical, "rival_voters",
            peer.name + " has a rival list of voters, so two nodes may lead: it counts " + theirs + ", while " +
                status.name + " counts " + joined(status.names_of(status.voter_list)),
            "choose the side that stays; stop the daemons of the other, delete their state directories, and start them "
            "with the present file and --tokens-above the highest token of both sides",
            /*is_unsafe=*/true};
}

Finding of_fallen_token(const Status& status, const ElectionStatus& election) {
    const std::string leader = status.name_of(election.leader);
    return {Severity::critical, "token_fell",
            "the token of " + election.name.str() + " has fallen: " + leader + " leads with " + text(election.token) +
                ", and a voter knew " + text(election.fallen_from) + " before",
            "run `bellwether stepdown --election " + election.name.str() + "` on " + leader +
                ": the next token is above both",
            /*is_unsafe=*/true};
}

}  // namespace

void look_at_safety(Findings& found, const Status& status) {
    for (const PeerStatus& peer : status.peers) {
        if (peer.other_mesh) {
            found.push_back(of_other_mesh(status, peer));
        } else if (peer.rival_list) {
            found.push_back(of_rival_list(status, peer));
        }
    }
    for (const ElectionStatus& election : status.elections) {
        if (election.fallen_from == Token{} || election.leader == nobody) continue;
        found.push_back(of_fallen_token(status, election));
    }
}

}  // namespace bellwether::protocol
