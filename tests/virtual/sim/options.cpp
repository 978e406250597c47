#include "tests/virtual/sim/options.hpp"

#include <algorithm>

#include "tests/virtual/sim/plan.hpp"

namespace bellwether::sim {

const std::vector<NamedMix>& all_mixes() {
    static const std::vector<NamedMix> mixes{
        {Mix::general, "general", "everything: 1-9 voters, observers, several elections"},
        {Mix::slow, "slow", "pairs of nodes with slow, lossy links between them"},
        {Mix::handover, "handover", "step-downs, transfers, drains and preemption, to and fro"},
        {Mix::restarts, "restarts", "three nodes that die and restart, also in loops"},
        {Mix::wiped, "wiped", "disks that are replaced by empty ones"},
        {Mix::restored, "restored", "a disk that is put back to an older state, again and again"},
        {Mix::two, "two", "meshes of two nodes, and of one"},
        {Mix::minority, "minority", "a disturbed minority must change neither leader nor term"},
        {Mix::clocks, "clocks", "clocks outside their bound; S2 is not promised there"},
        {Mix::boot, "boot", "the first boot of a mesh under faults"},
        {Mix::sessions, "sessions", "processes that stand through their nodes, die, hang and do not stop in time"},
        {Mix::heirs, "heirs", "the same with clocks at the ends of their bound, and hosts that are cut off"},
        {Mix::drift, "drift", "clocks at the ends of their bound, and leaders that are cut off"},
        {Mix::leases, "leases", "each node has another D, and restarts with another one"},
        {Mix::hosts, "hosts", "leases from 25 ms to 20 s, unequal heartbeats, wrong times of day"},
        {Mix::hours, "hours", "elections that are forgotten after an hour, and come again"},
        {Mix::brief, "brief", "short sessions, short restarts, short cuts of one channel"},
        {Mix::partial, "partial", "some ways, channels and connections are gone for good"},
        {Mix::wishes, "wishes", "the same as handover, with health checks that fail and priorities that change"},
        {Mix::members, "members", "voters that come and go while the mesh leads"},
        {Mix::strangers, "strangers", "new hosts with empty disks, which the files of the old ones do not have yet"},
        {Mix::stories, "stories", "the histories of tests/virtual/sim/stories with other moments, nodes and numbers"},
        {Mix::links, "links", "many links that break and heal, each for about a lease, and short restarts"},
        {Mix::rolling, "rolling", "voters restart in turn on a sound network, and the worker that leads must stay"},
        {Mix::patient, "patient", "the same as sessions, with a lease of 18 s, and outages of 5 to 30 s"},
    };
    return mixes;
}

std::string_view name_of(Mix mix) {
    const auto& mixes = all_mixes();
    return std::ranges::find_if(mixes, [&](const NamedMix& named) { return named.mix == mix; })->name;
}

std::optional<Mix> mix_named(std::string_view name) {
    for (const NamedMix& named : all_mixes()) {
        if (named.name == name) return named.mix;
    }
    return std::nullopt;
}

std::string arguments(const Options& options) {
    std::string text = "--seed " + std::to_string(options.seed);
    if (options.story) {
        text += " --story " + options.story->file;
    } else if (!options.scenario.empty()) {
        text += " --scenario " + options.scenario;
    } else if (options.mix != Mix::general) {
        text += " --mix " + std::string{name_of(options.mix)};
    }
    if (options.duration != Options{}.duration) {
        text += " --duration " + std::to_string(options.duration / 1ms) + "ms";
    }
    if (options.has_calls) text += " --calls";
    if (options.has_shards) text += " --shards";
    if (options.has_workers) text += " --workers";
    if (options.has_pauses) text += " --pauses";
    if (options.has_locks) text += " --locks";
    if (options.has_circles) text += " --circles";
    if (options.asks_early) text += " --ask-early";
    if (options.hashes_status) text += " --status";
    if (options.nodes != 0) {
        text += " --nodes " + std::to_string(options.nodes);
    }
    if (options.voters != 0) {
        text += " --voters " + std::to_string(options.voters);
    }
    if (options.only_faults) {
        text += " --only-faults ";
        for (std::size_t i = 0; i < options.only_faults->size(); ++i) {
            text += (i == 0 ? "" : ",") + std::to_string((*options.only_faults)[i]);
        }
        if (options.only_faults->empty()) {
            text += "none";
        }
    }
    return text;
}

}  // namespace bellwether::sim
