// Since when a sender has shown each entry of its list of elections. A receiver that acknowledges a message has the
// list of that time, and gets short messages, with only the entries that have changed since (21.2).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "protocol/messages/messages.hpp"
#include "protocol/peers/liveness.hpp"

namespace bellwether::protocol {

class ListAge {
public:
    // A list below this size saves too little, and goes whole after each change.
    static constexpr std::size_t long_list = 4;

    // The list of the message with this `sent`.
    void note(const std::vector<ElectionView>& list, Sent sent);

    // The same, for a list whose edition rises with each change. That saves the comparison.
    void note(const std::vector<ElectionView>& list, std::uint64_t edition, Sent sent) {
        if (std::exchange(edition_, edition) != edition || since_ == Sent{}) note(list, sent);
    }

    void renew() { since_ = {}; }  // The next message counts as one with another list.

    // The `list_since` of a message for the receiver that has sent `last`; 0: it needs the whole list.
    [[nodiscard]] Sent since_for(Instance self, const Heartbeat& last) const;
    // The entries of a message with that `list_since`.
    [[nodiscard]] std::vector<ElectionView> changed_after(Sent list_since) const;

private:
    std::vector<ElectionView> list_;
    std::vector<Sent> changed_;  // For each entry.
    Sent since_{};  // Of the last change.
    Sent whole_since_{};  // Of the last change that a short message cannot tell, such as an entry that has gone.
    std::uint64_t edition_ = 0;

    friend struct Inspector;
};

// Whether the receiver of `message`, which has heard `last` before it, has the entries that it leaves out.
[[nodiscard]] inline bool has_list_of(const Heartbeat& message, Sent list_since, const Heartbeat& last) {
    return last.incarnation == message.incarnation && list_since <= last.sent;
}

// Whether the entries of this short message are all as in `last`.
[[nodiscard]] bool repeats_list(const Heartbeat& message, const Heartbeat& last);

// The short message with its whole list; nothing if that would be longer than a list may be.
[[nodiscard]] std::optional<Heartbeat> with_whole_list(const Heartbeat& message, const Heartbeat& last);

}  // namespace bellwether::protocol
