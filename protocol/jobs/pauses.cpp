#include "protocol/jobs/pauses.hpp"

#include <algorithm>
#include <string>

namespace bellwether::protocol::jobs {

namespace {

Records open_ones_of(Records marks) {
    std::erase_if(marks, [](const Record* mark) { return !mark->is_open_pause(); });
    std::ranges::stable_sort(marks, {}, [](const Record* pause) { return pause->mark.made_at; });
    return marks;
}

}  // namespace

Records open_pauses(const Ledger& ledger) {
    Records all;
    for (const ElectionName& name : ledger.paused_names()) {
        const Records of_name = ledger.marks_of(name);
        all.insert(all.end(), of_name.begin(), of_name.end());
    }
    return open_ones_of(all);
}

Records open_pauses(const Ledger& ledger, const ElectionName& name) { return open_ones_of(ledger.marks_of(name)); }

std::optional<TimeOfDay> resumed_at(const Ledger& ledger, const ElectionName& name) {
    std::optional<TimeOfDay> last;
    for (const Record* mark : ledger.marks_of(name)) {
        if (mark->mark.kind == MarkKind::pause && !mark->is_open_pause()) last = std::max(last, {mark->since});
    }
    return last;
}

std::string pause_text(const Record& pause) {
    const Mark& mark = pause.mark;
    return pause.election.str() + " is paused" + (mark.user.empty() ? "" : " by " + mark.user) + " on " + mark.host +
           " since " + time_text(mark.made_at) + (mark.until == TimeOfDay{} ? "" : " until " + time_text(mark.until)) +
           (pause.details.text.empty() ? "" : ": " + pause.details.text);
}

}  // namespace bellwether::protocol::jobs
