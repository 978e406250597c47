#include "tests/virtual/checker/turns.hpp"

namespace bellwether::protocol {

void Turns::expect(TrueTime now, Goal goal) {
    goal_ = std::move(goal);
    for (auto& [name, lock] : locks_) {
        for (auto& [host, wait] : lock.waits) wait = {wait.calls, now};
    }
}

void Turns::asked(TrueTime now, NodeId host, const ElectionName& lock) {
    ++locks_[lock].waits.try_emplace(host, Wait{.since = now}).first->second.calls;
}

void Turns::gave_up(NodeId host, const ElectionName& lock) {
    auto& waits = locks_.at(lock).waits;
    if (--waits.at(host).calls == 0) waits.erase(host);
}

void Turns::granted(TrueTime now, NodeId host, const ElectionName& lock) {
    Lock& known = locks_.at(lock);
    known.waits.at(host) = {known.waits.at(host).calls, now};
    gave_up(host, lock);
    if (host == known.last_host && now < known.turn_began + goal_.longest_turn) return;
    known.last_host = host;
    known.turn_began = now;
    for (auto& [other, wait] : known.waits) {
        if (other == host || !goal_.hosts.contains(other) || ++wait.turns_of_others <= goal_.most_turns) continue;
        report_("L20", std::to_string(other.value) + " waits for " + lock.str() + ", and other hosts have had " +
                           std::to_string(wait.turns_of_others) + " turns meanwhile");
    }
}

std::string Turns::waiting_since(TrueTime then) const {
    for (const auto& [name, lock] : locks_) {
        for (const auto& [host, wait] : lock.waits) {
            if (goal_.hosts.contains(host) && wait.since < then)
                return std::to_string(host.value) + " waits for " + name.str();
        }
    }
    return "";
}

}  // namespace bellwether::protocol
