// The guards of the steps campaign, judge, grant, hear_claim, support, hear_letting_go, run_out and publish.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "tests/virtual/guards/life.hpp"

namespace bellwether::guards {

class VoteGuards {
public:
    explicit VoteGuards(protocol::Durable stored) : found_{std::move(stored)} {}

    void check(Step& step, const protocol::Action& action);

private:
    struct Seat {
        Term term{};
        Instance vote{};
        Instance bound_to{};  // Another host. A life that stands is bound to itself.
        Sent bound_by{};
        std::optional<protocol::VoteRequest> refused{};  // As `bound`, so it may be judged again (11.6).
    };
    using RequestId = std::pair<Instance, std::uint64_t>;

    Seat& seat_in(const Life& life, const ElectionName& election);
    void decide(Step& step, const protocol::Decision& decision);
    void campaign(Step& step, const protocol::Decision& decision);
    void judge(Step& step, const protocol::Decision& decision);
    void grant(Step& step, NodeId to, const protocol::VoteReply& reply);
    void hear_claim(Step& step, const protocol::Decision& decision);
    void hear_letting_go(Step& step, const protocol::Decision& decision);
    void publish(Step& step, const protocol::Heartbeat& heartbeat);
    void promise(Instance to, Time until);

    protocol::Durable found_;  // At the start.
    std::map<ElectionName, Seat> seats_;
    std::map<Instance, Time> promised_until_;  // By the acks and grants that have left.
    std::map<RequestId, Sent> owed_;  // With the time of the request.
    std::set<RequestId> probes_;
};

}  // namespace bellwether::guards
