// What the daemon of a worker and a voter's port for workers do around their cores.
#include <algorithm>
#include <utility>

#include "protocol/workers/names.hpp"
#include "tests/virtual/explore/inspector.hpp"
#include "tests/virtual/sim/world.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

bool is_among(const std::vector<NodeId>& nodes, NodeId node) { return std::ranges::count(nodes, node) > 0; }

}  // namespace

// --- A worker's life ---

// It has only its file: the voters that this names, and the default of all else.
void World::start_worker(Daemon& worker) {
    const WorkerPlan& planned = plan_.worker(worker.id());
    worker.setup = planned.host.setup;
    worker.setup.trial = daemons_.front().setup.trial;
    if (planned.takes_new_names) worker.setup.members.front().name += "-" + std::to_string(worker.life);
    if (planned.gets_new_files) worker.file = daemon(worker.dice.one_of(plan_.nodes).setup.self).setup.voters();
    name_voters(worker, worker.file);
    worker.roster_from = nobody;
    if (planned.is_twin) worker.incarnation.value -= worker.incarnation.value % 1024;
    worker.setup.worker_start = worker.disk.content.incarnation = worker.incarnation;
    const Durable nothing{.incarnation = {worker.dice.next() | 1U}};
    worker.machine.emplace(worker.setup, Core::Disk{nothing}, worker.started);
    worker.incarnation = Inspector::self(Inspector::elections_of(*worker.machine)).incarnation;
    worker.lives.push_back(worker.incarnation);
}

void World::name_voters(Daemon& worker, const std::vector<NodeId>& voters) {
    std::vector<Member> members;
    for (const NodePlan& node : plan_.nodes) {
        if (!is_among(voters, node.setup.self)) continue;
        members.push_back(node.setup.own());
        members.back().voter = true;
    }
    members.push_back(worker.setup.own());
    worker.setup.members = std::move(members);
}

// From the first voter that answers, and from each that names a voter which the worker cannot dial. It goes on to dial
// those that it knows.
void World::take_roster(Daemon& worker, const Daemon& voter) {
    std::vector<NodeId> named = voter.setup.voters();
    named.append_range(voter.voters);
    std::erase_if(named, [&](NodeId id) { return voter.setup.find(id) == nullptr; });
    const auto is_dialled = [&](NodeId id) { return worker.setup.find(id) != nullptr; };
    const bool is_known = worker.roster_from != nobody && std::ranges::all_of(named, is_dialled);
    if (!worker.machine || !voter.machine || is_known) return;
    worker.roster_from = voter.id();
    for (const Member& known : worker.setup.members) named.push_back(known.id);
    name_voters(worker, named);
    worker.setup.params = voter.setup.params;
    worker.setup.elections = voter.setup.elections;
    worker.setup.dynamic = voter.setup.dynamic;
    worker.setup.session_timeout = voter.setup.session_timeout;
    tell(worker.id(), "takes the roster of " + std::to_string(voter.id().value), false);
    step(worker, Changed{worker.setup});
}

// --- The connection between a worker and a voter ---

// Votes take the channel that reorders and doubles, which a real connection does not.
void World::send_on_uplink(Daemon& daemon, const Send& send) {
    const NodeId to = daemon.is_worker() ? send.to : Daemon::host_of(send.route);
    if (daemon.is_worker() ? !daemon.dials(to) : this->daemon(to).route() != send.route) return;
    const FrameId frame = frames_.make();
    frames_.hold(frame);
    const auto* answer = std::get_if<WorkerAnswer>(&send.message);
    if (answer != nullptr) check_shown(daemon, answer->heartbeat);
    if (answer != nullptr && plan_.has_random_advice) {
        codec_.encode(with_random_advice(*answer, this->daemon(to)), frames_.bytes(frame));
    } else {
        codec_.encode(send.message, frames_.bytes(frame));
    }
    digest_.add_frame(frames_.bytes(frame));
    const bool is_heartbeat = answer != nullptr || std::holds_alternative<WorkerHeartbeat>(send.message);
    network_.send(now_, daemon.id(), to, is_heartbeat ? Channel::heartbeats : Channel::votes, frame);
    frames_.drop(frame);
    if (daemon.roster_from != nobody && !is_of_jobs(send.message)) service_.spoke(now_, daemon.id(), 1);
}

// Mostly each worker hears that it is the one.
WorkerAnswer World::with_random_advice(WorkerAnswer answer, const Daemon& worker) {
    for (ElectionView& view : answer.heartbeat.elections) {
        view.remarks.workers.advised = dice_.once_in(5) ? Incarnation{dice_.below(2)} : worker.incarnation;
    }
    return answer;
}

void World::hear_on_uplink(Daemon& daemon, NodeId from, FrameId frame) {
    const Daemon& sender = this->daemon(from);
    if (daemon.is_worker() == sender.is_worker() || (daemon.is_worker() && !daemon.dials(from))) return;
    Event event{Received{.from = sender.setup.self, .route = daemon.is_worker() ? Route{} : sender.route()}};
    Message& message = std::get<Received>(event).message;
    if (const DecodeError error = codec_.decode(frames_.bytes(frame), message); error != DecodeError::none) {
        return refuse_frame(from, error);
    }
    // The roster may come before the first answer, or after it.
    const bool brings_roster = std::holds_alternative<WorkerAnswer>(message);
    if (brings_roster && daemon.dice.once_in(2)) take_roster(daemon, sender);
    if (daemon.machine) step(daemon, event);
    if (brings_roster) take_roster(daemon, sender);
}

// --- The limit of a voter ---

void World::touch_limit(const Fault& fault, bool begins) {
    Daemon& voter = daemon(fault.a);
    const auto limit = static_cast<std::size_t>(fault.rate);
    if (begins) {
        voter.worker_limits.insert(limit);
    } else {
        voter.worker_limits.erase(voter.worker_limits.find(limit));
    }
    read_limit(voter);
    take_in(voter, Changed{voter.setup});
}

void World::read_limit(Daemon& node) const {
    const std::size_t usual = plan_.nodes[node.id().value - 1U].setup.max_workers;
    node.setup.max_workers = node.worker_limits.empty() ? usual : *node.worker_limits.begin();
}

// --- What the checker cannot see, as it knows lives and not hosts ---

void World::note_work_of(const Daemon& worker, const std::vector<Held>& held) {
    for (const Held& one : held) {
        const Work work{worker.id(), worker.incarnation, worker.setup.own().name};
        const auto [place, is_new] = work_of_workers_.try_emplace({one.election, one.token}, work);
        if (is_new) ++outcome_.tokens_of_workers;
        if (place->second.host != worker.id()) {
            violate("S1", "the workers " + std::to_string(place->second.host.value) + " and " +
                              std::to_string(worker.id().value) + " lead with token " +
                              std::to_string(one.token.value));
        }
    }
}

// 21.11. `run` compares names, so no host may announce another one under its own.
void World::check_name(const Daemon& speaker, const Announcement& said) {
    const std::string who = std::to_string(speaker.id().value);
    if (speaker.is_worker() && said.incarnation != speaker.setup.worker_start) {
        violate("S9", who + " announces another incarnation than that of its start");
    }
    if (said.leader_id != worker_id) return;
    const auto place = work_of_workers_.find({said.election, said.token});
    if (place == work_of_workers_.end()) return violate("S9", who + " announces a token that no worker had");
    const std::string& name = place->second.name;
    const bool is_right = said.leader == name || said.leader == with_suffix(name, place->second.life);
    if (!is_right || (said.leader == said.node) != said.is_leader) {
        violate("S9", who + " announces the worker " + name + " as \"" + said.leader + "\"");
    }
}

void World::clock_changed(const Daemon& daemon) {
    if (!daemon.is_worker()) invariants_.clock_changed(daemon.id(), daemon.clock);
    for (const Incarnation life : daemon.lives) invariants_.clock_of_worker_changed(life, daemon.clock);
}

}  // namespace bellwether::sim
