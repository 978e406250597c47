#include "protocol/core/listing.hpp"

#include <algorithm>

#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/core/node.hpp"
#include "protocol/msgpack/map_writer.hpp"
#include "protocol/status/workers.hpp"
#include "protocol/workers/limits.hpp"
#include "protocol/workers/names.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

std::vector<NodeId> voters_that_serve(const Host& host, Time now) {
    std::vector<NodeId> voters = host.listed_voters();
    std::erase_if(voters, [&](NodeId voter) {
        const Peer* peer = host.liveness.find(voter);
        return peer != nullptr && (now >= peer->heard_until || !peer->last.serves_workers || peer->last.leaving);
    });
    return voters;
}

void list_work_of(const Life& life, ListedWorker& listed) {
    for (const ElectionView& view : life.peer.last.elections) {
        const auto shard = split_shard_name(view.name, view.remarks.shards);
        if (!shard && view.eligible != Eligible::no) listed.services.push_back(view.name);
        if (view.stands != Stands::leading) continue;
        shard ? listed.shards[std::string{shard->set}].push_back(shard->shard) : listed.leads.push_back(view.name);
    }
    for (auto& [set, shards] : listed.shards) std::ranges::sort(shards);
}

// A worker that has just started needs a moment for its links and its checks.
std::vector<WorkerObstacle> obstacles_of(const Life& life, const Host& host, Time now, std::size_t crashes) {
    const Heartbeat& last = life.peer.last;
    std::vector<WorkerObstacle> all;
    if (last.leaving) return all;
    const bool has_begun = now >= life.came + time_for_links;
    const bool lacks_links = !host.quorum.reached([&](NodeId voter) { return life.reaches(voter); });
    if (lacks_links && now >= life.links_since + time_for_links) all.push_back({WorkerFault::no_majority});
    if (last.draining) all.push_back({WorkerFault::drained});
    if (last.unfit && has_begun) all.push_back({WorkerFault::unfit});
    const bool is_hindered = !all.empty();
    for (const WorkReport& work : life.works) {
        if (work.hindered == Hindered::by_check) all.push_back({WorkerFault::check_fails, work.name.str()});
        if (work.hindered == Hindered::by_node && is_hindered) all.push_back({WorkerFault::held_back, work.name.str()});
        if (work.standing == Standing::fails) all.push_back({WorkerFault::work_fails, work.name.str()});
    }
    if (crashes >= too_many_crashes) all.push_back({WorkerFault::crashes});
    for (const Trouble& trouble : last.report.troubles)
        all.push_back({WorkerFault::trouble, trouble.code, trouble.text, {}, trouble.state, trouble.left_s});
    return all;
}

}  // namespace

void compare_clocks(std::vector<ListedWorker>& workers, std::uint64_t unix_s) {
    for (ListedWorker& worker : workers) {
        const std::string error = worker.unix_s == 0 ? "" : error_of_clock(worker.unix_s, unix_s);
        if (!error.empty()) worker.obstacles.push_back({.fault = WorkerFault::wrong_clock, .detail = error});
    }
}

void add_listing(WorkersStatus& status, const std::vector<ListedWorker>& workers) {
    constexpr std::size_t most_of_a_service = 64;
    std::map<ElectionName, std::vector<std::string>> services;
    status.names.clear();
    status.services.clear();
    for (const ListedWorker& worker : workers) {
        if (worker.leaving) continue;
        status.names.push_back(worker.name);
        for (const WorkerObstacle& obstacle : worker.obstacles) add_obstacle(status, obstacle, worker.name);
        for (const ElectionName& service : worker.services) {
            if (services[service].size() < most_of_a_service) services[service].push_back(worker.name);
        }
    }
    for (auto& [service, names] : services) status.services.push_back({service, std::move(names)});
}

std::vector<const Life*> workers_called(const Host& host, std::string_view name) {
    std::vector<const Life*> called;
    if (!host.serves_workers()) return called;
    for (const auto& [id, life] : host.reception->lives()) {
        const bool is_called = name.starts_with(life.name) && (name == life.name || name == with_suffix(life.name, id));
        if (is_called) called.push_back(&life);
    }
    const auto leaves = [](const Life* life) { return life->peer.last.leaving; };
    if (!std::ranges::all_of(called, leaves)) std::erase_if(called, leaves);
    return called;
}

std::vector<ListedWorker> Node::workers(Time now) const {
    std::vector<ListedWorker> all;
    if (!host_.serves_workers()) return all;
    std::map<std::string_view, std::size_t> bearers;
    for (const Member& member : host_.setup.members) ++bearers[member.name];
    for (const auto& [id, life] : reception_->lives()) ++bearers[life.name];
    const std::vector<NodeId> voters = voters_that_serve(host_, now);
    std::map<std::string_view, std::size_t> crashes;
    for (const LostLives::Lost& lost : reception_->lost.all())
        crashes[lost.name] += now < lost.at + crash_memory ? 1U : 0U;
    for (const auto& [id, life] : reception_->lives()) {
        const Heartbeat& last = life.peer.last;
        ListedWorker listed{.name = bearers[life.name] > 1 ? with_suffix(life.name, id) : life.name,
                            .route = life.route,
                            .version = last.version,
                            .started_unix_us = life.started.value,
                            .draining = last.draining,
                            .unfit = last.unfit,
                            .leaving = last.leaving,
                            .obstacles = obstacles_of(life, host_, now, crashes[life.name])};
        if (life.unix_s != 0)
            listed.unix_s = life.unix_s + static_cast<std::uint64_t>((now - life.peer.received_at) / 1s);
        for (const NodeId voter : voters) {
            if (!life.reaches(voter)) listed.misses.push_back(host_.name_of(voter));
        }
        if (life.is_missed()) listed.silent_for = now - life.peer.received_at;
        listed.lease_left = std::max(life.peer.heard_until, now) - now;
        list_work_of(life, listed);
        all.push_back(std::move(listed));
    }
    std::ranges::sort(all, {}, &ListedWorker::name);
    return all;
}

std::vector<std::byte> encode_workers(std::uint64_t id, const std::vector<ListedWorker>& workers,
                                      std::uint64_t now_unix_us) {
    std::vector<std::byte> frame;
    MapWriter reply{frame};
    reply.field("v", local_version);
    reply.field("type", std::string_view{"workers"});
    reply.field("id", id);
    reply.maps("workers", workers, [&](MapWriter& map, const ListedWorker& worker) {
        map.field("name", worker.name);
        map.name_or_nil("address", worker.address);
        map.name_or_nil("version", worker.version);
        map.field("age_ms", (now_unix_us - std::min(now_unix_us, worker.started_unix_us)) / 1000);
        map.field("draining", worker.draining);
        map.field("unfit", worker.unfit);
        map.field("leaving", worker.leaving);
        map.field("silent_for_ms", static_cast<std::uint64_t>(worker.silent_for / 1ms));
        map.field("lease_left_ms", static_cast<std::uint64_t>(worker.lease_left / 1ms));
        map.list("misses", worker.misses);
        map.list("leads", worker.leads);
        map.maps("obstacles", worker.obstacles, [](MapWriter& entry, const WorkerObstacle& obstacle) {
            entry.field("fault", to_string(obstacle.fault));
            entry.field("work", obstacle.work);
            entry.field("detail", obstacle.detail);
        });
        MapWriter sets = map.map("shards");
        for (const auto& [set, shards] : worker.shards) sets.list(set, shards);
    });
    return frame;
}

}  // namespace bellwether::protocol
