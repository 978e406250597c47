#include "protocol/core/lease.hpp"

#include <algorithm>

namespace bellwether::protocol {

void Lease::count(NodeId voter, Sent echo, Duration worth) {
    if (echo >= since_) {
        Time& until = until_.try_emplace(voter, long_ago).first->second;
        until = std::max(until, at_ns(echo.value) + worth);
    }
}

Time Lease::until(const Quorum& quorum, NodeId self, Time now) const {
    const Time by_this_list = quorum.lasts([&](NodeId voter) {
        if (voter == self) {
            return now + counted_;
        }
        const auto promise = until_.find(voter);
        return promise == until_.end() ? long_ago : promise->second;
    });
    return std::max(by_this_list, kept_until_);
}

}  // namespace bellwether::protocol
