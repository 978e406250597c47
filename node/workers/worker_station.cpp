#include "node/workers/worker_station.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include "node/config/setup.hpp"
#include "node/self_check.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/status/silence.hpp"

namespace bellwether::node {

using protocol::NodeId;
using protocol::Time;

WorkerStation::WorkerStation(zmq::context_t& context, const Bequest& before, KeyPair own, protocol::Setup setup,
                             LocalApi& local_api)
    : local_api_{local_api},
      reload_{before.file, own.public_key},
      rosters_{voters_in(before.file), before.voters},
      dialer_{context, before.file.cluster, std::move(own), rosters_},
      setup_{std::move(setup)},
      places_{dialer_.places()},
      drained_until_{before.drained_until},
      has_pidfd_{can_watch_processes()} {}

void WorkerStation::watch_with(Poller& poller) {
    dialer_.watch_with(poller);
    poller.watch(reload_.event_fd());
}

void WorkerStation::take_news(Stepper& loop) {
    const auto apply = [&](KeyPair own) {
        rosters_.set_file(voters_in(reload_.running()));
        dialer_.follow_rosters();
        dialer_.change_key(std::move(own));
        change(loop);
    };
    reload_.take({.apply = apply, .answer = [this](std::uint64_t caller, const protocol::ControlReply& reply) {
                      local_api_.reply(caller, reply);
                  }});
}

// The roster goes first, because the answers behind it count with its timing. After each Changed the core sends a
// heartbeat, for which a voter that has just been reached waits.
bool WorkerStation::deliver(Stepper& loop) {
    if (dialer_.take_opened() || digest_ != rosters_.followed().digest || places_ != dialer_.places()) change(loop);
    return dialer_.deliver([&](const protocol::Event& event) { loop.step(event); });
}

void WorkerStation::change(Stepper& loop) {
    const Config& file = reload_.running();
    const SuppliedRoster& followed = rosters_.followed();
    places_ = dialer_.places();
    setup_ = rosters_.complete(setup_of_worker(file, setup_.own().name, setup_.worker_start, setup_.version));
    if (std::exchange(digest_, followed.digest) != followed.digest && followed.roster) {
        spdlog::info("this worker takes its settings from {}: heartbeat {}, lease {}", setup_.name_of(followed.sender),
                     protocol::text(setup_.params.heartbeat), protocol::text(setup_.params.lease));
    }
    loop.change(setup_, check_of_worker(file));
}

void WorkerStation::settle(Stepper& loop) {
    const Time now = loop.moment().steady;
    if (std::exchange(resumes_drain_, false) && drained_until_ > now) {
        loop.step(protocol::Command{.kind = protocol::CommandKind::drain, .hold = drained_until_ - now});
    }
    if (!new_voters_ && mesh_ == rosters_.mesh()) return;
    rosters_.set_mesh(mesh_);
    if (new_voters_) {
        if (*new_voters_ != rosters_.list()) log_voters(*new_voters_);
        rosters_.set_list(*std::exchange(new_voters_, std::nullopt));
    }
    dialer_.follow_rosters();
    change(loop);
}

void WorkerStation::log_voters(const std::vector<NodeId>& voters) const {
    std::vector<std::string> names;
    for (const NodeId voter : voters) {
        const std::string_view name = setup_.name_of(voter);
        names.push_back(name.empty() ? fmt::format("node {}", voter.value) : std::string{name});
    }
    spdlog::info("the voters are now {}", fmt::join(names, ", "));
}

bool WorkerStation::see(Time now, const protocol::Event& event) {
    const auto* command = std::get_if<protocol::Command>(&event);
    if (command != nullptr && command->kind == protocol::CommandKind::drain && !command->keep) {
        drained_until_ = now + command->hold;
    }
    const auto* received = std::get_if<protocol::Received>(&event);
    const auto* order = received == nullptr ? nullptr : std::get_if<protocol::Request>(&received->message);
    if (order != nullptr && order->kind == protocol::RequestKind::drain) {
        drained_until_ = now + std::chrono::milliseconds{order->hold_ms};
    }
    return false;
}

void WorkerStation::perform(Time now, const protocol::Core::Effect& effect) {
    const auto* action = std::get_if<protocol::Action>(&effect);
    if (const auto* changed = std::get_if<protocol::VotersChanged>(action)) new_voters_ = changed->voters;
    const auto* send = std::get_if<protocol::Send>(action);
    if (send == nullptr) return;
    if (const auto* own = std::get_if<protocol::WorkerHeartbeat>(&send->message)) mesh_ = own->heartbeat.mesh;
    dialer_.send(send->to, send->message, now);
}

void WorkerStation::answer(Time /*now*/, const HistoryAsked& asked) {
    local_api_.reply(asked.asking.caller,
                     protocol::ControlReply{.id = asked.asking.request,
                                            .done = false,
                                            .reason = "bad_request",
                                            .text = "a worker keeps no history: ask on the host of a voter"});
}

void WorkerStation::answer(Time /*now*/, const WorkersAsked& asked) {
    local_api_.reply(asked.asking.caller,
                     protocol::ControlReply{.id = asked.asking.request,
                                            .reason = "no_workers",
                                            .text = "a worker does not know the others: run this command on a voter, "
                                                    "or ask one with --url http://HOST:PORT"});
}

protocol::SelfReport WorkerStation::report(Time /*now*/) const {
    protocol::SelfReport report;
    if (!reload_.unseen_refusal().empty()) report.troubles.push_back({"reload_refused", reload_.unseen_refusal()});
    if (!has_pidfd_) report.troubles.push_back({"no_pidfd", ""});
    return report;
}

void WorkerStation::add_to(protocol::Status& status, Time /*now*/) const {
    status.waiting_for_restart = reload_.waiting_for_restart();
    status.refused_reload = reload_.unseen_refusal();
    add_connections_to(status);
}

void WorkerStation::add_connections_to(protocol::Status& status) const {
    status.is_worker = true;  // A brief status lacks all about workers.
    const auto is_gone = [&](NodeId voter) {
        return !std::ranges::contains(status.voter_list, voter) && rosters_.is_retired(voter);
    };
    std::erase_if(status.wanted_voters, is_gone);
    std::erase_if(status.peers, [&](const protocol::PeerStatus& peer) { return is_gone(peer.id); });
    for (protocol::PeerStatus& peer : status.peers) {
        Obstacle obstacle = dialer_.obstacle(peer.id);
        peer.security = dialer_.is_open(peer.id) ? "curve" : "none";
        peer.hindrance = std::move(obstacle.text);
        peer.link_fault = obstacle.fault;
        peer.version = obstacle.old_version.value_or(peer.version);
        blame_link_if_heard(status, peer);
    }
}

Bequest WorkerStation::bequest(const protocol::Status& status) const {
    return {reload_.running(), dialer_.places(), status.draining ? drained_until_ : protocol::long_ago};
}

}  // namespace bellwether::node
