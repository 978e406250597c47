// The words for work that did not stop within its grace, the time that it gets to stop in a hand-over. The reply to an
// operator, the history and the status share these words, so that they agree.
#pragma once

#include <string>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

[[nodiscard]] inline bool is_worth_report(Duration killed_after, Overrun overrun) {
    return killed_after > Duration{} || is_cut_short(killed_after, overrun);
}

// A leader tells of a kill when it lets go. It tells of a cut at once, since it may exit without letting go (11.22).
[[nodiscard]] inline bool tells_of_kill(const ElectionView& view) {
    const Duration after = std::chrono::milliseconds{view.remarks.killed_after_ms};
    if (view.stands == Stands::leading) return is_cut_short(after, view.remarks.overrun);
    return view.stands == Stands::none && is_worth_report(after, view.remarks.overrun);
}

// For example: "the work of tasks had not stopped within 5 s, and was killed".
[[nodiscard]] inline std::string kill_text(const std::string& work, Duration killed_after, Overrun overrun) {
    if (is_cut_short(killed_after, overrun)) return work + " was cut short";
    const std::string late = work + " had not stopped within " + text(killed_after);
    switch (overrun) {
        case Overrun::interrupted: return late + ", and was interrupted";
        case Overrun::ran_on: return late + ", and lost its lease while it still ran";
        case Overrun::killed: break;
    }
    return late + ", and was killed";
}

inline constexpr const char* remedy_for_kill =
    "raise --grace of `run`, or the grace of the package, above its longest task";

}  // namespace bellwether::protocol
