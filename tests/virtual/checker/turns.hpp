// L20: each host that waits for a lock gets its turn. The checker goes by what the callers ask and get, and not by what
// the nodes say.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "protocol/base/types.hpp"
#include "tests/virtual/checker/true_time.hpp"

namespace bellwether::protocol {

class Turns {
public:
    using Report = std::function<void(std::string_view number, const std::string& what)>;
    struct Goal {
        std::set<NodeId> hosts;  // Those that are owed a turn.
        std::size_t most_turns{};  // Of other hosts, while one of them waits.
        // A turn is a run of grants on one host. One that lasts longer counts again, or a host could keep the lock.
        Duration longest_turn{};
    };

    explicit Turns(Report report) : report_{std::move(report)} {}

    void expect(TrueTime now, Goal goal);  // What has passed a host before does not count.
    void excuse(NodeId host) { goal_.hosts.erase(host); }

    // A call waits from `asked` until it is `granted`, or its caller `gave_up`.
    void asked(TrueTime now, NodeId host, const ElectionName& lock);
    void granted(TrueTime now, NodeId host, const ElectionName& lock);
    void gave_up(NodeId host, const ElectionName& lock);

    // Names a host that is owed a turn, and has waited for it since before then; "" if there is none.
    [[nodiscard]] std::string waiting_since(TrueTime then) const;

private:
    struct Wait {
        std::size_t calls{};
        TrueTime since{};  // The first call, or the last grant on this host.
        std::size_t turns_of_others{};
    };
    struct Lock {
        std::map<NodeId, Wait> waits;
        NodeId last_host{};
        TrueTime turn_began{};
    };

    Report report_;
    Goal goal_;
    std::map<ElectionName, Lock> locks_;
};

}  // namespace bellwether::protocol
