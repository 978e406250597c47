#include "tools/cli/leader/leader_check.hpp"

#include "protocol/status/workers.hpp"
#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

using protocol::Duration;
using protocol::ElectionStatus;
using protocol::Status;

namespace {

std::string present_leader(const Status& status, const ElectionStatus& election) {
    const std::string leader = status.name_of(election.leader);
    return leader.empty() ? "no leader is known" : leader + " leads";
}

std::string why_not_now(const Status& status, const ElectionStatus& election) {
    if (election.role != protocol::RoleName::leader) return present_leader(status, election);
    if (election.lease_left == Duration{}) return "its lease has run out";
    // In an election with sessions, the node leads on behalf of one of them. It leads for none while it hands over from
    // one session to the next.
    if (election.sessions > 0 && election.session == protocol::SessionId{}) return "no session leads at present";
    return "";
}

// Rank alone is no reason: a node that is drained, has stepped down or fails its check is no challenger.
std::string expected_preemption(const Status& status, const ElectionStatus& election, Duration span) {
    if (!election.preempts || election.hold_left >= span || election.challenger_wait >= span) return "";
    const std::string challenger = status.name_of(election.challenger);
    return challenger.empty() ? "" : challenger + " outranks it and may take over";
}

std::string why_not_for(const Status& status, const ElectionStatus& election, Duration span) {
    if (status.is_told_to_stop()) return "it is shutting down";
    // A drained node leads on until another one can.
    if (status.draining && has_candidate(election)) return "it is being drained";
    if (election.heir != protocol::nobody) return "it hands over to " + status.name_of(election.heir);
    if (election.revoking) return "its session is asked to stop";
    if (!status.quorum_linked) return "it has lost its quorum";
    // A lease that is renewed with each heartbeat never gets below half of its length.
    if (election.lease_left < status.lease / 2) return "its lease is not renewed";
    return expected_preemption(status, election, span);
}

}  // namespace

LeaderCheck check_leader(const Status& status, const protocol::ElectionName& election, protocol::Duration span) {
    const ElectionStatus* found = status.find(election);
    if (found == nullptr) return {.why = why_unknown({&status}, election)};
    std::string why = why_not_now(status, *found);
    if (why.empty() && span > Duration{}) why = why_not_for(status, *found, span);
    return {.leads = why.empty(), .why = why};
}

}  // namespace bellwether::cli
