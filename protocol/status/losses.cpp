#include "protocol/status/losses.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace bellwether::protocol {

namespace {

// Nothing if a person, a check or a process in good order has ended the leadership.
std::optional<LossKind> loss_by(const Change& change) {
    if (change.is_doubtful) return std::nullopt;
    if (change.process_died) return LossKind::job_died;
    switch (change.cause) {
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

// A change lies in the future if the clock was set back.
std::uint64_t apart(std::uint64_t a, std::uint64_t b) { return std::max(a, b) - std::min(a, b); }

// The sentence of one change stands for all elections that a host has lost. They may have gone to different hosts.
void admit_successor(std::string& sentence, const Change& change) {
    const std::size_t end = sentence.find(" took over from ");
    if (end == std::string::npos || change.leader.empty() || sentence.substr(0, end) == change.leader) return;
    sentence.replace(0, end, "several hosts");
}

}  // namespace

bool is_recent_loss(const Change& change, std::uint64_t unix_ms) {
    return loss_by(change) && std::cmp_less(apart(unix_ms, time_of_loss(change)), loss_memory / 1ms);
}

// Elections are named together if one host has lost them last.
std::vector<Loss> recent_losses(const std::vector<Change>& changes, std::uint64_t unix_ms) {
    struct Count {
        std::size_t loss{};
        std::size_t times{};
    };
    std::vector<Loss> losses;
    std::map<std::pair<LossKind, std::string>, std::size_t> of_host;
    std::map<std::pair<LossKind, ElectionName>, Count> of_election;
    for (const Change& change : changes) {
        if (!is_recent_loss(change, unix_ms)) continue;
        const LossKind kind = *loss_by(change);
        Count& count = of_election[{kind, change.election}];
        if (++count.times == 1) {
            count.loss = of_host.try_emplace({kind, change.previous}, losses.size()).first->second;
            if (count.loss == losses.size()) {
                const std::chrono::milliseconds ago{unix_ms - std::min(unix_ms, time_of_loss(change))};
                losses.push_back({.kind = kind, .ago = ago, .sentence = change.sentence});
            }
            admit_successor(losses[count.loss].sentence, change);
            losses[count.loss].elections.push_back(change.election);
        }
        losses[count.loss].times = std::max(losses[count.loss].times, count.times);
    }
    return losses;
}

}  // namespace bellwether::protocol
