#include "protocol/core/inner_waits.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

namespace {

// A call without a mark may come from another thread than the holder's. Most holders have ended by then.
constexpr Duration patience_for_inner_lock = 5s;
// A host that is merely busy also refuses calls, but it admits one whenever a holder ends.
constexpr Duration patience_at_limit = 15s;
// `run` and the packages ask again well within this time.
constexpr Duration longest_rest_of_caller = 5s;

// What keeps this waiting call from its lock, and the command that ends it; "" if the call only waits for its turn.
std::string obstacle_to_inner_lock(const Host& host, const ElectionName& name, const Session& call) {
    if (call.knows_pause) return "which is paused until `bellwether resume " + name.str() + '`';
    if (host.may_be_inner_lock(call)) return "";
    if (host.draining()) return "which the drain withholds until `bellwether undrain`";
    return host.is_to_go ? "which other hosts get first until this voter is back in the files" : "";
}

// The process is all that the daemon knows of a caller. So this names each lock and job that the process held at the
// call, and is "" if there is none.
std::string words_for_inner_wait(const InnerWaits::Elections& elections, const ElectionName& wanted,
                                 const Session& call) {
    std::vector<std::string> held;
    for (const auto& [name, election] : elections) {
        if (name == wanted || !election.runs_job()) continue;
        const Holder& holder = *election.sessions().holder();
        if (holder.session.pid == call.outer_pid && holder.granted_at <= call.joined_at)
            held.push_back('"' + name.str() + '"');
    }
    if (held.empty()) return "";
    const std::uint32_t pid = call.outer_pid.value_or(0);
    return (pid == 0 ? "a process" : "the process " + std::to_string(pid)) + " holds " + joined(held) +
           (call.is_inner ? ", and waits for \"" : ", and may wait for \"") + wanted.str() + "\", ";
}

}  // namespace

void InnerWaits::note_refusal(Time now, const SessionJoin& lock) {
    if (!lock.outer_pid) return;
    if (now > last_refused_at_ + longest_rest_of_caller) refused_.clear();
    if (refused_.empty()) first_refused_at_ = now;
    last_refused_at_ = now;
    if (refused_.size() >= max_elections && !refused_.contains(lock.election)) refused_.erase(refused_.begin());
    Refusals& known = refused_[lock.election];
    known = {known.is_inner || lock.is_inner, known.count + 1, *lock.outer_pid, now};
}

std::string InnerWaits::words(const Host& host, const Elections& elections) const {
    std::string guess;
    for (const auto& [name, election] : elections) {
        const Session* first = election.sessions().first_waiting();
        if (first == nullptr || !(first->knows_pause || host.draining() || host.is_to_go)) continue;
        for (const Session& call : election.sessions().waiting()) {
            if (!call.outer_pid || host.now < call.joined_at + patience_for_inner_lock) continue;
            if (!call.is_inner && !guess.empty()) continue;
            const std::string obstacle = obstacle_to_inner_lock(host, name, call);
            const std::string wait = obstacle.empty() ? "" : words_for_inner_wait(elections, name, call);
            if (wait.empty()) continue;
            if (call.is_inner) return wait + obstacle;
            guess = wait + obstacle;
        }
    }
    return guess.empty() ? wait_at_limit(host.now, elections) : guess;
}

// The same processes may also ask for further outer locks. Without a mark, the name that is refused most often is taken
// for the inner one.
std::string InnerWaits::wait_at_limit(Time now, const Elections& elections) const {
    if (refused_.empty() || now < first_refused_at_ + patience_at_limit) return "";
    const auto is_repeated = [&](const Refusals& each) { return now <= each.last_at + longest_rest_of_caller; };
    const auto& [name, refusals] = *std::ranges::max_element(refused_, {}, [&](const auto& entry) {
        return std::tuple{is_repeated(entry.second), entry.second.is_inner, entry.second.count};
    });
    if (!is_repeated(refusals)) return "";
    const std::string wait = words_for_inner_wait(
        elections, name, {.is_inner = refusals.is_inner, .outer_pid = refusals.outer_pid, .joined_at = now});
    return wait.empty() ? "" : wait + "for which this host has no room at its limit of locks";
}

}  // namespace bellwether::protocol
