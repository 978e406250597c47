// What a node has seen of the use of an election as a lock. No rule goes by it.
#pragma once

#include <algorithm>
#include <utility>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/host/host.hpp"

namespace bellwether::protocol {

class LockWatch {
public:
    void see_call() { was_lock_ = true; }
    void see_leader(const Host& host, Token token, bool holds_lock) {
        was_lock_ = holds_lock;
        if (std::exchange(token_, token) == token) return;
        since_ = host.now;
        const auto is_recent = [&](Time time) { return time != never && host.now < time + host.params().lease; };
        const auto is_new_link = [&](const auto& peer) { return is_recent(peer.second.link_up_since); };
        was_out_of_touch_ = is_recent(host.awake_since) || !host.quorum_linked() ||
                            std::ranges::any_of(host.liveness.peers(), is_new_link);
    }

    [[nodiscard]] bool was_lock() const { return was_lock_; }
    [[nodiscard]] Time holder_known_since() const { return since_; }
    [[nodiscard]] bool was_out_of_touch() const { return was_out_of_touch_; }  // Just before then.

private:
    bool was_lock_ = false;
    bool was_out_of_touch_ = false;
    Token token_{};
    Time since_{};
};

}  // namespace bellwether::protocol
