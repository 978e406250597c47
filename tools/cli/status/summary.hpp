// A mesh in one line, and what is wrong in it.
#pragma once

#include <string>
#include <vector>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/findings/summary.hpp"
#include "tools/cli/status/mesh_table.hpp"

namespace bellwether::cli {

// At least one node answered.
[[nodiscard]] protocol::Summary summary_of(const std::vector<Account>& accounts,
                                           const protocol::MeshForecast* forecast);

// The verdict with the facts, and each finding with its remedy, for the worst ones only unless `all`.
[[nodiscard]] std::string headline(const std::string& cluster, const protocol::Summary& summary, const Screen& screen,
                                   bool all);

// Those lines alone.
[[nodiscard]] std::string finding_lines(const protocol::Findings& found, const Screen& screen, bool all);

// For --check, which monitoring systems call: "WARNING - demo: charlie has been silent for 3 s; alpha leads, ..."
struct Verdict {
    int exit_status{};
    std::string line;
};
[[nodiscard]] Verdict verdict(const std::string& cluster, const protocol::Summary& summary);
[[nodiscard]] Verdict verdict(const client::NoReply& none);

}  // namespace bellwether::cli
