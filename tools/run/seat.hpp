// The place of one attempt in its election: all that it says to the daemon and hears from it. A seat has a session of
// its own; those of shards share a bundle for their deadlines. It also knows what the call of a scheduled job must say.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>

#include "client/session.hpp"
#include "client/session_bundle.hpp"
#include "tools/run/plan.hpp"
#include "tools/run/surroundings.hpp"

namespace bellwether::run {

class Seat {
public:
    // An extension comes either from next(), or through `on_extended` when the bundle is tended.
    Seat(Surroundings& around, const Plan& plan, const protocol::session::Campaign& campaign,
         client::SessionBundle::OnExtended on_extended);
    ~Seat() { bundle_.remove(session_); }
    Seat(const Seat&) = delete;
    Seat& operator=(const Seat&) = delete;

    // When it is readable, call next() until that returns nothing.
    [[nodiscard]] int fd() const { return session_.fd(); }
    [[nodiscard]] std::optional<client::SessionEvent> next() { return session_.next({}); }
    [[nodiscard]] protocol::Token token() const { return session_.token(); }

    void name_guardian(pid_t pid) { session_.hold(static_cast<std::uint32_t>(pid), false); }
    void name_command(pid_t pid) { session_.hold(static_cast<std::uint32_t>(pid)); }
    void report(const protocol::Condition& condition) { session_.report(condition); }
    void change_priority(protocol::Priority priority) { session_.change_priority(priority); }

    // A token that runs out would use up the slot, so it must go back before, unless the command has started.
    [[nodiscard]] bool risks_slot() const { return is_call_ && !has_begun_ && token() != protocol::Token{}; }
    void give_back();  // The command does not act with the token. The seat stays.
    void begin();  // The command has started.
    void note_sign_of_life();  // The daemon hears of the first one.
    void note_stopped_command(pid_t pid);  // 0: it goes on. The daemon hears of each change.
    void note_kill(protocol::Duration grace) { session_.note_kill(grace); }  // Goes with the next of these words.

    // These end the seat. Only the first one counts.
    void leave_after(int exit_status, protocol::session::Failure failure, bool was_told);
    void leave_late();  // The command was killed, because its lease was not extended in time.
    void leave(bool was_told);

    // What follows from a refusal, if the command has not started.
    [[nodiscard]] Outcome outcome_of(const client::Refused& refused) const;
    [[nodiscard]] bool is_call() const { return is_call_; }

private:
    void wait_only_if_last(bool was_told);

    const Plan& plan_;
    const bool is_call_;
    client::SessionBundle& bundle_;
    client::Session session_;
    bool has_begun_{};
    bool has_shown_life_{};
    pid_t stopped_command_{};
};

}  // namespace bellwether::run
