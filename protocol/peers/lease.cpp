#include "protocol/peers/lease.hpp"

#include <algorithm>

namespace bellwether::protocol {

void Lease::count(NodeId voter, Sent echo, Duration worth) {
    if (echo >= since_) {
        Time& until = until_.try_emplace(voter, long_ago).first->second;
        until = std::max(until, at_ns(echo.value) + worth);
    }
}

Time Lease::promised_by(NodeId voter) const {
    const auto promise = until_.find(voter);
    return promise == until_.end() ? long_ago : promise->second;
}

Time Lease::until(const Quorum& quorum, NodeId self, Time now) const {
    const Time by_this_list =
        quorum.lasts([&](NodeId voter) { return voter == self ? now + counted_ : promised_by(voter); });
    return std::max(by_this_list, kept_until_);
}

}  // namespace bellwether::protocol
