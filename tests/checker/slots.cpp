#include "tests/checker/slots.hpp"

#include <algorithm>
#include <string>

namespace bellwether::protocol {

void Slots::started(NodeId node, const ElectionName& job, const jobs::Slot& slot, bool is_repetition) {
    if (!started_.insert(name_of(job, slot)).second && !is_repetition) {
        report_("S13", "the slot of " + slot.text() + " starts a second time, on " + std::to_string(node.value));
    }
}

void Slots::must_be_known(NodeId node, const std::vector<NodeId>& voters, const ElectionName& job,
                          const jobs::Slot& slot) {
    const Name missed = name_of(job, slot);
    const auto knowing = std::ranges::count_if(voters, [&](NodeId voter) { return recorded_[missed].contains(voter); });
    if (started_.contains(missed) || 2 * static_cast<std::size_t>(knowing) > voters.size()) return;
    report_("S14", std::to_string(node.value) + " saw the slot of " + slot.text() +
                       " missed and has reached a majority, which has no record of it");
}

void Slots::is_on_disk(NodeId node, const jobs::Write& write) {
    for (const jobs::Record& record : write.changed) {
        if (record.is_run() || !record.details.reason.empty())
            recorded_[name_of(record.election, record.slot)].insert(node);
    }
}

}  // namespace bellwether::protocol
