// The checker goes by what the callers hold and ask for, and not by what the nodes say.
//
//   S17  A call is refused as a deadlock only if it has been in a circle that cannot end, and only one of that circle.
//   L21  On a sound network, each such circle ends.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/types.hpp"
#include "tests/virtual/checker/true_time.hpp"

namespace bellwether::protocol {

class Deadlocks {
public:
    using Report = std::function<void(std::string_view number, const std::string& what)>;

    explicit Deadlocks(Report report) : report_{std::move(report)} {}

    // The holder of these locks stands still, and its call has no time limit. No other call needs a word.
    void waits(TrueTime now, SessionId call, std::vector<ElectionName> held, const ElectionName& wanted);
    void ends(SessionId call);
    void refused(SessionId call);

    void expect_no_circle_since(TrueTime then) const;
    [[nodiscard]] std::size_t broken() const { return broken_.size(); }

private:
    struct Wait {
        std::vector<ElectionName> held;
        ElectionName wanted;
        std::optional<SessionId> circle{};  // The last one that it was in, by the call that closed it.
    };
    struct Circle {
        TrueTime since{};
        std::vector<SessionId> calls;
    };

    [[nodiscard]] bool leads_back(std::vector<SessionId>& way) const;

    Report report_;
    std::map<SessionId, Wait> waits_;
    std::map<SessionId, Circle> standing_;
    std::set<SessionId> broken_;
};

}  // namespace bellwether::protocol
