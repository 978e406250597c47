// What people ask of a node: commands, new settings, and their check of its host.
#include <algorithm>
#include <utility>

#include "protocol/core/node.hpp"

namespace bellwether::protocol {

void Node::on(const Command& command) {
    switch (command.kind) {
        case CommandKind::shutdown:
            if (host_.leaving) {
                host_.leaving_at_once = true;
                return;
            }
            host_.leaving = true;
            host_.leaves_for = command.is_broken ? Reason::health : Reason::shutdown;
            host_.publish_within({});
            host_.decide({.rule = Rule::leaving});
            return;
        case CommandKind::undrain: return undrain(command);
        case CommandKind::drain: return drain(command);
        case CommandKind::stepdown:
        case CommandKind::transfer: break;
    }
    Election* election = find(command.election);
    if (election == nullptr) {
        refuse(command, "unknown_election", "this node knows no such election");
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
    if (command.keep && !host_.is_voter) {
        return refuse(command, "observer", "this node is an observer: it never leads");
    }
    if (command.keep && !host_.stays_drained()) {
        host_.drained_until = never;
        drain_write_ = host_.write();
    } else if (!host_.stays_drained()) {
        host_.drained_until = host_.now + command.hold;
    }
    drain_commands_.push_back(command.id);
}

void Node::undrain(const Command& command) {
    if (host_.stays_drained()) {
        drain_write_ = host_.write();
    }
    host_.drained_until = long_ago;
    for (const std::uint64_t drain : std::exchange(drain_commands_, {})) {
        host_.actions.emplace_back(Answer{drain, false, "undrained", "the drain was ended before it was done"});
    }
    undrain_commands_.push_back(command.id);
}

// What is to outlast a restart is answered when it is on disk. A drain is answered when nothing is led any more; a
// leader without an able heir keeps leading, and says so.
void Node::finish_drain() {
    if (!host_.is_stored(drain_write_)) {
        return;
    }
    for (const std::uint64_t undrain : std::exchange(undrain_commands_, {})) {
        host_.actions.emplace_back(Answer{undrain, true, "", "this node is not drained any more"});
    }
    if (drain_commands_.empty()) {
        return;
    }
    const auto job =
        std::find_if(elections_.begin(), elections_.end(), [](const auto& e) { return e.second.runs_job(); });
    if (job != elections_.end()) {
        for (const std::uint64_t drain : std::exchange(drain_commands_, {})) {
            host_.actions.emplace_back(Answer{drain, false, "job_runs", job->second.job_text()});
        }
        return;
    }
    const bool leads_on = std::any_of(elections_.begin(), elections_.end(),
                                      [](const auto& e) { return e.second.leads_without_handover(); });
    const bool settled =
        std::all_of(elections_.begin(), elections_.end(), [](const auto& e) { return e.second.is_settled(); });
    if (!settled && !leads_on) {
        return;
    }
    const char* done = host_.stays_drained() ? "drained until `bellwether undrain`: this node leads nothing"
                                             : "drained: this node leads nothing";
    for (const std::uint64_t drain : std::exchange(drain_commands_, {})) {
        host_.actions.emplace_back(
            settled ? Answer{drain, true, "", done}
                    : Answer{drain, false, "no_heir", "no node was able to follow: this one leads on until one is"});
    }
}

void Node::leave() {
    const auto is_settled = [](const auto& e) { return e.second.is_settled(); };
    if (host_.leaving && !left_ && std::all_of(elections_.begin(), elections_.end(), is_settled)) {
        left_ = true;
        host_.actions.emplace_back(Left{});
    }
}

void Node::on(const Checked& checked) { host_.condition = checked.condition; }

// An election that the file does not declare any more is like one that it never did.
void Node::on(const Changed& changed) {
    host_.change(changed.setup);
    begin_with_voters_of_file();
    const auto& declared = host_.setup.elections;
    for (auto& [name, election] : elections_) {
        const auto is_it = [&, &known = name](const auto& entry) { return entry.first == known; };
        const auto place = std::find_if(declared.begin(), declared.end(), is_it);
        const bool is_declared = place != declared.end();
        election.change(is_declared ? place->second : settings_of_undeclared(name), is_declared);
    }
    for (const auto& [name, settings] : declared) {
        if (Election* created = elections_.contains(name) ? nullptr : find_or_create(name)) {
            created->change(settings, true);
        }
    }
}

}  // namespace bellwether::protocol
