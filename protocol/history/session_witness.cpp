#include "protocol/history/session_witness.hpp"

#include <variant>

#include "protocol/step/ending.hpp"

namespace bellwether::protocol {

namespace {

SessionWitness::End end_for_history(Time now, const WorkEnd& end) {
    switch (ending_of(end)) {
        case Ending::froze: return {.cause = Cause::session_silent, .last_sign = now};
        case Ending::interrupted: return {.cause = Cause::lease_late, .last_sign = now};
        case Ending::died:
            return {.cause = end.hung_up ? Cause::session_closed : Cause::session_ended,
                    .last_sign = now,
                    .has_died = true};
        case Ending::given_up:
        case Ending::succeeded: return {.cause = Cause::session_ended, .last_sign = now};
        case Ending::failed: break;
    }
    return {.cause = Cause::job_failed,
            .last_sign = now,
            .exit_status = end.exit_status.value_or(0),
            .failure = end.failure};
}

}  // namespace

SessionWitness::End SessionWitness::end_on_worker(Time now, const WorkEnd& report) {
    return end_for_history(now, report);
}

void SessionWitness::see(Time now, const SessionEvent& event) {
    const auto found = sessions_.find(event.session);
    if (found == sessions_.end()) return;
    if (const auto told = end_told_by(event)) return note_end(now, found->second, *told);
    End& end = found->second.end;
    if (end.cause != Cause::unknown) return;
    if (const auto* lost = std::get_if<SessionLost>(&event.news)) {
        end.cause = lost->why == SessionLost::Why::closed ? Cause::session_closed : Cause::session_dismissed;
    } else if (std::holds_alternative<SessionAlive>(event.news)) {
        end.last_sign = now;
    }
}

// The first cause counts, except that the connection of a process that ends may close before its end is seen.
void SessionWitness::note_end(Time now, Seen& seen, const WorkEnd& told) const {
    if (seen.end.cause != Cause::unknown && seen.end.cause != Cause::session_closed) return;
    if (ending_of(told) == Ending::interrupted || now < seen.killed_at + lease_) {
        seen.end.cause = Cause::lease_late;
    } else {
        seen = {.end = end_for_history(now, told)};
    }
}

std::optional<SessionWitness::End> SessionWitness::see(Time now, const Decision& decision) {
    if (decision.rule == Rule::session_joined) sessions_[decision.session].end.last_sign = now;
    const auto found = sessions_.find(decision.session);
    if (found == sessions_.end()) return std::nullopt;
    Seen& seen = found->second;
    if (decision.rule == Rule::session_granted) {
        leaders_[decision.election] = decision.session;
        seen = {.end{.last_sign = seen.end.last_sign}};
    } else if (decision.rule == Rule::session_killed && seen.end.cause == Cause::unknown) {
        seen.killed_at = now;
    } else if (decision.rule == Rule::session_silent) {
        seen.end.cause = Cause::session_silent;
    } else if (decision.rule == Rule::session_left) {
        End end = seen.end;
        if (end.cause == Cause::unknown) end.cause = Cause::session_ended;
        // Only the runs before tell whether an end without a reason is a failure.
        const bool lacks_reason =
            end.cause == Cause::session_closed || (end.cause == Cause::session_ended && !end.has_died);
        if (lacks_reason && decision.failure) end = end_for_history(end.last_sign, *decision.failure);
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
    return seen.end.cause == Cause::lease_late || seen.killed_at != long_ago;
}

}  // namespace bellwether::protocol
