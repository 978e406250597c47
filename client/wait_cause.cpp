#include "client/wait_cause.hpp"

#include <algorithm>
#include <chrono>

namespace bellwether::client {

void WaitCause::hear(const Waiting& waiting, bool is_quiet) {
    const bool has_ended = waiting.cause == "not_leading";
    cause_ = has_ended ? "" : waiting.text;
    line_ = has_ended && !was_said() ? "" : waiting.text;
    is_urgent_ = was_said() || waiting.is_in_circle || (waiting.cause == "paused" && !is_quiet);
}

// The daemon tells a new session the cause again. If it has just restarted, it has not heard the voters yet.
void WaitCause::note_join(protocol::Time now) {
    constexpr protocol::Duration time_for_links = std::chrono::seconds{5};
    cause_ = line_ = "";
    silent_until_ = std::max(silent_until_, now + time_for_links);
}

protocol::Time WaitCause::next_deadline() const {
    if (line_.empty() || line_ == said_) return protocol::never;
    return is_urgent_ ? protocol::long_ago : silent_until_;
}

std::optional<std::string> WaitCause::take_line(protocol::Time now) {
    if (now < next_deadline()) return std::nullopt;
    note_said();
    return line_ + "; waiting";
}

}  // namespace bellwether::client
