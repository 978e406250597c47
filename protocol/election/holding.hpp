// Which session of this host may act, with which token and until when. docs/internals/rules.md, "Sessions".
//
// It is given the leadership and the end of its lease, and answers whether the leader can go on. It never changes the
// role of the node, and never begins or ends a hand-over.
#pragma once

#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/election/leader.hpp"
#include "protocol/election/service_watch.hpp"
#include "protocol/election/session.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

// Keeps the sessions of one election. It refers to that state, so it is made for one call.
class Holding {
public:
    // `leader` is null unless this node leads.
    Holding(const Context& context, const ElectionSettings& settings, Leader* leader, Sessions& sessions,
            ServiceWatch& service)
        : host_(context.host),
          context_(context),
          settings_(settings),
          leader_(leader),
          sessions_(sessions),
          service_(service) {}

    void join(SessionId id, const SessionJoin& wish, bool is_led);
    void hear(const SessionEvent& event);  // The session has joined and is not over.
    // In each step: ends silent sessions, and extends, kills or releases the holder.
    void drive(Time lease_until);
    void extend(Time until);  // There is a holder.

    // The rest is for a leader.

    void note_win(std::uint16_t shards);  // The count of shards with which the node has campaigned; 0: no shard.

    // Gives the first session a token as soon as no other process here may act.
    enum class Grant : std::uint8_t { none, given, no_token_left };
    [[nodiscard]] Grant grant(Time lease_until);

    // A hand-over is about to let go, so no process of this host may still act. One that does not stop in time
    // leads on, and has `ignored` the order; or its time runs out; or it is extended until it has stopped.
    enum class IfLate : std::uint8_t { leads_on, runs_out, is_awaited };
    enum class Stop : std::uint8_t { done, awaited, ignored };
    [[nodiscard]] Stop stop(Reason reason, IfLate if_late);

    // 17.14. Asks the holder to stop if its long lease is about to end. Returns whether it did: then the leader must
    // go.
    [[nodiscard]] bool stop_in_outage();

    void lose_lease();  // The leadership ends without a hand-over.

private:
    void note_resignation(const Session& session, const SessionResign& resign);
    void note_kill(const Holder& holder, Duration reported_after, Overrun reported);
    void note_doubt(const Holder& holder);
    void end_holder(Holder& holder, const SessionEvent& event);
    void release_holder(const char* end);
    void end_silent_sessions();
    void drive_holder(Holder& holder, Time lease_until);
    void note_lease(Time until);
    void kill_held(Holder& holder);
    void revoke(Holder& holder, Reason reason, Time stop_by);
    void tell(SessionId session, session::FromNode message);
    void session_ends(SessionId session, const char* word);
    void decide(const Decision& decision) const { context_.decide(decision); }

    Host& host_;
    Context context_;
    const ElectionSettings& settings_;
    Leader* leader_;
    Sessions& sessions_;
    ServiceWatch& service_;
};

// It holds the token of this leadership, and was not told to stop.
[[nodiscard]] bool works_on(const Holder& holder, const Leader& leader);
[[nodiscard]] bool may_be_extended(const Holder& holder, const Leader* leader, Time now);
// When the holder is asked to stop, unless it is extended by then; never if the lease is short.
[[nodiscard]] Time early_stop(const Holder& holder, const Leader* leader, const Host& host);
[[nodiscard]] Time next_extension(const Holder& holder, const Host& host);
// How long a hand-over waits for this session beyond the deadline in `revoke`.
[[nodiscard]] Duration time_to_give_back(const Session& session, const ElectionSettings& settings, const Host& host);
// When Holding next has something to do though nothing happens.
[[nodiscard]] Time next_session_deadline(const Host& host, const Sessions& sessions, const Leader* leader,
                                         bool agenda_extends);

}  // namespace bellwether::protocol
