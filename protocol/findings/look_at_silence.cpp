// Hosts that are silent while their lease runs. A long lease is meant to bear that, so it is told and is no fault yet.
#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/findings/looks.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/status/silence.hpp"

namespace bellwether::protocol {

namespace {

constexpr std::size_t most_silent_workers_apart = 3;  // More of them share one sentence.

bool can_move(const Status& status, const ElectionStatus& election, const SilentHosts& silent) {
    const std::vector<NodeId>& next = election.successors.empty() ? election.candidates : election.successors;
    return voters_answering(status) >= status.quorum && !status.is_scheduled(election) &&
           std::ranges::any_of(next, [&](NodeId host) { return !silent.contains(host); });
}

// "its 6 shards of orders move in 15 s"; "" if these hosts lead nothing.
std::string fate_of_work(const Status& status, const SilentHosts& hosts, const SilentHosts& silent, Duration left) {
    std::vector<ElectionName> led;
    bool does_all_move = true;
    for (const ElectionStatus& election : status.elections) {
        if (!hosts.contains(election.leader)) continue;
        led.push_back(election.name);
        does_all_move = does_all_move && can_move(status, election, silent);
    }
    if (led.empty()) return "";
    const std::string whose = hosts.size() == 1 ? "its " : "their ";
    const std::string work = quoted_work(status, led);
    if (!does_all_move) return whose + "lease for " + work + " ends in " + text(left);
    if (led.size() == 1) return work + " moves in " + text(left);
    return (status.grouped(led).size() == 1 ? whose : "") + work + " move in " + text(left);
}

// The times are those of the host that was heard last.
Finding silence_of_hosts(const Status& status, const SilentHosts& hosts, const SilentHosts& silent) {
    std::vector<std::string> names;
    Duration span = status.lease;
    for (const auto& [id, since] : hosts) {
        names.push_back(status.name_of(id));
        span = std::min<Duration>(span, std::chrono::floor<std::chrono::seconds>(since));
    }
    std::ranges::sort(names);
    return Finding{
        "host_silent",
        with_detail(joined(names) + (names.size() == 1 ? " has" : " have") + " been silent for " + text(span),
                    fate_of_work(status, hosts, silent, status.lease - span)),
        "stop no other host meanwhile; if this is a short outage, all work stays where it is"}
        .on(names.front());
}

}  // namespace

void look_at_silence(Findings& found, const Status& status) {
    const SilentHosts silent = silent_hosts(status);
    SilentHosts workers = silent;
    for (const PeerStatus& peer : status.peers) {
        const bool is_silent = workers.erase(peer.id) > 0;
        if (!is_silent || peer.is_stopping()) continue;
        found.push_back(silence_of_hosts(status, {*silent.find(peer.id)}, silent));
        // Its work stays where it is, if a majority hears it.
        if (peer.is_heard_elsewhere) found.back().sentence = peer.name + " is silent here, though other voters hear it";
    }
    if (workers.size() > most_silent_workers_apart) return found.push_back(silence_of_hosts(status, workers, silent));
    for (const auto& worker : workers) found.push_back(silence_of_hosts(status, {worker}, silent));
}

void look_at_own_freeze(Findings& found, const Status& status) {
    add_to(found, {"waking",
                   status.name + " does not know yet whether the mesh is well: after a freeze, it waits up to " +
                       text(2 * status.lease) + " to hear " + joined(status.names_of(status.waking_waits_for)),
                   "ask again in a moment, or ask another voter"});
}

}  // namespace bellwether::protocol
