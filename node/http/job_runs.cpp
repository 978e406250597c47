#include "node/http/job_runs.hpp"

#include <chrono>
#include <cstddef>

#include "node/http/lines.hpp"

namespace bellwether::node {

namespace {

constexpr protocol::Duration runs_are_fresh_for = std::chrono::seconds{1};
constexpr std::size_t most_jobs_a_second = 16;

}  // namespace

HttpServer::Answer JobRuns::tell(const protocol::ElectionName& job, protocol::Time now) {
    std::unique_lock lock{mutex_};
    std::erase_if(seen_, [&](const auto& each) { return now - each.second.at >= runs_are_fresh_for; });
    if (const auto seen = seen_.find(job); seen != seen_.end()) return HttpReply{.shared = seen->second.text};
    if (seen_.size() >= most_jobs_a_second) {
        return error(503, "limit", "the runs of too many jobs were asked for: ask again in a second");
    }
    return question_.wait(now, lock, [&] { ask_(job); });
}

void JobRuns::show(const protocol::ElectionName& job, const protocol::Frame& reply, protocol::Time now) {
    auto text = std::make_shared<const std::string>(protocol::to_json(reply).value_or("{}") + "\n");
    const std::lock_guard lock{mutex_};
    seen_[job] = {std::move(text), now};
    question_.close();
}

}  // namespace bellwether::node
