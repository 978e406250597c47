// Notices a leader whose token is below one that this node knew before: a majority has lost its state, or a clock is
// out of its bound. docs/internals/rules.md 16.3.
#pragma once

#include "protocol/election/others.hpp"

namespace bellwether::protocol {

class TokenWatch {
public:
    // `last_sent` is what this node has sent last.
    void note(Token token, Sent last_sent);

    // The highest token, if a leader has a lower term; else 0. A claim that was only delayed does not count: its
    // heartbeat must echo something that this node sent when it knew the higher one.
    [[nodiscard]] Token fallen_from(const Host& host, const Others& others) const;
    // An echo could make it so.
    [[nodiscard]] bool may_have_fallen(const Host& host, const Others& others) const;

private:
    [[nodiscard]] bool is_lower(const ElectionView& view) const;

    Token highest_{};
    Sent known_since_{};
};

}  // namespace bellwether::protocol
