#include "protocol/findings/two_meshes.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "protocol/base/advice.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/host/identity.hpp"

namespace bellwether::protocol {

namespace {

// The names of the nodes, sorted so that all nodes say the same.
struct Sides {
    std::vector<std::string> own;  // If it stands aside, all that are not of the mesh that goes first.
    std::vector<std::string> other;
};

Sides sides_of(const Status& status) {
    Sides sides{.own = {status.name}, .other = {}};
    const std::vector<NodeId>& first = status.stands_aside_for;
    for (const PeerStatus& peer : status.peers) {
        if (first.empty() ? peer.other_mesh : std::ranges::contains(first, peer.id)) {
            sides.other.push_back(peer.name);
        } else if (peer.other_mesh || status.hears(peer) || (peer.voter && !first.empty())) {
            sides.own.push_back(peer.name);
        }
    }
    std::ranges::sort(sides.own);
    std::ranges::sort(sides.other);
    return sides;
}

std::string are_apart(const Status& status, const std::vector<std::string>& one,
                      const std::vector<std::string>& other) {
    return joined(one) + (one.size() == 1 ? " has" : " have") + " the state of another mesh than " + joined(other) +
           ": both are named \"" + status.cluster + '"';
}

// Elections go on until the operator has stopped the daemons, so the number leaves room for a thousand more.
std::string token_above_both_sides(const Status& status) {
    constexpr std::uint64_t room = 1'000'000;
    if (status.tokens_up_to == Token{}) return "the highest token of both sides";
    return std::to_string((status.tokens_up_to.value / room + 2) * room);
}

// The side that yields would lead again if the other stopped first. The side that stays gets the option, too: it could
// otherwise begin an election before it hears of the higher token.
std::string steps_to_join(const Status& status, const std::string& hosts_that_yield) {
    return std::string{"See "} + manual::two_meshes +
           ". When no job runs, stop the daemon and delete the state directory of " + hosts_that_yield +
           ". Then stop all other daemons, and start each daemon once with --tokens-above " +
           token_above_both_sides(status) + ", so that no token falls";
}

Finding only_one_side_leads(const Status& status, const std::vector<std::string>& leads,
                            const std::vector<std::string>& yields) {
    return {"other_mesh",
            are_apart(status, yields, leads) + ", and only the side of " + joined(leads) + " may lead now",
            "if no work has run on " + joined(yields) +
                ", take these steps only there, and let the other daemons run on. The steps interrupt the work, and "
                "lose the records of jobs and the pauses of " +
                joined(yields) + "; to keep those, delete the other side instead. " +
                steps_to_join(status, joined_in_full(yields))};
}

// A stray may be the only one to lead while the real mesh lacks a voter. It must not advise to delete that mesh.
bool has_precedence(const Status& status) {
    return std::ranges::all_of(status.peers, [&](const PeerStatus& peer) {
        return !peer.other_mesh || status.voter_list == status.wanted_voters ||
               goes_before(status.voter_list, peer.voter_list);
    });
}

}  // namespace

bool whole_side_stands_aside(const Status& status) {
    const auto has_other_file = [&](const PeerStatus& peer) { return peer.voter && peer.link_up && !peer.same_config; };
    const auto is_led_by_peer = [&](const ElectionStatus& election) {
        return election.leader != nobody && election.leader != status.self;
    };
    return !status.stands_aside_for.empty() && std::ranges::none_of(status.peers, has_other_file) &&
           std::ranges::none_of(status.elections, is_led_by_peer);
}

std::optional<Finding> finding_of_two_meshes(const Status& status) {
    if (std::ranges::none_of(status.peers, &PeerStatus::other_mesh)) return std::nullopt;
    const auto [own, other] = sides_of(status);
    if (status.is_worker) {
        return Finding{"other_mesh",
                       joined(other) + (other.size() == 1 ? " is" : " are") + " of another mesh than the one that " +
                           status.name + " has joined: both are named \"" + status.cluster + '"',
                       std::string{"a worker that changes sides may get lower tokens, so join the two as "} +
                           manual::two_meshes + " says"};
    }
    if (whole_side_stands_aside(status)) return only_one_side_leads(status, other, own);
    const bool can_elect = status.voters_up() >= status.quorum;
    if (can_elect && status.other_mesh_is_idle && has_precedence(status))
        return only_one_side_leads(status, own, other);
    const std::string state =
        can_elect ? "each side may have a leader" : "the side of " + joined(own) + " has no majority that votes";
    return Finding{"other_mesh", are_apart(status, other, own) + ", and " + state,
                   "choose the side that stays. If no work has run on the other side, take these steps only there, and "
                   "let the other daemons run on. The steps interrupt the work, and lose the records of jobs and the "
                   "pauses of the other side. " +
                       steps_to_join(status, "each host of the other side")};
}

}  // namespace bellwether::protocol
