#include "node/loop.hpp"

#include <algorithm>
#include <csignal>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>

#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include "node/config/setup.hpp"
#include "node/reload/restart_order.hpp"
#include "protocol/status/findings.hpp"
#include "protocol/status/losses.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::Duration;
using protocol::Event;
using protocol::Time;

namespace {

constexpr Duration tidy_every = 5s;
constexpr Duration inspect_every = 200ms;
constexpr Duration leaving_allowance = 5s;  // Added to the time for the hand-over itself.

// Sockets drop unsent messages when they close, so the last ones get this much time to leave.
constexpr Duration time_to_send_last_messages = 20ms;

// After a second stop signal. By then the leases have expired, unless they are long.
constexpr Duration longest_without_handover = 1s;

// The id of a command that no client has sent.
constexpr std::uint64_t own_command = 0;

Duration longest_handover(const protocol::Status& status) {
    Duration longest{};
    for (const protocol::ElectionStatus& election : status.elections)
        longest = std::max(longest, election.handover_time);
    return longest;
}

}  // namespace

Loop::Loop(const Parts& parts) : parts_(parts), decisions_(parts.setup.self), now_(clock_now()) {
    decisions_.name_nodes(parts_.setup);
    if (parts_.supervisor.watchdog()) next_watchdog_ = now_;
    parts_.transport.watch_with(poller_);
    for (const int fd :
         {alarm_.fd(), parts_.signals.fd(), parts_.store.event_fd(), parts_.reload.event_fd(), parts_.health.event_fd(),
          parts_.local_api.event_fd(), parts_.history.event_fd(), parts_.records.event_fd()}) {
        poller_.watch(fd);
    }
}

// A std::runtime_error comes from the host, and at worst an action of a step was not performed. No rule relies on that,
// so the node can still hand over. Any other exception may have left the state machine in the middle of a step: then
// nothing is said, and the other nodes wait for the leases to expire.
Loop::End Loop::run() {
    keep_deadlines();
    parts_.local_api.end_turn();
    while (!end_) {
        try {
            turn();
        } catch (const std::runtime_error& failure) {
            if (failure_) std::rethrow_exception(failure_);
            failure_ = std::current_exception();
            spdlog::error("{}: handing over leadership before exiting", failure.what());
            if (dynamic_cast<const DatabaseError*>(&failure) != nullptr) failed_vote_ = failure.what();
            next_inspection_ = protocol::long_ago;
            inspect();  // So that the last heartbeats say why.
            if (!is_leaving()) begin_shutdown(true);
            due_ = now_;  // For the rest of the turn.
        }
    }
    decisions_.write();
    if (failure_) std::rethrow_exception(failure_);
    return *end_;
}

void Loop::turn() {
    wait();
    receive();
    // Read after draining: messages that waited during a pause count as received before deadlines are checked.
    now_ = clock_now();
    time_of_day_ = time_of_day();
    const Duration pause = times_.begin_turn(due_, now_, time_worked());
    if (3 * pause > parts_.setup.params.lease) ++long_pauses_;
    if (pause > Duration{}) parts_.history.see_pause(now_, pause);
    more_to_read_ = false;
    take_local();
    take_stored();
    take_signals();
    take_reload();
    take_health();
    inspect();
    take_history();
    take_messages();
    keep_deadlines();
    parts_.local_api.end_turn();
    parts_.history.end_turn(now_);
    parts_.local_api.vouch_until(now_ + 3 * parts_.setup.params.heartbeat);
    times_.end_turn(clock_now(), time_worked());
}

void Loop::wait() {
    alarm_.set(due_);
    poller_.wait(more_to_read_);
}

void Loop::receive() {
    alarm_.silence();
    poller_.look();  // Polls again, because the process may have been paused since.
    parts_.transport.receive();
}

void Loop::take_stored() {
    if (const auto write = parts_.store.take_stored()) {
        if (parts_.store.last_write() >= parts_.setup.params.lease) parts_.disk.suspect();
        step(protocol::Stored{*write});
    }
    if (parts_.records.take_stored()) perform_all(parts_.core.records_stored(moment()));
}

void Loop::take_signals() {
    while (const auto signal = parts_.signals.take()) {
        if (*signal == SIGCONT) continue;  // Only the history wants to know.
        if (*signal == SIGHUP) {
            (void)parts_.reload.ask({});
        } else if (is_leaving()) {
            hurry();
        } else {
            spdlog::info("stop signal: handing over leadership before exiting");
            begin_shutdown(false);
        }
    }
}

void Loop::take_reload() {
    parts_.reload.take(
        {.apply = [this](const NewSettings& settings) { apply(settings); },
         .restart_order = [this] { return restart_order(parts_.core.status(moment())); },
         .answer = [this](std::uint64_t caller,
                          const protocol::ControlReply& reply) { parts_.local_api.reply(caller, reply); }});
}

void Loop::apply(const NewSettings& settings) {
    parts_.transport.change_nodes(settings.config, settings.self, settings.own);
    if (settings.after_restart != nullptr) parts_.transport.listen_also(*settings.after_restart);
    parts_.transport.notes().set_settings(settings.config.safety_settings());
    protocol::Setup setup = setup_of(settings.config, settings.self, parts_.setup.version);
    parts_.health.change(check_of(settings.config, settings.self));
    parts_.local_api.change(setup);
    decisions_.name_nodes(setup);
    step(protocol::Changed{std::move(setup)});
}

// Not in the step that brought them, as connections may be closed.
void Loop::take_voters() {
    if (!new_voters_) return;
    const std::vector<protocol::NodeId> voters = *std::exchange(new_voters_, std::nullopt);
    std::vector<std::string> names;
    names.reserve(voters.size());
    for (const protocol::NodeId voter : voters) names.push_back(parts_.reload.name_of(voter));
    spdlog::info("the voters are now {}", fmt::join(names, ", "));
    if (!parts_.reload.note_voters(voters)) return;
    const Config config = parts_.reload.config();
    apply({.config = config, .self = *config.find(parts_.setup.own().name), .own = nullptr});
}

void Loop::take_health() {
    for (protocol::Condition& condition : parts_.health.take()) {
        const auto level = condition.health == protocol::Health::passes ? spdlog::level::info : spdlog::level::warn;
        if (condition.health != health_) {
            spdlog::log(level, "the check of this host {}", words(condition));
        }
        health_ = condition.health;
        step(protocol::Checked{std::move(condition)});
    }
}

void Loop::inspect() {
    if (now_ < next_inspection_) return;
    next_inspection_ = now_ + inspect_every;
    protocol::SelfReport report{parts_.transport.unreached(now_), troubles()};
    if (report == report_) return;
    for (const protocol::Trouble& trouble : report.troubles) {
        if (std::ranges::count(report_.troubles, trouble.code, &protocol::Trouble::code) > 0) continue;
        spdlog::warn("{}", protocol::finding_of(parts_.setup.own().name, trouble).sentence);
    }
    report_ = std::move(report);
    step(protocol::Inspected{report_});
}

// Of two sources for one code, the first knows more.
std::vector<protocol::Trouble> Loop::troubles() const {
    std::vector<protocol::Trouble> all = parts_.self_check.troubles();
    const auto add = [&](const char* code, const std::string& text) {
        if (!text.empty() && std::ranges::count(all, code, &protocol::Trouble::code) == 0) all.push_back({code, text});
    };
    add("reload_refused", parts_.reload.unseen_refusal());
    if (const auto disk = parts_.disk.trouble(now_)) {
        all.push_back(*disk);
    } else {
        add("disk_full", parts_.records.failure());
    }
    add("disk_fails", failed_vote_);
    return all;
}

void Loop::take_history() {
    for (const protocol::Send& send : parts_.history.take()) perform(send);
}

void Loop::take_messages() {
    more_to_read_ |= parts_.transport.deliver([this](const Event& event) { step(event); });
}

void Loop::take_local() {
    for (const LocalNews& news : parts_.local_api.take()) {
        std::visit([this](const auto& each) { serve(each); }, news);
    }
}

void Loop::keep_deadlines() {
    if (parts_.core.next_deadline() <= now_) step(protocol::Deadline{});
    take_voters();
    if (leaves_at_ <= now_) {
        end_ = restarts_ ? End::outlived : is_hurried_ ? End::forced : End::left;
    } else if (shutdown_due_ <= now_) {
        spdlog::error(
            "the hand-over has not finished in time: exiting without it; the other nodes must wait for the lease to "
            "expire");
        end_ = is_hurried_ ? End::forced : End::overdue;
    }
    if (next_watchdog_ <= now_) {
        parts_.supervisor.tell("WATCHDOG=1");
        next_watchdog_ = now_ + *parts_.supervisor.watchdog() / 2;
    }
    if (next_tidy_ <= now_ && !is_leaving()) {
        next_tidy_ = now_ + tidy_every;
        (void)heap_.tidy();
        parts_.local_api.stay_reachable();
    }
    if (decisions_.due() <= now_) decisions_.write();
    due_ = std::min({parts_.core.next_deadline(), decisions_.due(), leaves_at_, shutdown_due_, next_watchdog_});
}

void Loop::begin_shutdown(bool is_broken) {
    const Duration longest = longest_handover(parts_.core.status(moment())) + leaving_allowance;
    // Without this, the service manager may kill the daemon during a hand-over that takes longer than its own timeout.
    parts_.supervisor.tell(
        "STOPPING=1\nEXTEND_TIMEOUT_USEC=" +
        std::to_string(std::chrono::duration_cast<std::chrono::microseconds>(longest + leaving_allowance).count()));
    shutdown_due_ = now_ + longest;
    step(protocol::Command{.id = own_command, .kind = protocol::CommandKind::shutdown, .is_broken = is_broken});
}

void Loop::hurry() {
    if (std::exchange(is_hurried_, true)) return;
    spdlog::warn("second stop signal: exiting without waiting for processes to stop");
    shutdown_due_ = std::min(shutdown_due_, now_ + longest_without_handover);
    step(protocol::Command{.id = own_command, .kind = protocol::CommandKind::shutdown});
}

void Loop::step(const Event& event) {
    if (!parts_.history.see(now_, event)) perform_all(parts_.core.step(moment(), event));
}

void Loop::perform_all(const protocol::Core::Effects& effects) {
    for (const protocol::Core::Effect& effect : effects)
        std::visit([this](const auto& each) { perform(each); }, effect);
}

void Loop::perform(const protocol::Action& action) {
    parts_.history.see(now_, action);
    if (const auto* announce = std::get_if<protocol::Announce>(&action)) decisions_.note_set(*announce);
    std::visit([this](const auto& each) { perform(each); }, action);
}

void Loop::perform(const protocol::Store& store) { parts_.store.begin_write(store.write, store.record); }

void Loop::perform(const protocol::Send& send) { parts_.transport.send(send.to, send.message, send.route); }

void Loop::perform(const protocol::Publish& publish) { parts_.transport.publish(publish.heartbeat); }

void Loop::perform(const protocol::Decision& decision) { decisions_.add(now_, decision); }

void Loop::perform(const protocol::RoleChange& change) { decisions_.add(now_, change); }

void Loop::perform(const protocol::Left& left) {
    leaves_at_ = std::min(leaves_at_, now_ + time_to_send_last_messages);
    restarts_ = left.begins_anew;
}

void Loop::perform(const protocol::VotersChanged& changed) { new_voters_ = changed.voters; }

void Loop::perform(const protocol::jobs::Remark& remark) {
    spdlog::log(remark.is_warning ? spdlog::level::warn : spdlog::level::info, "{}", remark.text);
}

void Loop::serve(const StatusAsked& asked) { parts_.local_api.reply(asked, status(), counters()); }

void Loop::serve(const Asking& asking) {
    if (parts_.reload.ask(asking)) return;
    const protocol::ControlReply refusal{.id = asking.request,
                                         .done = false,
                                         .reason = "limit",
                                         .text = "too many clients wait for a reload already: try again later"};
    parts_.local_api.reply(asking.caller, refusal);
}

protocol::Status Loop::status() const {
    protocol::Status status = parts_.core.status(moment());
    const PeerNotes& notes = parts_.transport.notes();
    status.namesakes = notes.namesakes(status.self, now_);
    status.waiting_for_restart = parts_.reload.waiting_for_restart();
    status.refused_reload = parts_.reload.unseen_refusal();
    parts_.history.add_to(status, now_);
    add_losses(status, *parts_.local_api.changes().losses(), time_of_day_ms());
    // Observers with endpoints are only listened to in case they know of newer voters.
    std::erase_if(status.peers, [&](const protocol::PeerStatus& peer) {
        const auto& wanted = status.wanted_voters;
        return !peer.voter && std::find(wanted.begin(), wanted.end(), peer.id) == wanted.end();
    });
    for (protocol::PeerStatus& peer : status.peers) {
        peer.namesakes = notes.namesakes(peer.id, now_);
        peer.differences = notes.differences(status.name, peer.id, peer.name);
        if (const auto safety = parts_.transport.safety_of(peer.id)) {
            peer.security = safety->security;
            peer.hindrance = safety->hindrance;
            peer.link_fault = safety->fault;
        }
    }
    return status;
}

std::vector<protocol::Counter> Loop::counters() const {
    std::vector<protocol::Counter> all = times_.counters();
    all.push_back({"loop_long_pauses", long_pauses_});
    for (const auto& some : {parts_.store.counters(), parts_.transport.counters()}) {
        all.insert(all.end(), some.begin(), some.end());
    }
    return all;
}

}  // namespace bellwether::node
