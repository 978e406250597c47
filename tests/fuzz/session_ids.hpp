// The sessions of four processes. Like the daemon, this never gives the id of a session that is over to another one.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <variant>

#include "protocol/step/action.hpp"

namespace bellwether::fuzz {

class SessionIds {
public:
    [[nodiscard]] protocol::SessionId of(std::size_t process) const { return ids_.at(process % ids_.size()); }

    void note(const protocol::Action& action) {
        if (const auto* over = std::get_if<protocol::SessionOver>(&action))
            std::ranges::replace(ids_, over->session, protocol::SessionId{over->session.value + ids_.size()});
    }

private:
    std::array<protocol::SessionId, 4> ids_{{{1}, {2}, {3}, {4}}};
};

}  // namespace bellwether::fuzz
