// Which session of this host may act, with which fencing token and until when. A session is a local process that wants
// to lead. The holder is the session that has the token. Numbers in brackets are rules of docs/internals/rules.md.
//
// `Holding` is given the leadership and the end of its lease, and answers whether the leader can go on. It never
// changes the role of the node, and never begins or ends a hand-over.
#pragma once

#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/election/leader.hpp"
#include "protocol/election/service_watch.hpp"
#include "protocol/election/session.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

// Applies the rules to the sessions of one election. It only refers to that election's state, so make one for each
// call, and do not keep it.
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
    void hear(const SessionEvent& event);  // Handles news of a session, which must have joined and not ended.
    // Called in each step. Ends silent sessions. Extends the holder's deadline, kills its processes if the deadline is
    // near, and frees the token when the deadline has passed.
    void drive(Time lease_until);
    void extend(Time until);  // Moves the holder's deadline to `until`. There must be a holder.

    // Call the remaining public functions only while this node leads.

    // Notes that this node has won. `shards` is the number of shards into which its campaign split the work; 0: the
    // work is not split.
    void note_win(std::uint16_t shards);

    // `grant` gives the first session a token as soon as no other local process may act.
    enum class Grant : std::uint8_t { none, given, no_token_left };
    [[nodiscard]] Grant grant(Time lease_until);

    // `stop` asks the holder to stop, because no local process may act once the leader has stepped down. `IfLate` says
    // what happens to a holder that does not stop in time (17.8).
    //
    // With `leads_on`, the holder keeps the leadership, and the result is `ignored`. With `runs_out`, its deadline is
    // no longer extended. With `is_awaited`, its deadline is extended until it has stopped. So is that of a session
    // that does not kill its work, while the daemon waits for steps before it stops (11.19).
    enum class IfLate : std::uint8_t { leads_on, runs_out, is_awaited };
    enum class Stop : std::uint8_t { done, awaited, ignored };
    [[nodiscard]] Stop stop(Reason reason, IfLate if_late);

    // Asks the holder to stop if a long lease is about to end, so that the work can stop in good order before it is
    // killed. Returns whether it has asked; then the leader must step down (17.14).
    [[nodiscard]] bool stop_in_outage();

    void lose_lease();  // Tells the holder at once that the leadership has ended without a hand-over (17.11).

private:
    void note_resignation(Session& session, const SessionResign& resign);
    void note_kill(const Holder& holder, Duration reported_after, Overrun reported);
    void note_cut(const Holder& holder);
    void report_overrun(const Holder& holder);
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

// Whether the holder has the token of this leadership, has not ended, and was not told to stop.
[[nodiscard]] bool works_on(const Holder& holder, const Leader& leader);
[[nodiscard]] bool may_be_extended(const Holder& holder, const Leader* leader, Time now);
// When `stop_in_outage` asks the holder to stop, unless its deadline is extended by then; `never` if the lease is
// short.
[[nodiscard]] Time early_stop(const Holder& holder, const Leader* leader, const Host& host);
[[nodiscard]] Time next_extension(const Holder& holder, const Host& host);
// How long a hand-over waits for this session beyond the time by which the session was told to stop.
[[nodiscard]] Duration time_to_give_back(const Session& session, const ElectionSettings& settings, const Host& host);
// The next time at which `Holding` has something to do, even if no event comes.
[[nodiscard]] Time next_session_deadline(const Host& host, const Sessions& sessions, const Leader* leader,
                                         bool agenda_extends);

}  // namespace bellwether::protocol
