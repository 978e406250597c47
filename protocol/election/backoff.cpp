#include "protocol/election/backoff.hpp"

#include <algorithm>

namespace bellwether::protocol {

void Backoff::lengthen_timeout(const Params& params, bool is_answer_missing) {
    if (is_answer_missing) {
        timeout_ = std::min(2 * timeout_, params.lease);
    }
}

void Backoff::fail(const Context& context) {
    ++failures_;
    if (failures_ >= failures_before_cooldown) {
        constexpr unsigned most_doublings = 2;
        const unsigned doublings = std::min(failures_ - failures_before_cooldown, most_doublings);
        const Host& host = context.host;
        // Each rank waits for a different time. Otherwise two nodes that do not hear each other would campaign at the
        // same moment again, and split the votes each time (7.10).
        const Duration wait = host.params().brief(host.params().lease) * (1U << doublings) +
                              host.setup.better_voters() * host.campaign_timeout();
        context.decide({.rule = Rule::cool_down, .span = wait, .have = failures_});
        until_ = host.now + wait;
    }
}

void Backoff::forgive(const Context& context) {
    if (context.host.now < until_) {
        context.decide({.rule = Rule::cool_down_over});
    }
    until_ = long_ago;
    // A node that has failed keeps one failure, so it still holds a pre-vote before its next campaign (7.10, 7.12).
    failures_ = std::min(failures_, 1U);
}

}  // namespace bellwether::protocol
