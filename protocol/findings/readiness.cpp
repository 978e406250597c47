#include "protocol/findings/readiness.hpp"

#include <algorithm>
#include <vector>

#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/lost_voters.hpp"
#include "protocol/host/identity.hpp"
#include "protocol/status/silence.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

// By their own word, and not by the link: that of a host that has just died goes down while it still counts as heard.
std::vector<std::string> voters_that_miss_it(const Status& status) {
    std::vector<std::string> names;
    for (const PeerStatus& peer : status.peers) {
        const bool is_up =
            peer.voter && status.hears(peer) && !peer.quarantine && !peer.is_stopping() && !peer.other_mesh;
        if (is_up && (!peer.acknowledges(status.self) || peer.knows_later_life)) names.push_back(peer.name);
    }
    return names;
}

// A worker with a bad release leads between its crashes, and says that the work fails until a run has lasted.
bool fails_on_leader(const Status& status, const ElectionStatus& election) {
    const WorkerStatus* leader = named_worker(status, election.leader);
    if (leader == nullptr) return false;
    // While two workers have one name, as after a restart, an obstacle gives both a suffix. The leader may have none.
    const auto may_be_leader = [&](const std::string& name) {
        return name == leader->name || name.starts_with(leader->name + '~');
    };
    return std::ranges::any_of(status.workers.obstacles, [&](const WorkerObstacle& obstacle) {
        return obstacle.fault == WorkerFault::work_fails && obstacle.work == work_of(election) &&
               std::ranges::any_of(obstacle.workers, may_be_leader);
    });
}

std::string why_worker_is_not_ready(const Status& status) {
    if (status.quorum_linked) return "";
    const std::vector<NodeId>& full = status.workers.full_voters;
    if (!full.empty()) return "there is no room for it on " + joined(status.names_of(full));
    if (status.voters == 0) return "no voter has accepted it yet";
    return "it reaches no majority: " + amount(status.linked, "voter") + " of " + text(status.voters);
}

// 24.12. A restart of the next voter could take the majority from that work.
std::string why_it_withholds(const Status& status, NodeId voter) {
    for (const ElectionStatus& election : status.elections) {
        if (!std::ranges::contains(election.withholding, voter)) continue;
        return "it cannot support the paused " + election.name.str() + ", which still runs on " +
               status.name_of(election.leader) + ": stop no other voter until that has ended or is resumed";
    }
    return "";
}

// A lost voter counts for the majority until it is removed. Only the last voter that joins waits for that, because the
// removal may need all new voters, and the old ones must keep their traffic.
std::string why_it_still_joins(const Status& status) {
    if (!status.has_joined_last) return "";
    std::vector<std::string> lost;
    for (const PeerStatus& peer : status.peers) {
        const bool is_down = !status.hears(peer) || peer.is_silent;
        if (peer.voter && is_down && !std::ranges::contains(status.wanted_voters, peer.id)) lost.push_back(peer.name);
    }
    return lost.empty() ? "" : "the change of the voters has not removed " + joined(lost) + " yet";
}

// As that voter would say it itself, as far as the heartbeats tell.
std::string why_peer_is_not_ready(const Status& status, const PeerStatus& peer) {
    if (peer.is_too_old()) return "its version is too old";
    if (is_given_up(status, peer)) return "it is down, and the change of the voters has not removed it yet";
    if (!status.hears(peer)) return status.name + " does not hear it";
    if (peer.is_stopping()) return "it is shutting down";
    if (peer.is_silent) return "it has been silent for " + text(*peer.heard_ago);
    if (!peer.votes) return "it does not vote yet";
    if (!peer.same_membership || peer.other_mesh) return "it has another list of voters";
    if (!status.can_vote_for(peer.id, peer.id)) return "its disk cannot store a vote in time";
    if (status.voter && !status.can_vote_for(peer.id, status.self))
        return "its vote port is not reached by " + status.name;
    for (const PeerStatus& other : status.peers) {
        if (!other.voter || other.id == peer.id || !status.hears(other)) continue;
        if (!other.acknowledges(peer.id)) return "it is not heard by " + other.name;
        if (!status.can_vote_for(peer.id, other.id)) return "its vote port is not reached by " + other.name;
    }
    return why_it_withholds(status, peer.id);
}

// The elections of that work in which a process of this host waits.
std::vector<const ElectionStatus*> seats_of(const Status& status, const WorkStatus& work) {
    std::vector<const ElectionStatus*> seats;
    for (const ElectionStatus& election : status.elections) {
        const auto shard = split_shard_name(election.name, work.shards);
        const bool is_meant = shard ? shard->set == work.name.view() : election.name == work.name;
        if (is_meant && election.sessions > 0) seats.push_back(&election);
    }
    return seats;
}

// It is paused, or this host is meant to stand by. A drain and a check are expected to end.
bool is_held_off(const Status& status, const ElectionStatus& election) {
    const bool stands_by = election.eligible == Eligible::no && election.condition.health == Health::passes &&
                           !status.draining && election.cooldown_left == Duration{};
    return election.is_paused || election.waits_for_count || stands_by;
}

// A check that has not run yet has not failed, so it shows only in the condition of the process that would lead.
std::string why_own_check_bars(const Status& status, const WorkStatus& work) {
    for (const ElectionStatus* seat : seats_of(status, work)) {
        const bool is_own = seat->condition.health > status.condition.health;
        const Condition& check = is_own ? seat->condition : seat->job_condition;
        if (check.health != Health::passes && !seat->is_paused)
            return work.name.str() + " could not take over here: its check " + words(check);
    }
    return "";
}

// Of work that is untried here, and does not run here now.
std::string why_trial_is_to_come(const Status& status, const WorkStatus& work) {
    const std::vector<const ElectionStatus*> seats = seats_of(status, work);
    if (std::ranges::all_of(seats, [&](const auto* election) { return is_held_off(status, *election); })) return "";
    const ElectionStatus& first = *seats.front();
    const bool is_led_elsewhere = first.leader != nobody && first.leader != status.self;
    if (work.shards == 0 ? is_led_elsewhere : !work.awaits_trial) return "";
    const std::string lack = work.name.str() + " has not run here yet: ";
    if (first.eligible == Eligible::no) return lack + first.hindrance;
    return lack + (work.shards == 0 ? "it is about to start" : "it waits for a shard to try");
}

}  // namespace

std::string why_not_ready_for(const Status& status, const ElectionName& name) {
    const auto work = std::ranges::find(status.work, name, &WorkStatus::name);
    // A run ends with its lease. Until then it works on while voters restart, and must keep its traffic.
    const bool works_on = work != status.work.end() && work->standing == Standing::works && work->runs > 0;
    if (works_on && status.is_worker && !status.is_told_to_stop()) return "";
    if (std::string why = why_not_ready(status); !why.empty()) return why;
    if (work != status.work.end() && work->standing == Standing::fails) {
        return name.str() + " fails here: its last run " + work->last_failure;
    }
    if (work == status.work.end() || work->sessions == 0) {
        const ElectionStatus* called = status.find(name);  // A scheduled job has no trial.
        const bool is_called = called != nullptr && called->sessions > 0 && called->set.empty();
        return is_called ? "" : "this host has no process for " + name.str();
    }
    if (std::string why = work->runs == 0 ? why_own_check_bars(status, *work) : ""; !why.empty()) return why;
    if (work->standing == Standing::works) return "";
    if (work->awaits_sign) return name.str() + " has started here, and has given no sign of life yet";
    if (work->runs > 0) return name.str() + " has not run here for " + text(work->lasts_after) + " yet";
    return why_trial_is_to_come(status, *work);
}

std::vector<std::string> what_is_missing(const Status& status) {
    std::vector<std::string> missing;
    const auto add_voter = [&](const std::string& name, const std::string& why) {
        if (!why.empty()) missing.push_back(name + " is not ready: " + why);
    };
    add_voter(status.name, why_not_ready(status));
    for (const PeerStatus& peer : status.peers) {
        if (peer.voter) add_voter(peer.name, why_peer_is_not_ready(status, peer));
    }
    // Until the last list is confirmed, the loss of a disk can stop the mesh (14.7).
    if (!status.change.empty() && status.voter_list == status.wanted_voters)
        missing.push_back("the change of the voters " + status.change);
    const SilentHosts silent = silent_hosts(status);
    std::vector<ElectionName> stopped;
    std::vector<ElectionName> unheard;
    for (const ElectionStatus& election : status.elections) {
        const bool is_taken = !election.set.empty() && election.shards == 0;
        const bool fails = election.keeps_failing || fails_on_leader(status, election);
        const bool runs = election.leader != nobody && !silent.contains(election.leader) && !fails && !is_taken;
        if (!election.required || election.is_paused || runs) continue;
        (election.unheard_leader == nobody ? stopped : unheard).push_back(election.name);
    }
    for (const ElectionGroup& work : status.grouped(stopped)) {
        missing.push_back(work.label +
                          (work.elections.size() == 1 ? " is required, and does" : " are required, and do") +
                          " not run");
    }
    if (!unheard.empty())
        missing.push_back(status.name + " cannot tell whether a host runs " + status.label_of(unheard));
    return missing;
}

std::string why_not_ready(const Status& status) {
    const auto& wanted = status.wanted_voters;
    if (status.is_told_to_stop()) return "it is shutting down";
    if (!status.stands_aside_for.empty()) return stands_aside_text;
    if (status.is_worker) return why_worker_is_not_ready(status);
    if (!status.voter && std::ranges::contains(wanted, status.self)) {
        return "it is not among the voters of the mesh yet";
    }
    if (status.voter && !status.votes) {
        return status.new_state ? "it has no stored state, and does not vote yet"
                                : "it has just started, and does not vote yet";
    }
    if (status.voters_up() < status.quorum) {
        return "it hears no majority: " + amount(status.voters_up(), "voter") + " of " + text(status.voters);
    }
    const std::vector<std::string> deaf = voters_that_miss_it(status);
    if (!status.voter) return "";
    if (!deaf.empty()) return "it is not heard by " + joined(deaf);
    if (std::string why = why_it_still_joins(status); !why.empty()) return why;
    if (!status.can_vote_for(status.self, status.self)) return "its disk cannot store a vote in time";
    std::vector<std::string> cut_off;
    for (const PeerStatus& peer : status.peers) {
        if (peer.voter && !status.can_vote_for(status.self, peer.id)) cut_off.push_back(peer.name);
    }
    if (!cut_off.empty()) return "its vote port is not reached by " + joined(cut_off);
    if (std::string why = why_it_withholds(status, status.self); !why.empty()) return why;
    const std::vector<std::string> awaited = awaited_workers(status);
    return awaited.empty() ? "" : "it waits for workers that lead and have not reached it yet: " + joined(awaited);
}

}  // namespace bellwether::protocol
