#include "tools/cli/orders/handover_wait.hpp"

#include <algorithm>
#include <future>
#include <set>
#include <string>
#include <vector>

#include "client/clock.hpp"
#include "protocol/base/wording.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/status/worker_list.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

using namespace std::chrono_literals;

constexpr auto wait_in_silence = 1s;  // Most hand-overs are over sooner.
constexpr auto wait_between_lines = 10s;

// The work that an order moves, and that has not stopped yet.
struct AwaitedWork {
    std::string label{};  // "tasks and 4 shards of orders on a"; "" if there is none.
    protocol::Duration longest{};  // That it may take to stop, from the order on.
    protocol::Duration lease{};  // Work that dies meanwhile may have to be waited for until its last deadline (17.4).
};

// A status may have a worker under the name of its namesake, so the list tells what it leads.
std::set<std::string> elections_of_worker(const std::filesystem::path& run_dir, const std::string& target) {
    std::set<std::string> names;
    for (const Json& worker : workers_if_any(run_dir)) {
        const std::string name = text_of(worker, "name");
        if (name != target && !target.starts_with(name + '~')) continue;
        for (const Json& election : list_of(worker, "leads")) names.insert(election.get<std::string>());
        const Json sets = worker.value("shards", Json::object());
        for (const auto& [set, shards] : sets.items()) {
            for (const Json& shard : shards) names.insert(set + "-" + shard.dump());
        }
    }
    return names;
}

// Only a transfer and the drain of a worker go to another host.
AwaitedWork awaited_work(const std::filesystem::path& run_dir, const protocol::ControlRequest& request) {
    const auto reply = read_status(run_dir, answer_timeout);
    if (!reply) return {};
    const protocol::Status& status = reply->status;
    const auto of_worker =
        request.type == "drain_worker" ? elections_of_worker(run_dir, request.target) : std::set<std::string>{};
    AwaitedWork work{.lease = status.lease};
    std::vector<protocol::ElectionName> names;
    std::string host;
    for (const protocol::ElectionStatus& election : status.elections) {
        const bool is_named = request.type.starts_with("drain") || election.name == request.election;
        const std::string leader = status.name_of(election.leader);
        const bool is_to_go = request.type == "transfer"       ? leader != request.target
                              : request.type == "drain_worker" ? of_worker.contains(election.name.str())
                                                               : election.leader == status.self;
        if (!is_named || !is_to_go || election.leader == protocol::nobody) continue;
        if (election.candidate != protocol::Candidacy::session) continue;
        names.push_back(election.name);
        host = of_worker.empty() ? leader : request.target;
        work.longest = std::max(work.longest, election.handover_time);
    }
    if (!names.empty()) work.label = status.label_of(names) + " on " + host;
    return work;
}

}  // namespace

std::expected<protocol::Frame, client::NoReply> ask_for_handover(const std::filesystem::path& run_dir,
                                                                 const protocol::ControlRequest& request,
                                                                 std::chrono::milliseconds timeout,
                                                                 bool adds_handover) {
    if (adds_handover) {
        const AwaitedWork work = awaited_work(run_dir, request);
        timeout += std::chrono::ceil<std::chrono::milliseconds>(work.longest + work.lease);
    }
    const protocol::Time began = client::now();
    auto answer = std::async(std::launch::async, &Source::ask, Source{run_dir}, request, timeout);
    for (auto pause = wait_in_silence; answer.wait_for(pause) != std::future_status::ready;
         pause = wait_between_lines) {
        const AwaitedWork work = awaited_work(run_dir, request);
        const auto left = std::chrono::ceil<std::chrono::seconds>(began + work.longest - client::now());
        if (work.label.empty() || left <= 0s) continue;
        run::say("waiting for the work of " + work.label + " to stop, up to " + std::to_string(left.count()) + " s");
    }
    return answer.get();
}

}  // namespace bellwether::cli
