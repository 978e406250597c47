#include "node/node_station.hpp"

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>
#include <variant>

#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include "node/config/setup.hpp"
#include "node/mesh/worker_port.hpp"
#include "node/os/clock.hpp"
#include "node/reload/restart_order.hpp"
#include "protocol/core/listing.hpp"
#include "protocol/findings/losses.hpp"
#include "protocol/status/silence.hpp"

namespace bellwether::node {

namespace {

// The list changes by one voter at a time, so it may still lack some voters of the file.
void log_list_of_voters(const std::vector<protocol::NodeId>& voters, const Reload& reload) {
    const auto name_of = [&](protocol::NodeId voter) { return reload.name_of(voter); };
    auto names = voters | std::views::transform(name_of) | std::ranges::to<std::vector>();
    std::vector<std::string> missing;
    const Config config = reload.config();
    for (const NodeConfig& node : config.nodes) {
        if (node.is_voter() && !std::ranges::contains(voters, node.id)) missing.push_back(node.name);
    }
    if (missing.empty()) {
        spdlog::info("the voters are now {}", fmt::join(names, ", "));
    } else {
        spdlog::info("the list of voters has {} so far; the file also names {}", fmt::join(names, ", "),
                     fmt::join(missing, ", "));
    }
}

}  // namespace

using protocol::Time;

void NodeStation::watch_with(Poller& poller) {
    parts_.transport.watch_with(poller);
    for (const int fd :
         {parts_.store.event_fd(), parts_.reload.event_fd(), parts_.history.event_fd(), parts_.records.event_fd()}) {
        poller.watch(fd);
    }
}

void NodeStation::take_news(Stepper& loop) {
    take_stored(loop);
    take_reload(loop);
    for (const protocol::Send& send : parts_.history.take()) act(send);
}

void NodeStation::take_stored(Stepper& loop) {
    if (const auto write = parts_.store.take_stored()) {
        if (parts_.store.last_write() >= parts_.setup.params.lease) parts_.disk.suspect();
        loop.step(protocol::Stored{*write});
    }
    if (parts_.records.take_stored()) loop.perform_all(parts_.core.records_stored(loop.moment()));
}

bool NodeStation::reload(std::optional<Asking> asking) {
    const protocol::Status status = parts_.core.brief_status(clock_now(), {});
    parts_.reload.note_other_mesh(std::ranges::any_of(status.peers, &protocol::PeerStatus::other_mesh));
    return parts_.reload.ask(asking);
}

void NodeStation::take_reload(Stepper& loop) {
    parts_.reload.take(
        {.apply = [&](const NewSettings& settings) { apply(settings, loop); },
         .restart_order = [&] { return restart_order(parts_.core.status(loop.moment())); },
         .answer = [this](std::uint64_t caller,
                          const protocol::ControlReply& reply) { parts_.local_api.reply(caller, reply); },
         .tables_without_room =
             [&] { return parts_.core.brief_status(loop.moment().steady, {}).tables_without_room; }});
}

void NodeStation::apply(const NewSettings& settings, Stepper& loop) {
    parts_.transport.change_nodes(settings.config, settings.self, settings.own);
    if (settings.after_restart != nullptr) parts_.transport.listen_also(*settings.after_restart);
    parts_.transport.notes().set_settings(settings.config.safety_settings());
    protocol::Setup setup = setup_of(settings.config, settings.self, parts_.setup.version);
    if (!parts_.transport.listens_for_workers()) setup.max_workers = 0;
    loop.change(std::move(setup), check_of(settings.config, settings.self));
}

bool NodeStation::deliver(Stepper& loop) {
    return parts_.transport.deliver([&](const protocol::Event& event) { loop.step(event); });
}

// New voters are not taken in the step that brought them, as connections may be closed.
void NodeStation::settle(Stepper& loop) {
    if (!new_voters_) return;
    const std::vector<protocol::NodeId> voters = *std::exchange(new_voters_, std::nullopt);
    log_list_of_voters(voters, parts_.reload);
    if (!parts_.reload.note_voters(voters)) return;
    const Config config = parts_.reload.config();
    apply({.config = config, .self = *config.find(parts_.setup.own().name), .own = nullptr}, loop);
}

void NodeStation::end_turn(Time now) {
    parts_.history.end_turn(now);
    if (parts_.history.wants_trimming()) parts_.history.trim(parts_.core.names_in_use(now));
}

void NodeStation::perform(Time now, const protocol::Core::Effect& effect) {
    if (const auto* action = std::get_if<protocol::Action>(&effect)) {
        parts_.history.see(now, *action);
        std::visit([this](const auto& each) { this->act(each); }, *action);
    } else if (const auto* write = std::get_if<protocol::jobs::Write>(&effect)) {
        parts_.records.begin_write(*write);
    } else if (const auto* event = std::get_if<protocol::SessionEvent>(&effect)) {
        (void)parts_.history.see(now, *event);
    }
}

// HTTP asks its next question only after a reply, so none may be left out.
void NodeStation::answer(Time now, const HistoryAsked& asked) {
    if (parts_.history.ask(now, asked)) return;
    const protocol::ControlReply refusal{
        .id = asked.asking.request, .reason = "limit", .text = "the history waits for the disk: ask later"};
    parts_.local_api.reply(asked.asking.caller, refusal);
}

void NodeStation::answer(Time now, const WorkersAsked& asked) {
    if (!parts_.transport.listens_for_workers()) {
        const protocol::ControlReply refusal{
            .id = asked.asking.request,
            .reason = "no_workers",
            .text = "this node serves no workers: run this command on a voter whose file has [workers]"};
        return parts_.local_api.reply(asked.asking.caller, refusal);
    }
    const auto unix_us = std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds{1};
    parts_.local_api.reply(asked.asking.caller, protocol::encode_workers(asked.asking.request, workers(now),
                                                                         static_cast<std::uint64_t>(unix_us)));
}

// With what only the port knows of them.
std::vector<protocol::ListedWorker> NodeStation::workers(Time now) const {
    const WorkerPort& port = parts_.transport.worker_port();
    const auto time_of_day = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
    std::vector<protocol::ListedWorker> all = parts_.core.workers({now, time_of_day});
    for (protocol::ListedWorker& worker : all) {
        worker.address = port.address_of(worker.route);
        if (port.has_old_key(worker.route)) worker.obstacles.push_back({protocol::WorkerFault::old_key});
    }
    return all;
}

protocol::SelfReport NodeStation::report(Time now) const { return {parts_.transport.unreached(now), troubles(now)}; }

// Of two sources for one code, the first knows more.
std::vector<protocol::Trouble> NodeStation::troubles(Time now) const {
    std::vector<protocol::Trouble> all = parts_.self_check.troubles();
    const auto add = [&](const char* code, const std::string& text) {
        if (!text.empty() && !std::ranges::contains(all, code, &protocol::Trouble::code)) all.push_back({code, text});
    };
    add("reload_refused", parts_.reload.unseen_refusal());
    for (const protocol::Trouble& trouble : parts_.transport.troubles()) add(trouble.code.c_str(), trouble.text);
    if (const auto disk = parts_.disk.trouble(now)) {
        all.push_back(*disk);
    } else {
        add("disk_full", parts_.records.failure());
    }
    return all;
}

void NodeStation::add_to(protocol::Status& status, Time now) const {
    const PeerNotes& notes = parts_.transport.notes();
    status.namesakes = notes.namesakes(status.self, now);
    status.waiting_for_restart = parts_.reload.waiting_for_restart();
    status.refused_reload = parts_.reload.unseen_refusal();
    if (parts_.transport.worker_port().has_two_keys()) add_listing(status.workers, workers(now));
    parts_.history.add_to(status, now);
    add_losses(status, *parts_.local_api.changes().losses(), time_of_day_ms());
    add_connections_to(status);
    for (protocol::PeerStatus& peer : status.peers) {
        peer.namesakes = notes.namesakes(peer.id, now);
        peer.differences = notes.differences(status.name, peer.id, peer.name);
    }
}

void NodeStation::add_connections_to(protocol::Status& status) const {
    // Observers with endpoints are only listened to in case they know of newer voters.
    std::erase_if(status.peers, [&](const protocol::PeerStatus& peer) {
        const auto& wanted = status.wanted_voters;
        return !peer.voter && !std::ranges::contains(wanted, peer.id);
    });
    for (protocol::PeerStatus& peer : status.peers) {
        if (const auto safety = parts_.transport.safety_of(peer.id)) {
            peer.security = safety->security;
            peer.hindrance = safety->hindrance;
            peer.link_fault = safety->fault;
            peer.is_unreachable = safety->is_unreachable;
            peer.version = safety->old_version.value_or(peer.version);
            blame_link_if_heard(status, peer);
        }
    }
}

std::vector<protocol::Counter> NodeStation::counters() const {
    std::vector<protocol::Counter> all = parts_.store.counters();
    const std::vector<protocol::Counter> of_sockets = parts_.transport.counters();
    all.append_range(of_sockets);
    return all;
}

}  // namespace bellwether::node
