#include "protocol/core/listing.hpp"

#include <algorithm>

#include "protocol/base/shards.hpp"
#include "protocol/core/node.hpp"
#include "protocol/msgpack/map_writer.hpp"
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
        if (view.stands != Stands::leading) continue;
        const auto shard = split_shard_name(view.name, view.remarks.shards);
        shard ? listed.shards[std::string{shard->set}].push_back(shard->shard) : listed.leads.push_back(view.name);
    }
    for (auto& [set, shards] : listed.shards) std::ranges::sort(shards);
}

}  // namespace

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
    for (const auto& [id, life] : reception_->lives()) {
        const Heartbeat& last = life.peer.last;
        ListedWorker listed{.name = bearers[life.name] > 1 ? with_suffix(life.name, id) : life.name,
                            .route = life.route,
                            .version = last.version,
                            .started_unix_us = life.started.value,
                            .draining = last.draining,
                            .unfit = last.unfit,
                            .leaving = last.leaving};
        for (const NodeId voter : voters) {
            if (!life.reaches(voter)) listed.misses.push_back(host_.name_of(voter));
        }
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
        map.list("misses", worker.misses);
        map.list("leads", worker.leads);
        MapWriter sets = map.map("shards");
        for (const auto& [set, shards] : worker.shards) sets.list(set, shards);
    });
    return frame;
}

}  // namespace bellwether::protocol
