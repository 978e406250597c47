// Why attempts to connect fail. ZeroMQ does not tell, but a host that refuses a connection does so at once, and one
// that is off or behind a firewall lets the time pass.
#pragma once

#include <string>

#include "protocol/base/time.hpp"

namespace bellwether::node {

class Attempts {
public:
    // An attempt ends after `patience`; 0 means that only the kernel ends it.
    explicit Attempts(protocol::Duration patience) : patience_{patience} {}

    void begin(protocol::Time at) { began_ = at; }
    void fail(protocol::Time now);

    // Whether the present attempt has lasted as long as it may.
    [[nodiscard]] bool is_overdue(protocol::Time now) const;

    // "connection refused", "no answer", or "" before the first failure.
    [[nodiscard]] std::string why(protocol::Time now, const std::string& address) const;
    [[nodiscard]] bool are_unanswered(protocol::Time now, const std::string& address) const;

private:
    protocol::Duration patience_;
    protocol::Time began_{};
    protocol::Time unanswered_ = protocol::long_ago;  // The last attempt that got no answer.
    bool has_failed_ = false;
};

}  // namespace bellwether::node
