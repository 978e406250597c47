#pragma once

// With which counts the shards of each name were led within the last lease, and for which one this node has voted.
// Different counts map keys differently, so they must not work side by side: docs/internals/rules.md 20.2 and 20.4. The
// election of that name itself has the count 0.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

// The count of the claim that this view makes, or relays for a worker; nothing if it has no claim.
[[nodiscard]] inline std::optional<std::uint16_t> count_led_by(const ElectionView& view) {
    if (view.stands == Stands::leading) return view.remarks.shards;
    const WorkerRemarks& relayed = view.remarks.workers;
    return relayed.token != Token{} && !relayed.has_let_go ? std::optional{relayed.shards} : std::nullopt;
}

class ShardCounts {
public:
    struct Rival {
        std::uint16_t count{};  // The lowest, if there are several.
        Time until = long_ago;
    };

    // Also for the own heartbeats. Returns whether a count is led that was not until now.
    bool hear(const Heartbeat& heartbeat, Time now, Duration lease);
    bool hear_claim(const ElectionName& election, std::uint16_t count, Time now, Duration lease);

    // From now on the election without shards is noted, too. Until this time it may have been led.
    void watch(std::string_view set, Time led_until);

    // 20.4. A vote for another node counts from the grant, and the own one from the win.
    [[nodiscard]] bool may_support(const ElectionName& election, std::uint16_t count, Time now) const;
    void note_vote(const ElectionName& election, std::uint16_t count, Time until);

    // 20.5. Two candidates that voted for each other would both lose.
    [[nodiscard]] bool may_grant(const ElectionName& election, std::uint16_t count, Time now) const;
    void note_campaign(const ElectionName& election, std::uint16_t count, Time until);

    void keep_only(const std::function<bool(std::string_view set)>& is_in_use);

    [[nodiscard]] std::optional<Rival> rival(std::string_view set, std::uint16_t count, Time now) const;
    [[nodiscard]] std::optional<Rival> rival_of(const ElectionName& election, std::uint16_t count, Time now) const;
    // The first moment after now at which a count stops being a rival.
    [[nodiscard]] Time next_deadline(Time now) const;

private:
    struct Set {
        std::map<std::uint16_t, Time> led_until;
        Rival voted;
        Rival campaigned;
    };

    std::map<std::string, Set, std::less<>> sets_;
};

}  // namespace bellwether::protocol
