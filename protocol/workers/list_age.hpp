// Since when a sender has shown the same list of elections. A receiver that acknowledges a message of that time has the
// list, and gets short messages (21.2).
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "protocol/core/liveness.hpp"
#include "protocol/messages.hpp"

namespace bellwether::protocol {

class ListAge {
public:
    // The list of the message with this `sent`.
    void note(const std::vector<ElectionView>& list, Sent sent) {
        if (since_ != Sent{} && list == list_) return;
        list_ = list;
        since_ = sent;
    }

    // The same, for a list whose edition rises with each change. That saves the comparison.
    void note(const std::vector<ElectionView>& list, std::uint64_t edition, Sent sent) {
        if (std::exchange(edition_, edition) != edition || since_ == Sent{}) note(list, sent);
    }

    void renew() { since_ = {}; }  // The next message counts as one with another list.

    // What a message may have in the place of the list, for the receiver that has sent `last`; 0: it needs the list.
    [[nodiscard]] Sent since_for(Instance self, const Heartbeat& last) const {
        const Ack* ack = ack_for(self, last);
        return ack != nullptr && ack->heard >= since_ ? since_ : Sent{};
    }

private:
    std::vector<ElectionView> list_;
    Sent since_{};
    std::uint64_t edition_ = 0;

    friend struct Inspector;
};

// Whether the receiver of `message`, which has heard `last` before it, has the list that it leaves out.
[[nodiscard]] inline bool has_list_of(const Heartbeat& message, Sent list_since, const Heartbeat& last) {
    return last.incarnation == message.incarnation && list_since <= last.sent;
}

}  // namespace bellwether::protocol
