// A mesh in one line, and what is wrong in it.
#pragma once

#include <string>
#include <vector>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/mesh_forecast.hpp"
#include "tools/cli/status/mesh_table.hpp"

namespace bellwether::cli {

struct Summary {
    protocol::Severity severity{};  // Of the worst finding.
    std::string facts;    // "alpha leads, 3 of 3 voters are up, failure tolerance 1"
    protocol::Findings findings;  // The worst first.
    std::string numbers;  // "voters_up=3 voters=3 survivable_failures=1", as monitoring plugins append them.
    std::vector<std::string> idle{};  // The elections that have no process, and need none.
    std::vector<std::string> not_voting{};  // The voters that are up, and cannot vote yet.
    bool is_of_worker{};  // No voter was asked.
};

// At least one node answered.
[[nodiscard]] Summary summary_of(const std::vector<Account>& accounts, const protocol::MeshForecast* forecast);

// The verdict with the facts, and each finding with its remedy, for the worst ones only unless `all`.
[[nodiscard]] std::string headline(const std::string& cluster, const Summary& summary, const Screen& screen, bool all);

// Those lines alone.
[[nodiscard]] std::string finding_lines(const protocol::Findings& found, const Screen& screen, bool all);

// For --check, which monitoring systems call: "WARNING - demo: charlie has been silent for 3 s; alpha leads, ..."
struct Verdict {
    int exit_status{};
    std::string line;
};
[[nodiscard]] Verdict verdict(const std::string& cluster, const Summary& summary);
[[nodiscard]] Verdict verdict(const client::NoReply& none);

}  // namespace bellwether::cli
