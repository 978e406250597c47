#include "tools/run/wait_cause.hpp"

#include <algorithm>
#include <chrono>

namespace bellwether::run {

void WaitCause::hear(const client::Waiting& waiting, bool is_quiet) {
    const bool has_ended = waiting.cause == "not_leading";
    cause_ = has_ended ? "" : waiting.text;
    line_ = has_ended && !was_said() ? "" : waiting.text;
    is_urgent_ = was_said() || (waiting.cause == "paused" && !is_quiet);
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

void WaitCause::say_if_due(protocol::Time now, Voice& voice) {
    if (now < next_deadline()) return;
    voice.say(line_ + "; waiting");
    note_said();
}

}  // namespace bellwether::run
