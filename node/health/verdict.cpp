#include "node/health/verdict.hpp"

#include <algorithm>

namespace bellwether::node {

using protocol::Health;
using protocol::Time;

namespace {

// For the news to travel, and for hosts that are busy.
constexpr protocol::Duration margin = std::chrono::milliseconds{100};

}  // namespace

// A failure that all hosts share must move no leader. So a host is not chosen from its first failure on, and a leader
// makes room only when the others have had the time for one: the rest of an interval, and a check.
Verdict::Verdict(const HealthCheck& check, Health health)
    : time_for_others_(check.time_for_others.value_or(check.interval + check.timeout + margin)),
      rise_(check.rise),
      fall_(check.fall),
      needed_(health == Health::unsure ? 1 : check.rise),
      health_(health) {}

Health Verdict::note(Time time, bool passed) {
    passed ? note_success() : note_failure(time);
    return health_;
}

void Verdict::note_success() {
    failures_ = 0;
    if (++successes_ >= needed_) health_ = Health::passes;
}

void Verdict::note_failure(Time time) {
    successes_ = 0;
    needed_ = rise_;
    if (failures_++ == 0) failing_since_ = time;
    const bool is_sure = failures_ >= fall_ && time >= failing_since_ + time_for_others_;
    health_ = is_sure ? Health::fails : std::max(health_, Health::unsure);
}

}  // namespace bellwether::node
