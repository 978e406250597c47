// What is wrong in a mesh. This is the only place that judges it: the command line, /mesh, the page and the metrics
// show what findings() returns. codes.hpp has the kinds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/findings/codes.hpp"
#include "protocol/msgpack/map_writer.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

[[nodiscard]] std::string_view to_string(Severity severity);

struct Finding {
    Finding(FindingCode kind, std::string what, std::string step = {});

    // The same finding, with one thing changed.
    [[nodiscard]] Finding as(Severity other) &&;
    [[nodiscard]] Finding on(std::string about_host) &&;
    [[nodiscard]] Finding of(std::vector<ElectionName> about_elections) &&;

    [[nodiscard]] Finding about_voter(std::string name, std::string fault_of_it) &&;
    [[nodiscard]] Finding stopping(std::vector<ElectionName> stopped) &&;

    // It is not that a leader lacks: leaders or their tokens cannot be trusted.
    [[nodiscard]] bool is_unsafe() const { return alert == "InDanger"; }

    Severity severity;
    std::string code;
    std::string_view alert;
    std::string sentence;  // What is wrong. Up to its first colon, it is fit for a headline.
    std::string remedy;    // What to do; "" if nothing needs to be done.
    std::string host{};    // Only where that host may tell the same with more details.
    std::vector<ElectionName> elections{};
    std::string election{};  // For an alert to name. Only some codes have one, as docs/alerts.md says.

    // The rest is for for_people().
    std::string voter{};  // Findings of one code that differ only in this are told once,
    std::string fault{};  // if this is the same, too.
    std::vector<ElectionName> stops{};  // It is why these have no leader, or have lost one.
    std::string gist{};  // It may follow from such a cause, and is told in these few words then.
    bool may_follow{};  // The same, without a word.
    bool is_aside{};  // Its advice concerns only a mesh that has another fault.
};
using Findings = std::vector<Finding>;

void write_findings(MapWriter& map, const Findings& found, std::string_view key = "findings");

// All that one node can tell, the worst first. A healthy mesh has none.
[[nodiscard]] Findings findings(const Status& status);

// The same, and what other nodes of the mesh know only of themselves.
[[nodiscard]] Findings findings(const Status& status, const std::vector<const Status*>& others);

// As a person wants to read them: each cause once and first, without what follows from it. Programs get all.
[[nodiscard]] Findings for_people(Findings found);

[[nodiscard]] Finding finding_of(const std::string& host, const Trouble& trouble);

// What to do if the file drops so many silent voters that the rest cannot agree to that; "" otherwise.
[[nodiscard]] std::string remedy_for_stuck_change(const Status& status);

// Says what it means that a heartbeat of so many bytes takes several packets; "" if it takes one.
[[nodiscard]] std::string about_packets(std::size_t heartbeat);

}  // namespace bellwether::protocol
