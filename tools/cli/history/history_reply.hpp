// A daemon's answer to `history`, as its JSON: docs/control.md lists the fields.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "client/control.hpp"
#include "protocol/base/types.hpp"
#include "tools/cli/source/source.hpp"
#include "tools/cli/text/json_fields.hpp"

namespace bellwether::cli {

// The daemon waits up to a second for the other nodes.
inline constexpr std::chrono::milliseconds history_timeout{5000};

struct HistoryReply {
    std::vector<Json> changes;  // Of one election, one set of shards or all, oldest first.
    std::vector<std::string> elections;  // All that have changes; shards by the name of their set.
    std::vector<std::string> silent;     // Voters that have not answered.
};

// With a term, a daemon may tell only the change that began it, or for 0 the newest one. Throws Failure if the daemon
// cannot be asked.
[[nodiscard]] HistoryReply ask_history(const Source& source, const std::optional<protocol::ElectionName>& election,
                                       std::optional<protocol::Term> term = {});

// Why there are no changes.
[[nodiscard]] std::string why_empty(const HistoryReply& reply, const std::optional<protocol::ElectionName>& election);

// The sentence about the nodes that have not answered; "" if all have.
[[nodiscard]] std::string about_silence(const HistoryReply& reply);

}  // namespace bellwether::cli
