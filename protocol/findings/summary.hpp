// A mesh in one line, and what is wrong in it: the headline of `status` and of the web page.
#pragma once

#include <string>
#include <vector>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/status/remark.hpp"

namespace bellwether::protocol {

struct Summary {
    Severity severity{};  // Of the worst finding.
    Remark state;  // What follows the name of the mesh: "is well", "lacks a leader".
    std::string work;  // "alpha leads"; "" on a worker that knows no voter yet.
    std::string hosts;  // "3 of 3 voters are up, failure tolerance 1"
    Findings findings;  // The worst first.
    std::string numbers;  // "voters_up=3 voters=3 survivable_failures=1", as monitoring plugins append them.
    std::vector<std::string> idle{};  // The elections that have no process, and need none.
    std::vector<std::string> not_voting{};  // The voters that are up, and cannot vote yet.
    bool is_waking{};  // As in the status.

    [[nodiscard]] std::string facts() const;  // `work` and `hosts`.
    // A silent host is no fault while its lease runs, but the mesh is not known to be well. Nor is it after a freeze.
    [[nodiscard]] bool is_in_doubt() const;
};

// `others` add what they know only of themselves. A worker has no forecast.
[[nodiscard]] Summary summary_of(const Status& best, const std::vector<const Status*>& others,
                                 const MeshForecast* forecast);

[[nodiscard]] Tone tone_of(Severity severity);

}  // namespace bellwether::protocol
