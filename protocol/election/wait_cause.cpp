// Finds out why a session (a local process that wants to lead) has to wait, and words the cause for that session
// (docs/internals/rules.md, 17.17).
#include "protocol/election/wait_cause.hpp"

#include <cstdint>
#include <optional>
#include <string>

#include "protocol/base/shards.hpp"

namespace bellwether::protocol {

namespace {

// Whether to report that this host reaches no majority. Voters that start together cannot vote until their quarantine
// (a wait after each start) is over. That is normal, so it is not reported.
bool lacks_majority(const Host& host) {
    return !host.quorum_linked() && !(host.recovery.in_quarantine() && host.quorum_linked_soon());
}

WaitCause wait_cause_of_host(const Host& host, bool is_drained) {
    if (host.stands_aside()) return WaitCause::other_mesh;
    if (lacks_majority(host)) return WaitCause::no_majority;
    if (is_drained) return WaitCause::drained;
    return has_failed(host.condition) ? WaitCause::host_unfit : WaitCause::none;
}

// The message that tells a session why it waits. Work that is split into shards has one session for each shard. They
// all get the same words, so that their process can log the cause once.
session::Pending pending_for(const ElectionName& election, const Host& host, const Session& session) {
    const auto shard = split_shard_name(election, session.shards);
    const std::string work = shard ? std::string{shard->set} : election.str();
    switch (session.wait_cause) {
        case WaitCause::other_mesh: return {"other_mesh", "this host stands aside for another mesh of the same name"};
        case WaitCause::no_majority: return {"no_majority", "this host reaches no majority of the voters"};
        case WaitCause::drained: return {"drained", "this host is drained"};
        case WaitCause::host_unfit: return {"check_fails", "the health check of this host " + words(host.condition)};
        case WaitCause::check_fails: return {"check_fails", "the check " + words(session.condition)};
        case WaitCause::other_count: return {"other_count", work + " is led with another count of shards"};
        case WaitCause::held: return {"held", "another call holds the lock \"" + work + '"'};
        case WaitCause::circle: return {.reason = "held", .text = session.circle, .is_in_circle = true};
        case WaitCause::none: break;
    }
    return {"not_leading", "nothing keeps this host from leading " + work + " any more"};
}

}  // namespace

std::vector<SessionId> tell_wait_causes(const Context& context, Sessions& sessions, bool is_drained,
                                        bool is_led_elsewhere) {
    Host& host = context.host;
    // The session that gets a free lock next; null while the lock is taken. Only this session is told that the lock is
    // free. Otherwise a busy lock would send a message to every waiting session at each hand-over.
    const Session* next = is_led_elsewhere || sessions.holder() != nullptr ? nullptr : sessions.front();
    const WaitCause of_host = wait_cause_of_host(host, is_drained);
    // Whether the work is led with another number of shards is looked up only when the number differs from that of the
    // previous session. Thousands of sessions may wait, and nearly all have the same number.
    std::optional<std::uint16_t> count;
    bool has_rival = false;
    const auto cause_of = [&](const Session& session) {
        if (of_host != WaitCause::none) return of_host;
        if (has_failed(session.condition)) return WaitCause::check_fails;
        if (count != session.shards) {
            count = session.shards;
            has_rival = host.shard_counts.rival_of(context.election, session.shards, host.now).has_value();
        }
        if (has_rival) return WaitCause::other_count;
        if (!session.circle.empty()) return WaitCause::circle;
        return session.is_lock && session.is_of_package && &session != next ? WaitCause::held : WaitCause::none;
    };
    std::vector<SessionId> told;
    for (const Session* session : sessions.note_wait_causes(cause_of)) {
        host.actions.emplace_back(TellSession{session->id, pending_for(context.election, host, *session)});
        told.push_back(session->id);
    }
    return told;
}

}  // namespace bellwether::protocol
