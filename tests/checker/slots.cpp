#include "tests/checker/slots.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace bellwether::protocol {

void Slots::started(const Instance& daemon, const std::vector<NodeId>& voters, const ElectionName& job,
                    const jobs::Slot& slot, bool is_repetition) {
    if (!started_.insert(name_of(job, slot)).second && !is_repetition) {
        report_("S13", "the slot of " + slot.text() + " starts a second time, on " + std::to_string(daemon.node.value));
    }
    for (const Name& missed : std::exchange(unstarted_[daemon], {})) {
        const auto knowing =
            std::ranges::count_if(voters, [&](NodeId node) { return recorded_[missed].contains(node); });
        if (started_.contains(missed) || 2 * static_cast<std::size_t>(knowing) > voters.size()) continue;
        report_("S14", std::to_string(daemon.node.value) + " saw the slot of " +
                           jobs::time_text(std::get<jobs::TimeOfDay>(missed)) +
                           " missed and has reached a majority, which has no record of it");
    }
}

void Slots::call_ended(const Instance& daemon, const ElectionName& job, const jobs::Slot& slot) {
    unstarted_[daemon].insert(name_of(job, slot));
}

void Slots::is_on_disk(NodeId node, const jobs::Write& write) {
    for (const jobs::Record& record : write.changed) {
        if (record.is_run() || !record.details.reason.empty())
            recorded_[name_of(record.election, record.slot)].insert(node);
    }
}

}  // namespace bellwether::protocol
