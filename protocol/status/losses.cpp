#include "protocol/status/losses.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

namespace bellwether::protocol {

namespace {

// Nothing if a person, a check or a process in good order has ended the leadership.
std::optional<LossKind> loss_by(Cause cause) {
    switch (cause) {
        case Cause::lease_late: return LossKind::job_killed;
        case Cause::session_silent: return LossKind::job_froze;
        case Cause::job_failed: return LossKind::job_failed;
        case Cause::disk_slow:
        case Cause::stopped:
        case Cause::paused:
        case Cause::busy:
        case Cause::swapped:
        case Cause::suspended:
        case Cause::cut_off:
        case Cause::unheard:
        case Cause::clock:
        case Cause::no_majority:
        case Cause::silent: return LossKind::lease_lost;
        case Cause::ended:
        case Cause::crashed:
        case Cause::out_of_memory:
        case Cause::host_restarted:
        case Cause::disk_failed: return LossKind::leader_died;
        default: return std::nullopt;
    }
}

// If a leader has followed, the change has the time of its beginning.
std::uint64_t time_of_loss(const Change& change) {
    if (change.leader.empty() || !change.gap) return change.unix_ms;
    return change.unix_ms - std::min(change.unix_ms, static_cast<std::uint64_t>(*change.gap / 1ms));
}

}  // namespace

std::vector<Loss> recent_losses(const std::vector<Change>& changes, std::uint64_t unix_ms) {
    std::vector<Loss> losses;
    std::map<std::pair<LossKind, ElectionName>, std::size_t> counts;
    for (const Change& change : changes) {
        const auto kind = loss_by(change.cause);
        const std::uint64_t lost_at = time_of_loss(change);
        // A change lies in the future if the clock was set back.
        const std::uint64_t distance = std::max(unix_ms, lost_at) - std::min(unix_ms, lost_at);
        if (!kind || std::cmp_greater_equal(distance, loss_memory / 1ms)) continue;
        auto loss = std::find_if(losses.begin(), losses.end(), [&](const Loss& each) { return each.kind == *kind; });
        if (loss == losses.end()) {
            const std::chrono::milliseconds ago{lost_at < unix_ms ? distance : 0};
            loss = losses.insert(loss, {.kind = *kind, .ago = ago, .sentence = change.sentence});
        }
        const std::size_t count = ++counts[{*kind, change.election}];
        if (count == 1) loss->elections.push_back(change.election);
        loss->times = std::max(loss->times, count);
    }
    return losses;
}

}  // namespace bellwether::protocol
