#include "tools/cli/status/worker_line.hpp"

#include <algorithm>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::cli {

using protocol::joined;
using protocol::Status;
using protocol::WorkerStatus;

namespace {

std::vector<std::string> leading_workers(const Status& status) {
    constexpr std::size_t most_with_their_work = 3;
    std::vector<std::string> names;
    std::vector<std::string> parts;
    for (const WorkerStatus& worker : status.workers.named) {
        std::vector<protocol::ElectionName> led = worker.leads;  // The table of sets has the shards.
        std::erase_if(led, [&](const protocol::ElectionName& name) { return status.set_of(name) != nullptr; });
        if (led.empty()) continue;
        names.push_back(worker.name);
        parts.push_back(worker.name + " leads " + status.label_of(led));
    }
    std::ranges::sort(names);
    std::ranges::sort(parts);
    return names.size() <= most_with_their_work ? parts : std::vector{joined(names) + " lead"};
}

}  // namespace

std::string worker_line(const Status& status) {
    if (!involves_workers(status)) return "";
    std::vector<std::string> parts = leading_workers(status);
    for (const auto& [voter, names] : missed_voters(status)) {
        parts.push_back(joined(names) + (names.size() == 1 ? " misses " : " miss ") + status.name_of(voter));
    }
    if (const auto names = awaited_workers(status); !names.empty())
        parts.push_back(status.name + " waits for " + joined(names));
    std::string line = status.workers.limit > 0 ? protocol::amount(status.workers.count, "worker") + " (at most " +
                                                      protocol::text(status.workers.limit) + ")"
                       : status.is_worker
                           ? status.name + " is a worker (`bellwether workers` on a voter lists all workers)"
                           : status.name + " serves no workers, so it does not know their number";
    for (const std::string& part : parts) line += (&part == &parts.front() ? ": " : "; ") + part;
    return line;
}

std::string ask_a_voter(const Status& status, const std::string& lack) {
    const auto voter = std::ranges::max_element(status.peers, {}, &protocol::PeerStatus::link_up);
    return status.name + " is a worker, and " + lack + ": run this command on a voter" +
           (voter == status.peers.end() ? "" : ", such as " + voter->name) + ", or ask one with --url http://HOST:PORT";
}

}  // namespace bellwether::cli
