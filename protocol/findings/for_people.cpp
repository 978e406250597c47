// One closed port makes many true findings. A person needs the port, and a program needs them all.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/findings/findings.hpp"
#include "protocol/findings/phrases.hpp"

namespace bellwether::protocol {

namespace {

Findings with_each_fault_once(Findings found) {
    Findings kept;
    std::vector<std::vector<std::string>> other_voters;
    for (Finding& next : found) {
        const auto same = std::ranges::find_if(kept, [&](const Finding& told) {
            return !told.voter.empty() && !next.voter.empty() && told.code == next.code && told.fault == next.fault;
        });
        if (same == kept.end()) {
            kept.push_back(std::move(next));
            other_voters.emplace_back();
        } else {
            other_voters[static_cast<std::size_t>(same - kept.begin())].push_back(next.voter);
        }
    }
    for (std::size_t i = 0; i < kept.size(); ++i) {
        if (other_voters[i].empty()) continue;
        std::ranges::sort(other_voters[i]);
        kept[i].sentence = with_detail(kept[i].sentence, "the same holds for " + joined(other_voters[i]));
        if (!kept[i].remedy.empty()) kept[i].remedy += "; do the same for " + joined(other_voters[i]);
    }
    return kept;
}

// A consequence that names no election concerns the whole host.
bool follows_from(const Finding& effect, const Finding& cause) {
    if (cause.code == "host_silent") return effect.code == "link_down" && effect.host == cause.host;
    const auto is_stopped = [&](const ElectionName& name) { return std::ranges::contains(cause.stops, name); };
    // Failed runs follow only from work that fails. Such work also explains why its own elections have no leader.
    const bool is_of_work = cause.code == "job_failed";
    const bool may_follow = effect.gist.empty() ? effect.may_follow && is_of_work == (effect.code == "job_failed")
                                                : !is_of_work || !effect.elections.empty();
    return may_follow && &effect != &cause && !cause.stops.empty() && std::ranges::all_of(effect.elections, is_stopped);
}

// A cause is as grave as the worst thing that follows from it.
Findings without_consequences(Findings found) {
    std::vector<bool> is_told(found.size());
    std::vector<std::vector<std::string>> gists(found.size());
    for (std::size_t cause = 0; cause < found.size(); ++cause) {
        for (std::size_t effect = 0; effect < found.size() && !is_told[cause]; ++effect) {
            if (is_told[effect] || !gists[effect].empty() || !follows_from(found[effect], found[cause])) continue;
            is_told[effect] = true;
            found[cause].severity = std::max(found[cause].severity, found[effect].severity);
            if (!found[effect].gist.empty()) gists[cause].push_back(found[effect].gist);
        }
    }
    Findings kept;
    for (std::size_t i = 0; i < found.size(); ++i) {
        if (!gists[i].empty()) found[i].sentence = with_detail(found[i].sentence, "so " + joined(gists[i]));
        if (!is_told[i]) kept.push_back(std::move(found[i]));
    }
    return kept;
}

}  // namespace

Findings for_people(Findings found) {
    const bool is_well =
        std::ranges::all_of(found, [](const Finding& each) { return each.severity == Severity::info; });
    const bool is_any_silent = std::ranges::any_of(found, [](const Finding& each) { return each.alert == "LinkDown"; });
    std::erase_if(found, [&](const Finding& each) { return each.code == "large_heartbeat" && !is_any_silent; });
    for (Finding& each : found) {
        if (each.is_aside && is_well) each.remedy.clear();
    }
    found = without_consequences(with_each_fault_once(std::move(found)));
    std::ranges::stable_sort(found, [](const Finding& a, const Finding& b) { return a.severity > b.severity; });
    return found;
}

}  // namespace bellwether::protocol
