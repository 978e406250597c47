// Names each new leader while the observer still runs, with the figure that the report will have.
#pragma once

#include <map>
#include <string>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "tools/observer/history.hpp"

namespace bellwether::chaos {

class Narrator {
public:
    // A line for each leader, and each lapse of one, that no earlier call has named. It returns at once if there is
    // none.
    [[nodiscard]] std::string news(const History& history, protocol::Time now);

private:
    protocol::Time told_until_{};
    std::map<protocol::ElectionName, protocol::Time> leader_since_;  // When the last leadership that was named began.
};

}  // namespace bellwether::chaos
