// How long a candidate waits for votes, and the cool-down: a time in which a node that has failed again and again does
// not campaign, so that other nodes can win. docs/internals/rules.md has the rules (7.10, 7.11, 7.18).
#pragma once

#include <cstddef>

#include "protocol/election/context.hpp"

namespace bellwether::protocol {

class Backoff {
public:
    explicit Backoff(Duration timeout) : timeout_(timeout) {}

    [[nodiscard]] Duration timeout() const { return timeout_; }
    [[nodiscard]] Time cools_down_until() const { return until_; }
    [[nodiscard]] unsigned failures() const { return failures_; }

    void reset_timeout(const Params& params) { timeout_ = params.campaign_timeout; }
    // Doubles the wait for votes, up to one lease, if a voter or this node's disk has not answered in time. Refusals
    // leave the wait as it is, because more time would not change them (7.18).
    void lengthen_timeout(const Params& params, bool is_answer_missing);

    // The node has found a vote for itself on its disk at the start. That campaign may have failed, so it counts as a
    // failure, and the node holds a pre-vote first. Otherwise a daemon in a crash loop would keep the voters
    // busy (7.15).
    void recall_campaign() { failures_ = 1; }
    void fail(const Context& context);
    // Called when another node is heard to lead. Ends the cool-down, and lowers the count of failures to at most
    // one (7.10).
    void forgive(const Context& context);
    void clear_failures() { failures_ = 0; }

private:
    Duration timeout_;
    Time until_ = long_ago;
    unsigned failures_ = 0;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
