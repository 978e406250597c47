#include <algorithm>
#include <string>
#include <vector>

#include "protocol/status/looks.hpp"
#include "protocol/status/outlook.hpp"
#include "protocol/wording.hpp"

namespace bellwether::protocol {

namespace {

// A node that too few others hear may hear a leader, which has its majority without this one.
bool follows_all_leaders(const Status& status) {
    const auto& all = status.elections;
    return std::any_of(all.begin(), all.end(), [](const ElectionStatus& each) { return each.leader != nobody; }) &&
           std::none_of(all.begin(), all.end(), [&](const ElectionStatus& each) { return status.lacks_leader(each); });
}

// What keeps this node from leading says most if no node leads.
Finding without_leader(const Status& status, const ElectionStatus& election) {
    const bool knows_why = status.voter && !election.hindrance.empty();
    return {Severity::critical, "no_leader",
            election.name.str() + " has no leader" + (knows_why ? "; " + status.name + " says: " + election.hindrance : ""),
            "if this lasts, `bellwether status` on the other hosts says what keeps them from leading"};
}

}  // namespace

void look_at_leaders(Findings& found, const Status& status) {
    const std::size_t linked = status.voter ? status.linked : status.voters_up();
    if (linked < status.quorum) {
        found.push_back({follows_all_leaders(status) ? Severity::warning : Severity::critical, "no_majority",
                         status.name + " is linked to no majority: " + amount(linked, "voter") + " of " +
                             text(status.voters) + ", and " + text(status.quorum) + " are needed",
                         "start the missing voters, or repair the network between them"});
        return;
    }
    for (const ElectionStatus& election : status.elections) {
        if (status.lacks_leader(election)) found.push_back(without_leader(status, election));
    }
}

// Elections that only one node may lead. If the majority is at risk, other findings say why.
void look_at_successors(Findings& found, const Status& status) {
    const auto outlook = outlook_of(status);
    if (!outlook) return;
    for (const HostDeath& death : outlook->deaths) {
        std::vector<std::string> elections;
        for (const Succession& change : death.changes) {
            if (death.has_quorum && change.next.empty()) elections.push_back(change.election);
        }
        if (elections.empty()) continue;
        found.push_back({Severity::warning, "no_successor", "only " + death.host + " may lead " + joined(elections),
                         "let another host lead: start the job there, undrain it, or give it a priority above 0"});
    }
}

}  // namespace bellwether::protocol
