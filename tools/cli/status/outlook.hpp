// What the next failure would change (protocol/forecast.hpp), by the names of hosts and elections.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

struct Succession {
    std::string election;
    std::string leader;  // Now; "" if no node leads.
    std::string next;    // If the host dies; "" if no node would lead.
};

struct HostDeath {
    std::string host;
    bool has_quorum{};  // A majority of the voters is left.
    std::vector<Succession> changes;
};

struct Outlook {
    std::size_t survivable_failures{};
    std::vector<HostDeath> deaths;  // One for each voter.

    // Which node leads the election if its present leader dies; "" if none does.
    [[nodiscard]] std::string heir_of(const std::string& leader, const std::string& election) const;
};

// Looks at one election only, if one is given. Returns nothing if the daemon is of the first release, which does not
// say which nodes may lead.
[[nodiscard]] std::optional<Outlook> outlook_of(const Json& status,
                                                const std::optional<protocol::ElectionName>& election = {});

}  // namespace bellwether::cli
