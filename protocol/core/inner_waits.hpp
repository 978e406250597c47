// Finds a holder on this host that waits for an inner lock which only an operator can let it have, because a pause, a
// drain or a limit is in the way. Such a holder never ends, and neither does a step that waits for it.
// docs/internals/rules.md 19.24.
//
// This is only for reports. No rule of the election reads it, so it may guess where a call has no mark.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "protocol/election/election.hpp"

namespace bellwether::protocol {

class InnerWaits {
public:
    using Elections = std::map<ElectionName, Election>;

    // A call that is refused at a limit has no session, so only its repeated refusals show that it waits.
    void note_refusal(Time now, const SessionJoin& lock);
    void note_admission() { refused_.clear(); }

    // Names one such holder, its inner lock, and what is in the way; "" if there is none.
    [[nodiscard]] std::string words(const Host& host, const Elections& elections) const;

private:
    struct Refusals {
        bool is_inner{};  // One of these calls was marked.
        std::size_t count{};
        std::uint32_t outer_pid{};
        Time last_at{};
    };

    [[nodiscard]] std::string wait_at_limit(Time now, const Elections& elections) const;

    // The locks that were refused to working processes since a lock was last admitted.
    std::map<ElectionName, Refusals> refused_;
    Time first_refused_at_{};
    Time last_refused_at_{};
};

}  // namespace bellwether::protocol
