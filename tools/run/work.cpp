#include "tools/run/work.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <string>
#include <utility>

#include "client/session.hpp"
#include "protocol/base/shards.hpp"
#include "protocol/base/slot.hpp"

namespace bellwether::run {

namespace {

constexpr std::chrono::microseconds time_to_kill_one{400};

Work with_election(Work work, const protocol::ElectionName& name) {
    const std::filesystem::path& run_dir = work.plan.run_dir;
    work.plan.name = name;
    work.program.tripwire = {run_dir, name};
    work.program.environment.insert(work.program.environment.end(), {{"BELLWETHER_ELECTION", name.str()},
                                                                     {"BELLWETHER_NODE", run_dir.filename().string()},
                                                                     {"BELLWETHER_RUN_DIR", run_dir.string()}});
    return work;
}

Work scheduled(Work work) {
    const protocol::session::Once& once = *work.plan.campaign.once;
    const auto slot = protocol::jobs::Slot::at(*once.time, once.per, *once.utc_offset);
    const auto begin = slot.begin_in_zone([&](auto time) { return *client::once_per(once.per, time).utc_offset; });
    work.program.environment.emplace_back("BELLWETHER_SLOT", std::to_string(begin.time_since_epoch().count()));
    work.plan.yields_from = protocol::never;  // The call learns from the leader whether the job has started.
    return work;
}

// Returns the limit as it was, for the commands.
rlimit make_room_for_shards(std::uint16_t shards) {
    const rlim_t needed = 64 + 5 * rlim_t{shards};
    rlimit before{};
    (void)::getrlimit(RLIMIT_NOFILE, &before);
    const rlimit raised{.rlim_cur = std::max(before.rlim_cur, needed), .rlim_max = before.rlim_max};
    if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) return before;
    throw std::runtime_error{"so many shards need " + std::to_string(needed) +
                             " descriptors: raise the limit with ulimit -n"};
}

// A shard never stands back: after an outage that all hosts shared, none would return to its place. The daemons make a
// host that stays broken wait longer each time (rule 11.13).
std::vector<Work> for_each_shard(Work set) {
    const std::uint16_t shards = set.plan.campaign.shards;
    set.program.descriptors = make_room_for_shards(shards);
    set.program.commands = shards;
    set.plan.is_alone = set.plan.may_stand_back = false;
    set.plan.yields_from = protocol::never;
    set.plan.time_for_the_others = (shards - 1) * time_to_kill_one;
    // Shards move between hosts that are well, and one that has left may have to come back.
    set.plan.again = std::max(set.plan.again, Plan::Again::after_lost_leadership);
    std::vector<Work> all;
    for (std::uint16_t shard = 0; shard < shards; ++shard) {
        auto& [program, plan] =
            all.emplace_back(with_election(set, protocol::shard_name(set.plan.campaign.election, shard)));
        plan.campaign.shard = shard;
        program.environment.emplace_back("BELLWETHER_SHARD", std::to_string(shard));
        program.environment.emplace_back("BELLWETHER_SHARDS", std::to_string(shards));
    }
    return all;
}

}  // namespace

std::vector<Work> lay_out(Work asked) {
    const protocol::session::Campaign campaign = asked.plan.campaign;
    asked.plan.again = campaign.is_service ? Plan::Again::always : Plan::Again::never;
    asked.plan.may_stand_back = campaign.is_service;
    asked.plan.campaign.reports_start = !campaign.once && asked.program.silence.stuck_after > protocol::Duration{};
    // Its background tasks are a part of the work, which no other host would finish.
    if (asked.plan.ends_by_itself()) asked.program.time_to_finish = asked.program.grace;
    if (campaign.shards != 0) return for_each_shard(std::move(asked));
    return {with_election(campaign.once ? scheduled(std::move(asked)) : std::move(asked), campaign.election)};
}

}  // namespace bellwether::run
