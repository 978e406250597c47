#include "tests/virtual/checker/deadlocks.hpp"

#include <algorithm>

namespace bellwether::protocol {

// A holder takes no lock while it waits, so only a new wait can close a circle.
void Deadlocks::waits(TrueTime now, SessionId call, std::vector<ElectionName> held, const ElectionName& wanted) {
    waits_[call] = {std::move(held), wanted};
    std::vector<SessionId> way{call};
    if (!leads_back(way)) return;
    for (const SessionId each : way) waits_.at(each).circle = call;
    standing_[call] = {now, std::move(way)};
}

bool Deadlocks::leads_back(std::vector<SessionId>& way) const {
    const ElectionName wanted = waits_.at(way.back()).wanted;
    for (const auto& [call, wait] : waits_) {
        if (!std::ranges::contains(wait.held, wanted)) continue;
        if (call == way.front()) return true;
        if (std::ranges::contains(way, call)) continue;
        way.push_back(call);
        if (leads_back(way)) return true;
        way.pop_back();
    }
    return false;
}

void Deadlocks::ends(SessionId call) {
    waits_.erase(call);
    std::erase_if(standing_, [&](const auto& circle) { return std::ranges::contains(circle.second.calls, call); });
}

void Deadlocks::refused(SessionId call) {
    const auto wait = waits_.find(call);
    const std::optional<SessionId> circle = wait == waits_.end() ? std::nullopt : wait->second.circle;
    if (!circle) {
        report_("S17", "a call is refused as a deadlock, and has never been in a circle that cannot end");
    } else if (!broken_.insert(*circle).second) {
        report_("S17", "a second call of one circle is refused, which waits for " + wait->second.wanted.str());
    }
}

void Deadlocks::expect_no_circle_since(TrueTime then) const {
    for (const auto& [last_call, circle] : standing_) {
        if (circle.since < then)
            report_("L21", "the circle through " + waits_.at(last_call).wanted.str() + " does not end");
    }
}

}  // namespace bellwether::protocol
