// The stop of a daemon: it lets running work end, hands over what it leads, and then leaves. Numbers in brackets are
// rules of docs/internals/rules.md.
#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>
#include <string>
#include <utility>

#include "protocol/base/wording.hpp"
#include "protocol/core/node.hpp"

namespace bellwether::protocol {

namespace {

constexpr std::size_t most_fates_told = max_troubles / 2;  // The rest is for other troubles.

bool runs_any_job(const auto& elections) {
    return std::ranges::any_of(elections, [](const auto& entry) { return entry.second.runs_job(); });
}

bool has_waiting_call(const auto& elections) {
    const auto has_one = [](const auto& entry) {
        return std::ranges::any_of(entry.second.sessions().waiting(), &Session::is_job);
    };
    return std::ranges::any_of(elections, has_one);
}

bool runs_job_or_older_lock(const Sessions& sessions, const DaemonStop& stop) {
    return sessions.holds_lock() ? sessions.holder()->granted_at <= stop.asked_at() : sessions.runs_scheduled_job();
}

// A later lock does not put the stop off. Otherwise locks that overlap would put each stop off to its limit. But if one
// outlasts the other work, it keeps the next daemon away, and only this one can start a call that waits (11.21).
bool puts_stop_off(const Sessions& sessions, const DaemonStop& stop, const auto& elections) {
    return runs_job_or_older_lock(sessions, stop) ||
           (sessions.holds_lock() && sessions.holder()->granted_at <= stop.due_since() && has_waiting_call(elections));
}

// When a stop ends this job or lock by force, and how.
std::pair<Time, TroubleState> fate_at_stop(const Holder& holder, const ElectionSettings& settings, const Host& host) {
    const bool is_told = holder.stop_by != never;
    const Time told_at = is_told ? holder.revoked_at : std::max(host.now, host.stop.jobs_until());
    const Time stop_by = is_told ? holder.stop_by : told_at + time_to_stop(settings, holder.session.grace);
    if (holder.session.kills) {
        const Duration grace = holder.session.grace > 0s ? holder.session.grace : usual_grace_of_run;
        return {std::min(told_at + grace, stop_by), TroubleState::kills_work};
    }
    return {settings.timeout_follows_grace ? std::max(stop_by, host.stop.waits_until()) : stop_by,
            TroubleState::awaits_step};
}

}  // namespace

void Node::take_stop(StopKind kind) {
    const bool had_begun = host_.stop.has_begun();
    host_.stop.take(kind, host_.now, runs_any_job(elections_));
    if (!had_begun && host_.stop.has_begun()) tell_of_stop();
}

void Node::tell_of_stop() {
    host_.publish_within({});
    host_.decide({.rule = Rule::leaving});
    wake_all();
}

void Node::watch_stop() {
    DaemonStop& stop = host_.stop;
    if (!stop.is_asked()) return;
    // If the other voters stop too, the lease is about to end, and the work needs the rest of it for its grace (11.20).
    if (host_.now < stop.waits_until() && !host_.quorum_linked()) {
        stop.end_waits();
        wake_all();
    }
    const auto comes_first = [&](const auto& entry) { return runs_job_or_older_lock(entry.second.sessions(), stop); };
    stop.note_due(host_.now, std::ranges::none_of(elections_, comes_first));
    const auto is_awaited = [&](const auto& entry) { return puts_stop_off(entry.second.sessions(), stop, elections_); };
    if (stop.is_put_off() && (host_.now >= stop.waits_until() || std::ranges::none_of(elections_, is_awaited))) {
        stop.begin(host_.now);
        tell_of_stop();
    }
    if (stop.note_jobs(host_.now, runs_any_job(elections_))) host_.publish_within({});
}

// The jobs and locks for whose end the stop waits, for an operator. Those with one fate stand together, the earliest
// first.
std::vector<Trouble> Node::waits_of_stop() const {
    const DaemonStop& stop = host_.stop;
    const bool is_restart = stop.is_only_restart();
    std::map<std::pair<std::chrono::seconds, TroubleState>, std::vector<std::string>> jobs;
    for (const auto& [name, election] : elections_) {
        const bool is_awaited =
            stop.is_put_off() ? puts_stop_off(election.sessions(), stop, elections_) : election.runs_job();
        if (!is_awaited) continue;
        const Holder& holder = *election.sessions().holder();
        const auto [end, state] = is_restart ? std::pair{stop.waits_until(), TroubleState::restart}
                                             : fate_at_stop(holder, election.settings(), host_);
        const bool names_process = state == TroubleState::awaits_step && holder.session.pid != 0;
        jobs[{std::chrono::ceil<std::chrono::seconds>(std::max(end, host_.now) - host_.now), state}].push_back(
            election.job_text() + (names_process ? " (process " + std::to_string(holder.session.pid) + ')' : ""));
    }
    std::vector<Trouble> waits;
    for (const auto& [fate, texts] : jobs | std::views::take(most_fates_told)) {
        waits.push_back(
            {code_of_waiting_stop(), joined(texts), fate.second, static_cast<std::uint32_t>(fate.first.count())});
    }
    return waits;
}

void Node::leave() {
    const auto is_settled = [](const auto& e) { return e.second.is_settled(); };
    if (host_.stop.has_begun() && !left_ && std::ranges::all_of(elections_, is_settled)) {
        left_ = true;
        published_at_ = long_ago;  // Its last heartbeat cannot wait: the others know of the clean stop by it.
        host_.actions.emplace_back(Left{});
    }
}

}  // namespace bellwether::protocol
