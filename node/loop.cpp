#include "node/loop.hpp"

#include <algorithm>
#include <csignal>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>

#include <spdlog/spdlog.h>

#include "build_version.hpp"
#include "node/config/config_error.hpp"
#include "node/state/database.hpp"
#include "protocol/findings/findings.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::Duration;
using protocol::Event;

namespace {

constexpr Duration tidy_every = 5s;
constexpr Duration inspect_every = 200ms;

// From the end of the quarantine until the peers have heard of it, and so count on this voter in a hand-over.
constexpr Duration time_to_be_heard = 100ms;
constexpr Duration starting_allowance = 30s;  // Added to the quarantine, for a host that is busy with its boot.

// Sockets drop unsent messages when they close, so the last ones get this much time to leave.
constexpr Duration time_to_send_last_messages = 20ms;

// Some platforms send a stop signal to the process and another one to its group.
constexpr Duration one_signal_within = 1s;

constexpr std::size_t max_slow_requests = 4096;

// The id of a command that no client has sent.
constexpr std::uint64_t own_command = 0;

bool is_message_to_hosts(const protocol::Core::Effect& effect) {
    const auto* action = std::get_if<protocol::Action>(&effect);
    return std::get_if<protocol::Publish>(action) != nullptr || std::get_if<protocol::Send>(action) != nullptr;
}

}  // namespace

Loop::Loop(protocol::Setup setup, const Parts& parts)
    : parts_(parts),
      setup_(std::move(setup)),
      decisions_(setup_.self),
      stop_reporter_(parts.supervisor),
      now_(clock_now()) {
    decisions_.name_nodes(setup_);
    if (parts_.supervisor.watchdog()) next_watchdog_ = now_;
    parts_.station.watch_with(poller_);
    for (const int fd : {alarm_.fd(), parts_.signals.fd(), parts_.health.event_fd(), parts_.local_api.event_fd()}) {
        poller_.watch(fd);
    }
}

// A std::runtime_error comes from the host, and at worst an action of a step was not performed. No rule relies on that,
// so the node can still hand over. Any other exception may have left the state machine in the middle of a step: then
// nothing is said, and the other nodes wait for the leases to expire.
Loop::End Loop::run() {
    if (const auto warning = parts_.supervisor.warning()) spdlog::warn("{}", printable(*warning));
    plan_readiness();
    keep_deadlines();
    parts_.local_api.end_turn();
    write_log();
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
            ask_to_stop(protocol::StopKind::failure);
            due_ = now_;  // For the rest of the turn.
        }
    }
    decisions_.write();
    if (failure_) std::rethrow_exception(failure_);
    return *end_;
}

// `systemctl restart` returns at READY=1, and a script then stops the next voter. So a voter says it only when it votes
// again. New state waits for its peers, which such a script may start only later.
void Loop::plan_readiness() {
    const protocol::Status own = parts_.core.brief_status(now_, {});
    ready_at_ = now_;
    if (!own.voter || own.new_state || own.quarantine_left == Duration{}) return;
    ready_at_ += own.quarantine_left + time_to_be_heard;
    parts_.supervisor.tell("STATUS=This voter waits for one lease before it votes again\n" +
                           request_for_time(own.quarantine_left + starting_allowance));
}

void Loop::turn() {
    wait();
    parts_.station.receive();
    // Read after draining: messages that waited during a pause count as received before deadlines are checked.
    now_ = clock_now();
    time_of_day_ = time_of_day();
    const Duration pause = times_.begin_turn(due_, now_, time_worked());
    if (pause > Duration{}) {
        const bool risks_lease = 3 * pause > setup_.params.lease;
        if (risks_lease) ++long_pauses_;
        // After half a second, the other nodes may warn of a lost connection, and only this line shows the cause.
        spdlog::log(risks_lease || pause >= 500ms ? spdlog::level::warn : spdlog::level::debug,
                    "paused for {} ms: this daemon did not run, or its host was suspended", pause / 1ms);
        parts_.station.see_pause(now_, pause);
    }
    take_local();
    serve_slow_request();
    parts_.station.take_news(*this);
    take_signals();
    take_health();
    inspect();
    more_to_read_ = parts_.station.deliver(*this);
    keep_deadlines();
    parts_.local_api.end_turn();
    write_log();
    parts_.station.end_turn(now_);
    parts_.local_api.vouch_until(now_ + 3 * setup_.params.heartbeat);
    times_.end_turn(clock_now(), time_worked());
}

void Loop::wait() {
    alarm_.set(due_);
    poller_.wait(more_to_read_ || !slow_requests_.empty());
    alarm_.silence();
}

void Loop::take_signals() {
    while (const auto signal = parts_.signals.take()) {
        if (*signal == SIGCONT) continue;  // Only the history wants to know.
        if (*signal == SIGHUP) {
            (void)parts_.station.reload({});
        } else if (*signal == SIGQUIT && parts_.waits_for_work) {
            ask_to_stop(protocol::StopKind::restart);
        } else if (now_ >= told_to_stop_at_ + one_signal_within) {
            if (told_to_stop_at_ != protocol::long_ago) spdlog::warn("told to stop again: the present wait ends");
            told_to_stop_at_ = now_;
            ask_to_stop(parts_.waits_for_work ? protocol::StopKind::signal : protocol::StopKind::at_once);
        }
    }
}

void Loop::change(protocol::Setup setup, const HealthCheck& check) {
    setup_ = setup;
    parts_.health.change(check);
    parts_.local_api.change(setup);
    decisions_.name_nodes(setup);
    step(protocol::Changed{std::move(setup)});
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
    protocol::SelfReport report = parts_.station.report(now_);
    if (!failed_vote_.empty() && !std::ranges::contains(report.troubles, "disk_fails", &protocol::Trouble::code)) {
        report.troubles.push_back({"disk_fails", failed_vote_});
    }
    if (report == report_) return;
    for (const protocol::Trouble& trouble : report.troubles) {
        if (std::ranges::contains(report_.troubles, trouble.code, &protocol::Trouble::code)) continue;
        spdlog::warn("{}", protocol::finding_of(setup_.own().name, trouble).sentence);
    }
    report_ = std::move(report);
    step(protocol::Inspected{report_});
}

void Loop::take_local() {
    for (const LocalNews& news : parts_.local_api.take()) {
        std::visit([this](const auto& each) { serve(each); }, news);
    }
}

void Loop::keep_deadlines() {
    if (parts_.core.next_deadline() <= now_) step(protocol::Deadline{});
    parts_.station.settle(*this);
    stop_reporter_.follow(now_, parts_.core.stop(), [this] { return time_for_handover(); });
    const bool is_forced = parts_.core.stop().ends_grace();
    if (leaves_at_ <= now_) {
        end_ = restarts_ ? End::outlived : is_forced ? End::forced : End::left;
    } else if (stop_reporter_.is_overdue(now_)) {
        spdlog::error(
            "the hand-over has not finished in time: exiting without it; the other nodes must wait for the lease to "
            "expire");
        end_ = is_forced ? End::forced : End::overdue;
    }
    if (ready_at_ <= now_) {
        ready_at_ = protocol::never;
        if (!is_told_to_stop()) parts_.supervisor.tell("READY=1\nSTATUS=");
    }
    if (next_watchdog_ <= now_) {
        parts_.supervisor.tell("WATCHDOG=1");
        next_watchdog_ = now_ + *parts_.supervisor.watchdog() / 2;
    }
    if (next_tidy_ <= now_ && !is_told_to_stop()) {
        next_tidy_ = now_ + tidy_every;
        (void)heap_.tidy();
        parts_.local_api.stay_reachable();
    }
    due_ = std::min({parts_.core.next_deadline(), leaves_at_, stop_reporter_.deadline(), ready_at_, next_watchdog_});
}

// As a rule after the messages and announcements of the turn, so that they do not wait. A peer that has come or gone is
// logged before the change of leader that follows from it.
void Loop::write_log() {
    if (next_look_at_mesh_ <= now_ || decisions_.has_role_change()) {
        next_look_at_mesh_ = now_ + inspect_every;
        protocol::Status brief = parts_.core.brief_status(now_, {});
        parts_.station.add_connections_to(brief);
        mesh_log_.see(brief);
        if (is_told_to_stop()) stop_reporter_.tell_of_wait(brief.report);
    }
    decisions_.write([this](const protocol::RoleChange& change) { return parts_.station.will_log(change); });
}

void Loop::ask_to_stop(protocol::StopKind kind) {
    const std::string& name = setup_.own().name;
    if (kind == protocol::StopKind::restart && !is_told_to_stop()) {
        spdlog::info("{} was told to stop once its jobs and locks have ended", name);
    } else if (kind != protocol::StopKind::restart && !failure_ && !parts_.core.stop().has_begun()) {
        spdlog::info("{} was told to stop: it hands over whatever it leads, and then exits", name);
    }
    step(protocol::Command{.id = own_command, .kind = protocol::CommandKind::shutdown, .stop = kind});
    next_look_at_mesh_ = now_;
}

// Work that does not stop in time may act until its last deadline, which is up to a lease later (17.8).
Duration Loop::time_for_handover() const {
    Duration longest{};
    const protocol::Status status = parts_.core.status(moment());
    for (const protocol::ElectionStatus& election : status.elections)
        longest = std::max(longest, election.handover_time);
    return longest + setup_.params.lease;
}

void Loop::step(const Event& event) {
    if (!parts_.station.see(now_, event)) perform_all(parts_.core.step(moment(), event));
}

void Loop::perform_all(const protocol::Core::Effects& effects) {
    for (const protocol::Core::Effect& effect : effects) {
        // The message may let another host lead at once. A line that is written after it could get a later time than
        // the line of that host, because the log keeps its times in order.
        if (decisions_.has_end_of_leadership() && is_message_to_hosts(effect)) write_log();
        parts_.station.perform(now_, effect);
        if (const auto* action = std::get_if<protocol::Action>(&effect)) perform(*action);
        if (const auto* remark = std::get_if<protocol::jobs::Remark>(&effect)) perform(*remark);
    }
}

void Loop::perform(const protocol::Action& action) {
    if (const auto* announce = std::get_if<protocol::Announce>(&action)) decisions_.note_set(*announce);
    std::visit([this](const auto& each) { perform(each); }, action);
}

void Loop::perform(const protocol::Decision& decision) { decisions_.add(now_, decision); }

void Loop::perform(const protocol::RoleChange& change) { decisions_.add(now_, change); }

void Loop::perform(const protocol::Left& left) {
    leaves_at_ = std::min(leaves_at_, now_ + time_to_send_last_messages);
    restarts_ = left.begins_anew;
}

void Loop::perform(const protocol::jobs::Remark& remark) {
    spdlog::log(remark.is_warning ? spdlog::level::warn : spdlog::level::info, "{}", remark.text);
}

void Loop::serve(const StatusAsked& asked) {
    if (!asked.is_for_probes) return parts_.local_api.reply(asked, status(), counters());
    protocol::Status part = parts_.core.status_for_probes(now_);
    parts_.station.add_connections_to(part);
    parts_.local_api.reply_to_probes(std::move(part));
}

void Loop::serve(const ElectionAsked& asked) {
    const protocol::Status brief = parts_.core.brief_status(now_, asked.election);
    parts_.local_api.reply(asked.asking.caller, protocol::encode_status(asked.asking.request, brief, {}, version));
}

void Loop::serve(const RunsAsked& asked) {
    if (slow_requests_.size() < max_slow_requests) {
        slow_requests_.emplace_back(asked);
        return;
    }
    const protocol::ControlReply refusal{
        .id = asked.asking.request, .reason = "limit", .text = "too many clients wait for a list of runs: ask later"};
    parts_.local_api.reply(asked.asking.caller, refusal);
}

void Loop::serve(const Event& event) {
    const auto* command = std::get_if<protocol::Command>(&event);
    if (command == nullptr || command->kind != protocol::CommandKind::forget) return step(event);
    slow_requests_.emplace_back(*command);  // The local interface limits the commands that wait.
}

void Loop::serve_slow_request() {
    if (slow_requests_.empty()) return;
    const auto request = std::move(slow_requests_.front());
    slow_requests_.pop_front();
    if (const auto* command = std::get_if<protocol::Command>(&request)) return step(*command);
    const auto& [asking, job] = std::get<RunsAsked>(request);
    parts_.local_api.reply(asking.caller, protocol::jobs::encode_runs(asking.request, parts_.core.runs(job, moment())));
}

void Loop::serve(const Asking& asking) {
    if (parts_.station.reload(asking)) return;
    const protocol::ControlReply refusal{.id = asking.request,
                                         .done = false,
                                         .reason = "limit",
                                         .text = "too many clients wait for a reload already: try again later"};
    parts_.local_api.reply(asking.caller, refusal);
}

protocol::Status Loop::status() const {
    protocol::Status status = parts_.core.status(moment());
    parts_.station.add_to(status, now_);
    return status;
}

std::vector<protocol::Counter> Loop::counters() const {
    std::vector<protocol::Counter> all = times_.counters();
    all.push_back({"loop_long_pauses", long_pauses_});
    const std::vector<protocol::Counter> of_station = parts_.station.counters();
    all.append_range(of_station);
    return all;
}

std::optional<ExitStatus> exit_status_of(Loop::End end, const protocol::Setup& setup) {
    if (end == Loop::End::forced) return ExitStatus::failure;
    if (end == Loop::End::outlived) return std::nullopt;
    spdlog::info("the daemon of {} exits", setup.own().name);
    return end == Loop::End::left ? ExitStatus::clean : ExitStatus::failure;
}

}  // namespace bellwether::node
