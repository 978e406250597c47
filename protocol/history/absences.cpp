#include "protocol/history/absences.hpp"

#include <utility>

namespace bellwether::protocol {

std::optional<Duration> Absences::hear(Time now, NodeId node, Incarnation life, Duration patience) {
    LastHeard& last = heard_.try_emplace(node, LastHeard{start_, life}).first->second;
    const LastHeard before = std::exchange(last, {now, life});
    const Duration span = now - before.at;
    return span > patience || (before.life != life && span > Duration{}) ? std::optional{span} : std::nullopt;
}

void Absences::excuse(Duration pause) {
    start_ += pause;
    for (auto& [node, last] : heard_) last.at += pause;
}

}  // namespace bellwether::protocol
