// Holds back the extensions of a holder that hangs, and that keeps its token meanwhile. They would fill its connection.
// A revoke would then find no room, which ends the session while its work may still run.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>

#include "protocol/messages/session_messages.hpp"

namespace bellwether::node {

class ExtensionBacklog {
public:
    // The holder has said something, perhaps that it `may_hang`. Returns the extension that it lacks.
    [[nodiscard]] std::optional<protocol::session::Extended> hear(bool may_hang) {
        may_hang_ |= may_hang;
        unanswered_ = 0;
        return std::exchange(newest_, std::nullopt);
    }

    [[nodiscard]] bool holds_back(const protocol::session::Extended& extended) {
        if (unanswered_++ == 0) unanswered_since_ = extended.clock;
        if (may_hang_ && unanswered_ > most_unanswered && extended.clock > unanswered_since_ + shortest_hang)
            newest_ = extended;
        return newest_.has_value();
    }

private:
    static constexpr std::size_t most_unanswered = 128;  // The socket of a frozen process holds twice as many.
    static constexpr std::chrono::seconds shortest_hang{2};  // A session speaks once a second.

    bool may_hang_ = false;
    std::size_t unanswered_ = 0;
    protocol::Time unanswered_since_{};
    std::optional<protocol::session::Extended> newest_;
};

}  // namespace bellwether::node
