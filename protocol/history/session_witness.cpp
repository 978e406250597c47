#include "protocol/history/session_witness.hpp"

#include <variant>

namespace bellwether::protocol {

namespace {

bool has_failed(const SessionResign& report) {
    return (report.exit_status.value_or(0) != 0 && !report.was_stopped()) || report.failure != session::Failure::none;
}

}  // namespace

SessionWitness::End SessionWitness::end_on_worker(Time now, const WorkEnd& report) {
    if (report.froze) return {.cause = Cause::session_silent, .last_sign = now};
    if (report.late) return {.cause = Cause::lease_late, .last_sign = now};
    if (!has_failed({.exit_status = report.exit_status, .failure = report.failure}))
        return {.cause = Cause::session_ended, .last_sign = now, .has_died = report.died};
    return {.cause = Cause::job_failed,
            .last_sign = now,
            .exit_status = report.exit_status.value_or(0),
            .failure = report.failure};
}

void SessionWitness::see(Time now, const SessionEvent& event) {
    const auto found = sessions_.find(event.session);
    if (found == sessions_.end()) return;
    Seen& seen = found->second;
    const auto* lost = std::get_if<SessionLost>(&event.news);
    const auto* resign = std::get_if<SessionResign>(&event.news);
    if (lost != nullptr && lost->why != SessionLost::Why::died) {
        if (seen.cause != Cause::unknown) return;
        seen.cause = lost->why == SessionLost::Why::closed ? Cause::session_closed : Cause::session_dismissed;
    } else if (lost != nullptr || resign != nullptr || std::holds_alternative<SessionGone>(event.news)) {
        const bool has_ended = seen.cause == Cause::session_ended;
        note_end(now, seen, resign == nullptr ? SessionResign{} : *resign);
        if (!has_ended) seen.has_died = resign == nullptr && seen.cause == Cause::session_ended;
    } else if (std::holds_alternative<SessionAlive>(event.news) && seen.cause == Cause::unknown) {
        seen.last_sign = now;
    }
}

// The first cause counts, except that the connection of a process that ends may close before its end is seen.
void SessionWitness::note_end(Time now, Seen& seen, const SessionResign& report) const {
    if (seen.cause != Cause::unknown && seen.cause != Cause::session_closed) return;
    const std::uint8_t status = report.exit_status.value_or(0);
    if (report.late || now < seen.killed_at + lease_) {
        seen.cause = Cause::lease_late;
    } else if (has_failed(report)) {
        seen = {.cause = Cause::job_failed, .last_sign = now, .exit_status = status, .failure = report.failure};
    } else {
        seen = {.cause = Cause::session_ended, .last_sign = now};
    }
}

std::optional<SessionWitness::End> SessionWitness::see(Time now, const Decision& decision) {
    if (decision.rule == Rule::session_joined) sessions_[decision.session].last_sign = now;
    const auto found = sessions_.find(decision.session);
    if (found == sessions_.end()) return std::nullopt;
    Seen& seen = found->second;
    if (decision.rule == Rule::session_granted) {
        leaders_[decision.election] = decision.session;
        seen.killed_at = long_ago;
    } else if (decision.rule == Rule::session_killed && seen.cause == Cause::unknown) {
        seen.killed_at = now;
    } else if (decision.rule == Rule::session_silent) {
        seen.cause = Cause::session_silent;
    } else if (decision.rule == Rule::session_left) {
        const End end{seen.cause == Cause::unknown ? Cause::session_ended : seen.cause, seen.last_sign,
                      seen.exit_status, seen.has_died, seen.failure};
        sessions_.erase(found);
        const auto leader = leaders_.find(decision.election);
        if (leader == leaders_.end() || leader->second != decision.session) return std::nullopt;
        leaders_.erase(leader);
        return end;
    }
    return std::nullopt;
}

bool SessionWitness::is_killed(const ElectionName& election) const {
    const auto leader = leaders_.find(election);
    if (leader == leaders_.end()) return false;
    const Seen& seen = sessions_.at(leader->second);
    return seen.cause == Cause::lease_late || seen.killed_at != long_ago;
}

}  // namespace bellwether::protocol
