#include "protocol/jobs/pauses.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace bellwether::protocol::jobs {

namespace {

Records pauses_among(Records marks) {
    std::erase_if(marks, [](const Record* mark) { return mark->mark.kind != MarkKind::pause; });
    std::ranges::stable_sort(marks, {}, [](const Record* pause) { return pause->mark.made_at; });
    return marks;
}

Records open_ones_of(Records marks) {
    std::erase_if(marks, [](const Record* mark) { return !mark->is_open_pause(); });
    return pauses_among(std::move(marks));
}

}  // namespace

Records open_pauses(const Ledger& ledger) {
    Records all;
    for (const ElectionName& name : ledger.paused_names()) {
        const Records of_name = ledger.marks_of(name);
        all.append_range(of_name);
    }
    return open_ones_of(all);
}

Records open_pauses(const Ledger& ledger, const ElectionName& name) { return open_ones_of(ledger.marks_of(name)); }

Records all_pauses(const Ledger& ledger, const ElectionName& name) { return pauses_among(ledger.marks_of(name)); }

Records without_paused_calls(const Ledger& ledger, const ElectionName& job) {
    Records records = ledger.of(job);
    for (const Record* pause : all_pauses(ledger, job)) {
        std::erase_if(records, [&](const Record* note) {
            const bool is_in_pause =
                note->since > pause->mark.made_at && (pause->is_open_pause() || note->since < pause->since);
            return note->is_note() && !note->is_declaration() && is_in_pause;
        });
    }
    return records;
}

std::optional<TimeOfDay> resumed_at(const Ledger& ledger, const ElectionName& name) {
    std::optional<TimeOfDay> last;
    for (const Record* mark : ledger.marks_of(name)) {
        if (mark->mark.kind == MarkKind::pause && !mark->is_open_pause()) last = std::max(last, {mark->since});
    }
    return last;
}

PauseStatus status_of_pause(const Record& pause) {
    const auto unix_s = [](TimeOfDay time) { return static_cast<std::uint64_t>(time.time_since_epoch().count()); };
    const Mark& mark = pause.mark;
    return {pause.election, mark.user, mark.host, pause.details.text, unix_s(mark.made_at), unix_s(mark.until)};
}

std::string pause_text(const PauseStatus& pause) {
    const auto time = [](std::uint64_t unix_s) { return time_text(TimeOfDay{Seconds{unix_s}}); };
    return pause.name.str() + " is paused" + (pause.user.empty() ? "" : " by " + pause.user) + " on " + pause.host +
           " since " + time(pause.since) + (pause.until == 0 ? "" : " until " + time(pause.until)) +
           (pause.reason.empty() ? "" : ": " + pause.reason);
}

}  // namespace bellwether::protocol::jobs
