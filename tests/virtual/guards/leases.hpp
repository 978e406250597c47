// The guards of the steps count, win, give_deadline and depose. They keep the longest lease that the model's `count`
// allows, so a voter that counts more is seen when it wins, gives a deadline, or leads on after the end of that lease.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "tests/virtual/guards/life.hpp"

namespace bellwether::guards {

class LeaseGuards {
public:
    void begin(Step& step);
    void check(Step& step, const protocol::Action& action);
    void end(Step& step);

private:
    struct Count {
        std::uint64_t request{};
        std::set<NodeId> grants{};
        std::map<NodeId, Time> until{};
        Time kept_until = protocol::long_ago;  // By the lists before.
    };

    [[nodiscard]] Time lease_until(const Life& life, const ElectionName& election) const;
    void count_grant(const Life& life, const protocol::VoteReply& reply);
    void count_support(const Life& life, const protocol::Heartbeat& heartbeat);
    void count(const Life& life, const ElectionName& election, NodeId voter, Sent echo, Duration lease);
    void decide(Step& step, const protocol::Decision& decision);
    void tell(Step& step, const protocol::session::FromNode& message);

    std::map<ElectionName, Count> counts_;
    std::vector<ElectionName> run_out_;  // Before the event of this step.
};

}  // namespace bellwether::guards
