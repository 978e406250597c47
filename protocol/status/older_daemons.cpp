#include "protocol/status/older_daemons.hpp"

#include <string>

#include "protocol/status/sets.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

LinkFault link_fault_in(const std::string& hindrance) {
    if (hindrance.empty()) return LinkFault::none;
    if (hindrance == refuses_own_key) return LinkFault::refuses_key;
    if (hindrance == has_wrong_key) return LinkFault::wrong_key;
    if (hindrance == does_not_answer) return LinkFault::hangs;
    if (hindrance.ends_with(" only")) return LinkFault::other_mode;
    if (hindrance.ends_with("cannot be resolved")) return LinkFault::unresolved;
    return hindrance.ends_with("no answer") ? LinkFault::no_answer : LinkFault::other;
}

session::Failure failure_in(const std::string& sentence) {
    if (sentence.find(", as memory had run out") != std::string::npos) return session::Failure::out_of_memory;
    const bool is_early = sentence.find(" soon after its start, again and again") != std::string::npos;
    return is_early ? session::Failure::early : session::Failure::none;
}

}  // namespace

void complete_older_status(Status& status) {
    for (PeerStatus& peer : status.peers) {
        if (peer.link_fault == LinkFault::none) peer.link_fault = link_fault_in(peer.hindrance);
        peer.is_unlisted = peer.is_unlisted || peer.name.starts_with("node ");  // No name has a blank.
    }
    for (Loss& loss : status.losses) {
        if (loss.kind == LossKind::job_failed && loss.hosts.empty()) loss.failure = failure_in(loss.sentence);
    }
    const bool lacks_hosts = !status.shard_sets.empty() && status.shard_sets.front().hosts.empty();
    if (lacks_hosts && !involves_workers(status)) complete_sets(status);
    // The first release does not say where nodes are the candidates, so a leader is missed only where a process waits.
    if (!status.is_of_first_release) return;
    for (ElectionStatus& election : status.elections) election.candidate = Candidacy::session;
}

}  // namespace bellwether::protocol
