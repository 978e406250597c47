#include "client/belief.hpp"

#include <algorithm>
#include <tuple>

namespace bellwether::client {

using protocol::Announcement;
using protocol::Time;

namespace {

bool is_older(const Announcement& a, const Announcement& b) {
    return std::tie(a.incarnation, a.seq) < std::tie(b.incarnation, b.seq);
}

}  // namespace

Belief::Effect Belief::hear(const Announcement& announcement, Time now) {
    if (last_ && is_older(announcement, *last_)) return Effect::outdated;
    const bool same = fresh_ && says_the_same(announcement, *last_);
    last_ = Announcement{announcement};  // An exception must not leave half of it.
    heard_ = now;
    fresh_ = true;
    // If the deadline of the announcement has already passed, expire() reports the change to "unknown".
    return same ? Effect::repeated : Effect::changed;
}

Time Belief::until() const {
    if (!fresh_) return protocol::never;
    return std::min(heard_ + silence_limit, last_->valid_until.value_or(protocol::never));
}

bool Belief::expire(Time now) {
    if (now < until()) return false;
    fresh_ = false;
    return true;
}

bool Belief::may_act(Time now) const {
    if (!fresh_ || !last_->is_leader || !last_->valid_until) return false;
    return last_->clock <= now && now < std::min(*last_->valid_until, until());
}

}  // namespace bellwether::client
