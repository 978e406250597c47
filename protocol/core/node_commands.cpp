// What people ask of a node: commands, new settings, and their check of its host.
#include <algorithm>
#include <utility>

#include "protocol/base/advice.hpp"
#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/core/node.hpp"
#include "protocol/election/kill_text.hpp"
#include "protocol/peers/voter_steps.hpp"
#include "protocol/workers/reception.hpp"
#include "protocol/workers/uplink.hpp"

namespace bellwether::protocol {

namespace {

void add_workers_with_hung_shards(const Reception& reception, const ElectionName& paused, Time now,
                                  std::vector<UnconfirmedOwner>& owners) {
    const auto hangs = [&](const ElectionView& view) {
        const auto shard = view.remarks.has_hung_shard() ? split_shard_name(view.name) : std::nullopt;
        return shard && (view.name == paused || shard->set == paused.view());
    };
    for (const auto& [id, life] : reception.lives()) {
        if (life.peer.is_last_believed() && std::ranges::any_of(life.peer.last.elections, hangs))
            owners.push_back({paused, life.name, now});
    }
}

Answer refused_drain(std::uint64_t command, const Election& election) {
    if (election.has_ignored_revoke()) {
        return {command, false, "no_heir",
                election.ignored_revoke_text() +
                    ", so this node still leads: raise its grace if it only needs more time, or end that process, "
                    "which cuts its work short"};
    }
    return {command, false, "no_heir",
            "no other node can take over election " + election.name().str() +
                " now, so this one still leads: try again when one can, or see " + manual::maintenance};
}

// A refusal does not end an earlier drain, such as one that has waited for a job and now asks again.
std::string drain_that_stays(const Host& host) {
    if (!host.draining()) return "";
    return ". " + host.setup.own().name +
           " stays drained and starts no new work; `bellwether undrain` on that host ends the drain";
}

// 17.13. What follows the outcome of a drain; "" if all work has stopped in time.
std::string kills_among(const auto& elections) {
    std::vector<std::string> names;
    std::pair<Duration, Overrun> longest{};
    for (const auto& [name, election] : elections) {
        if (election.killed_after() > Duration{}) names.push_back(name.str());
        longest = std::max(longest, {election.killed_after(), election.overrun()});
    }
    if (names.empty()) return "";
    return "; but " + kill_text("the work of " + joined(names), longest.first, longest.second) + ": " + remedy_for_kill;
}

}  // namespace

void Node::on(const Command& command) {
    if (involves_worker(command)) return give_order(command);
    switch (command.kind) {
        case CommandKind::shutdown: return take_stop(command.stop);
        case CommandKind::undrain: return undrain(command);
        case CommandKind::drain: return drain(command);
        case CommandKind::pause:
        case CommandKind::await_stop:
        case CommandKind::resume:
        case CommandKind::forget: return refuse(command, "bad_request", "this node keeps no records");
        case CommandKind::stepdown:
        case CommandKind::transfer: break;
    }
    Election* election = find(command.election);
    if (election == nullptr) {
        refuse(command, "unknown_election", "this node knows no such election");
    } else if (host_.is_worker() && (command.kind == CommandKind::transfer || command.target != nobody)) {
        give_order(command);
    } else if (command.kind == CommandKind::stepdown) {
        election->step_down(command.target, command.hold, {.command = command.id});
    } else if (election->is_leading()) {
        election->transfer(command.target, command.hold, {.command = command.id});
    } else {
        election->forward_transfer(command.target, command.hold, command.id);
    }
}

void Node::refuse(const Command& command, const char* reason, const char* text) {
    host_.actions.emplace_back(Answer{command.id, false, reason, text});
}

void Node::drain(const Command& command) {
    if (command.keep && host_.is_worker()) {
        return refuse(command, "bad_request",
                      "a worker keeps nothing over a restart: use `drain --for`, or drain and then stop it");
    }
    if (command.keep && !host_.is_voter) {
        return refuse(command, "observer", "this node is an observer: it never leads");
    }
    for (const auto& [name, election] : elections_) {
        if (name != voters_election() && election.lacks_heir()) {
            Answer refusal = refused_drain(command.id, election);
            refusal.text += drain_that_stays(host_);
            host_.actions.emplace_back(std::move(refusal));
            return;
        }
    }
    for (auto& [name, election] : elections_) {
        if (!host_.draining() && election.is_settled()) election.forget_kill();  // Another step has caused it.
    }
    if (drain_commands_.empty()) drained_before_ = host_.drained_until;
    drain_commands_.push_back(command.id);
    drain_until(command.keep || host_.stays_drained() ? never : host_.now + command.hold);
}

void Node::undrain(const Command& command) {
    drain_until(long_ago);
    for (const std::uint64_t drain : std::exchange(drain_commands_, {})) {
        host_.actions.emplace_back(Answer{drain, false, "undrained", "the drain was ended before it was done"});
    }
    answers_after_write_.push_back({command.id, true, "", "this node is not drained any more"});
}

void Node::drain_until(Time until) {
    if (host_.stays_drained() != (until == never)) drain_write_ = host_.write();
    host_.drained_until = until;
    wake_all();
}

// A drain is done when nothing is led any more, and is taken back if a hand-over has failed. What is to outlast a
// restart is answered when it is on disk.
void Node::finish_drain() {
    const auto leads_on = [](const auto& e) { return e.first != voters_election() && e.second.needs_heir(); };
    const auto is_settled = [](const auto& e) { return e.first == voters_election() || e.second.is_settled(); };
    const auto led = drain_commands_.empty() ? elections_.end() : std::ranges::find_if(elections_, leads_on);
    if (led != elections_.end()) {
        drain_until(drained_before_);
        for (const std::uint64_t drain : std::exchange(drain_commands_, {})) {
            answers_after_write_.push_back(refused_drain(drain, led->second));
            answers_after_write_.back().text += kills_among(elections_) + drain_that_stays(host_);
        }
        host_.publish_within({});
    }
    if (!host_.is_stored(drain_write_)) {
        return;
    }
    for (Answer& waiting : std::exchange(answers_after_write_, {})) {
        host_.actions.emplace_back(std::move(waiting));
    }
    if (drain_commands_.empty()) {
        return;
    }
    const auto job = std::ranges::find_if(elections_, [](const auto& e) { return e.second.runs_job(); });
    if (job != elections_.end()) {  // No refusal: the drain holds, and is done when the job has ended.
        for (const std::uint64_t drain : std::exchange(drain_commands_, {})) {
            host_.actions.emplace_back(
                Answer{drain, false, "job_runs", job->second.job_text(), job->second.sessions().holds_lock()});
        }
        return;
    }
    if (!std::ranges::all_of(elections_, is_settled)) {
        return;
    }
    const char* done = host_.stays_drained() ? "drained until `bellwether undrain`: this node leads nothing"
                                             : "drained: this node leads nothing";
    for (const std::uint64_t drain : std::exchange(drain_commands_, {})) {
        host_.actions.emplace_back(Answer{drain, true, "", done + kills_among(elections_)});
    }
}

void Node::on(const Checked& checked) { host_.condition = checked.condition; }

// An election that the file does not declare any more is like one that it never did.
void Node::on(const Changed& changed) {
    host_.change(changed.setup);
    open_reception();
    if (uplink_) {  // Its timing may be new, or a voter that waits to hear of it.
        uplink_->backlogs.clear();
        host_.publish_within({});
    }
    begin_with_voters_of_file();
    for (auto& [name, election] : elections_) {
        const ElectionSettings* own = declared_settings(name.view());
        election.change(own != nullptr ? *own : settings_of_undeclared(name), own != nullptr);
    }
    rank_shards_anew();
    create_declared_elections();
}

// 13.3. A table that finds no room gets another try in each step.
void Node::create_declared_elections() {
    has_tables_without_room_ = false;
    for (const auto& [name, settings] : host_.setup.elections) {
        if (elections_.contains(name)) continue;
        if (elections_.size() >= max_elections) make_room();
        has_tables_without_room_ = elections_.size() >= max_elections;
        if (has_tables_without_room_) return;
        (void)find_or_create(name);
    }
}

std::vector<ElectionName> Node::tables_without_room() const {
    std::vector<ElectionName> names;
    if (!has_tables_without_room_) return names;
    for (const auto& [name, settings] : host_.setup.elections) {
        if (!elections_.contains(name)) names.push_back(name);
    }
    return names;
}

// 24.4. In quarantine or with new state, it may have forgotten a promise.
std::vector<ElectionName> Node::stopped_by_pauses() const {
    std::vector<ElectionName> stopped;
    if (!host_.copied || !host_.votes()) return stopped;
    for (const ElectionName& name : host_.copied->paused) {
        bool is_led = false;
        // The names of its shards begin with its own, and so follow it.
        for (auto next = elections_.lower_bound(name); next != elections_.end() && !is_led; ++next) {
            const auto& [other, election] = *next;
            if (!other.view().starts_with(name.view())) break;
            const auto shard = split_shard_name(other);
            is_led = other == name ? election.is_bound()
                                   : shard && shard->set == name.view() && election.is_bound_to_shard();
        }
        if (!is_led) stopped.push_back(name);
    }
    return stopped;
}

std::vector<UnconfirmedOwner> Node::unconfirmed_owners() const {
    std::vector<UnconfirmedOwner> owners;
    if (!host_.copied) return owners;
    for (const ElectionName& name : host_.copied->paused) {
        for (auto next = elections_.lower_bound(name);
             next != elections_.end() && next->first.view().starts_with(name.view()); ++next) {
            next->second.add_unconfirmed_owners(name, owners);
        }
        if (reception_) add_workers_with_hung_shards(*reception_, name, host_.now, owners);
    }
    return owners;
}

}  // namespace bellwether::protocol
