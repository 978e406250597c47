// Notices a leader whose fencing token is below one that this node knew before. Tokens must only rise, so a majority
// has then lost its state, or a clock runs too fast or too slow (docs/internals/rules.md, 16.3).
#pragma once

#include "protocol/election/others.hpp"

namespace bellwether::protocol {

class TokenWatch {
public:
    // Remembers the highest token. `last_sent` is the time of this node's last message, and marks when it learnt the
    // token.
    void note(Token token, Sent last_sent);

    // The highest known token, if a node now leads a lower term; else 0. A heartbeat that was only delayed must raise
    // no alarm, so that leader must have acknowledged a message that this node sent after it learnt the higher token.
    [[nodiscard]] Token fallen_from(const Host& host, const Others& others) const;
    // Whether a node says that it leads a lower term, so that its next acknowledgement could make `fallen_from` report
    // it.
    [[nodiscard]] bool may_have_fallen(const Host& host, const Others& others) const;

private:
    [[nodiscard]] bool is_lower(const ElectionView& view) const;

    Token highest_{};
    Sent known_since_{};
};

}  // namespace bellwether::protocol
