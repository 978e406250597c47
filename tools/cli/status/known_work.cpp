#include "tools/cli/status/known_work.hpp"

#include <algorithm>

#include "tools/cli/exit_status.hpp"
#include "tools/cli/history/history_reply.hpp"

namespace bellwether::cli {

std::vector<std::string_view> names_of_work(const protocol::Status& status) {
    std::vector<std::string_view> known;
    const auto add = [&](const std::vector<protocol::ElectionName>& names) {
        for (const protocol::ElectionName& name : names) known.push_back(name.view());
    };
    known.reserve(status.elections.size());
    for (const protocol::ElectionStatus& election : status.elections) known.push_back(election.name.view());
    for (const protocol::ShardSet& set : status.shard_sets) known.push_back(set.name.view());
    for (const protocol::JobStatus& job : status.jobs) known.push_back(job.election.view());
    for (const protocol::PauseStatus& pause : status.pauses) known.push_back(pause.name.view());
    for (const protocol::WorkStatus& work : status.work) known.push_back(work.name.view());
    for (const protocol::ServiceWorkers& service : status.workers.services) known.push_back(service.name.view());
    for (const protocol::Loss& loss : status.losses) add(loss.elections);
    for (const protocol::PeerStatus& peer : status.peers) {
        add(peer.failing_jobs);
        add(peer.hindered_jobs);
    }
    add(status.forgotten);
    add(status.tables_without_room);
    return known;
}

bool is_known_work(const Source& source, const protocol::Status& status, const protocol::ElectionName& name) {
    if (std::ranges::contains(names_of_work(status), name.view())) return true;
    try {
        return !ask_history(source, name).changes.empty();
    } catch (const Failure&) {
        return false;
    }
}

}  // namespace bellwether::cli
