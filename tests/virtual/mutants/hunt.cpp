#include <algorithm>

#include "tests/virtual/mutants/mutants.hpp"
#include "tests/virtual/sim/campaign.hpp"
#include "tests/virtual/sim/scenarios.hpp"
#include "tests/virtual/sim/story_files.hpp"

namespace bellwether::mutants {

namespace {

std::vector<sim::Failure> failures(Bug bug, const sim::Options& options, std::uint64_t first, std::uint64_t last,
                                   unsigned jobs) {
    planted_bug = bug;
    const sim::Totals totals = sim::campaign(options, first, last, jobs);
    planted_bug = Bug::none;
    return totals.failures;
}

}  // namespace

std::optional<Catch> hunt(Bug bug, const sim::Options& options, std::uint64_t first, std::uint64_t last,
                          unsigned jobs) {
    // A thread that is ahead may find a later seed first, so a handful is finished before one looks.
    const std::uint64_t handful = jobs == 1 ? 1 : 8 * std::uint64_t{jobs};
    for (std::uint64_t seed = first; seed <= last; seed += handful) {
        for (const sim::Failure& failure : failures(bug, options, seed, std::min(last, seed + handful - 1), jobs)) {
            const std::uint64_t found = failure.options.seed;
            if (failures(Bug::none, options, found, found, 1).empty()) {
                return Catch{found, failure.violation};
            }
        }
    }
    return std::nullopt;
}

std::optional<sim::Options> hunting_ground(std::string_view name) {
    if (name == "calls") return sim::Options{.mix = *sim::mix_named("restarts"), .has_calls = true};
    sim::Options options;
    std::string_view rest = name;
    const auto takes = [&rest](std::string_view word) {
        const bool has_it = rest.starts_with(word);
        if (has_it) rest.remove_prefix(word.size());
        return has_it;
    };
    const bool is_of_gate = takes(gate);
    options.has_workers = takes("workers-");
    options.has_shards = takes("shards-");
    options.has_calls = takes("calls-") || is_of_gate;
    options.has_pauses = takes("pauses-");
    options.has_locks = takes("locks-");
    options.has_circles = takes("circles-");
    if (options.has_circles) {  // A wait counts only after 5 s.
        options.has_locks = true;
        options.duration = std::chrono::minutes{2};
    } else if (options.has_locks) {
        // Their progress is judged after the faults, and busy locks make each second costly.
        options.duration = std::chrono::seconds{1};
        options.nodes = 3;
    }
    if (const auto mix = sim::mix_named(rest)) {
        options.mix = *mix;
        return options;
    }
    if (sim::scenario_named(name) != nullptr) return sim::Options{.scenario = std::string{name}};
    if (const auto story = sim::story_named(is_of_gate ? rest : name)) return sim::Options{.story = story};
    return std::nullopt;
}

std::vector<std::string_view> all_hunting_grounds() {
    std::vector<std::string_view> names;
    for (const sim::NamedScenario& scenario : sim::all_scenarios()) {
        names.push_back(scenario.name);
    }
    for (const auto& story : sim::all_stories()) {
        names.push_back(sim::name_of(*story));
    }
    for (const sim::NamedMix& mix : sim::all_mixes()) {
        names.push_back(mix.name);
    }
    names.insert(names.end(), {"calls", "shards-restarts", "shards-links", "shards-members", "workers-links",
                               "workers-members", "workers-shards-links", "workers-calls-wiped", "pauses-sessions",
                               "workers-locks-handover", "workers-circles-handover"});
    return names;
}

}  // namespace bellwether::mutants
