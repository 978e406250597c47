#include "tools/cli/leader/prospect.hpp"

#include <chrono>
#include <cstdint>

namespace bellwether::cli {

namespace {

std::string present_leader(const Json& election) {
    const std::string leader = text_of(election, "leader");
    return leader.empty() ? "no leader is known" : leader + " leads";
}

std::string why_not_now(const Json& election) {
    if (text_of(election, "role") != "leader") return present_leader(election);
    if (number_of(election, "lease_left_ms") == 0) return "its lease has run out";
    // In an election with sessions, the node leads on behalf of one of them. It leads for none while it hands over from
    // one session to the next.
    if (number_of(election, "sessions") > 0 && number_of(election, "session") == 0)
        return "no session leads at present";
    return "";
}

// Rank alone is no reason: a node that is drained, has stepped down or fails its check is no challenger.
std::string expected_preemption(const Json& election, std::uint64_t span_ms) {
    if (!flag_of(election, "preempt") || number_of(election, "hold_left_ms") >= span_ms) return "";
    const std::string challenger = text_of(election, "challenger");
    return challenger.empty() ? "" : challenger + " outranks it and may take over";
}

std::string why_not_for(const Json& status, const Json& election, std::uint64_t span_ms) {
    if (flag_of(status, "leaving")) return "it is shutting down";
    // A drained node leads on until another one can.
    if (flag_of(status, "draining") && !list_of(election, "candidates").empty()) return "it is being drained";
    if (number_of(election, "heir_id") != 0) return "it hands over to " + text_of(election, "heir");
    if (flag_of(election, "revoking")) return "its session is asked to stop";
    if (!flag_of(status, "quorum_linked")) return "it has lost its quorum";
    // A lease that is renewed with each heartbeat never gets below half of its length.
    if (number_of(election, "lease_left_ms") < number_of(status, "lease_ms") / 2) return "its lease is not renewed";
    return expected_preemption(election, span_ms);
}

}  // namespace

Prospect prospect(const Json& status, const protocol::ElectionName& election, protocol::Duration span) {
    const Json* found = election_of(status, election);
    if (found == nullptr) return {.why = why_unknown({&status}, election)};
    std::string why = why_not_now(*found);
    const auto span_ms = static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::milliseconds>(span).count());
    if (why.empty() && span_ms > 0) why = why_not_for(status, *found, span_ms);
    return {.leads = why.empty(), .why = why};
}

}  // namespace bellwether::cli
