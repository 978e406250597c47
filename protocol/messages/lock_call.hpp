// What a call for a lock says of its wait, so that a deadlock can be found. It travels as one line of words, over HTTP
// and over ZeroMQ alike: docs/http.md, "Locks".
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/types.hpp"

namespace bellwether::protocol {

inline constexpr std::size_t max_outer_locks = 32;  // A caller that is inside more names the innermost ones.

// A lock inside which the call is made.
struct OuterLock {
    ElectionName name{};
    Token token{};  // The lock may have been lost, and may have another holder in the same process by now.
    bool is_blocked{};  // Its holder certainly stands still during the call. Otherwise it may only have started it.
    friend bool operator==(const OuterLock&, const OuterLock&) = default;
};

struct LockCall {
    bool is_endless{};  // Its wait has no time limit.
    std::vector<OuterLock> around{};
    friend bool operator==(const LockCall&, const LockCall&) = default;
};

// "endless inside=accounts:1001 blocks=ledger:2003"
[[nodiscard]] std::string text(const LockCall& call);
[[nodiscard]] std::optional<LockCall> parse_lock_call(std::string_view words);
// Follows the name of the header or the field in a refusal.
inline constexpr const char* form_of_lock_call =
    " must have the word `endless`, or up to 32 of `inside=NAME:TOKEN` and `blocks=NAME:TOKEN`, between spaces";

}  // namespace bellwether::protocol
