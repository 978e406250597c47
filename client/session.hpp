// Lets a process stand for leadership through the daemon of its host. The daemon grants it a token, extends the
// deadline while the process leads, and asks it to stop before another process may begin. This is for programs with an
// event loop of their own. All others have the calls of <bellwether/bellwether.hpp>.
//
//     client::Session session{context, run_dir, {.election = *ElectionName::parse("backups")}};
//     while (auto event = session.next(1s)) std::visit(Overloaded{...}, *event);
//
// A Session belongs to one thread at a time and starts none itself (the context has an I/O thread). Its Guards may be
// used by every thread. Call next() at least once a second, or wait for fd(). The session finds a restarted daemon by
// itself, and stands again. A child made by fork() must not use the session; it inherits no leadership, and after
// exec() no descriptors.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <zmq.hpp>

#include "client/connection.hpp"
#include "client/guard.hpp"
#include "protocol/messages/session_messages.hpp"

namespace bellwether::calls {
class Seat;
}

namespace bellwether::client {

class Alarm;

// Events that next() returns. `Granted`: begin. `Extended`: go on, until the new deadline. `Revoke`: stop and then call
// revoked(), before `deadline`. `Refused`: this session is over, and `text` says what would be right. `Announcement`:
// news of the leader.
using protocol::session::Extended;
using protocol::session::Granted;
using protocol::session::HeldProcess;
using protocol::session::Joined;
using protocol::session::Refused;
using protocol::session::Revoke;

// Stop at once: the deadline has passed without an extension, a Guard has found it passed, or the daemon no longer
// knows this session. No answer is expected. The session stands again by itself.
struct Lost {
    protocol::Token token{};
    friend bool operator==(const Lost&, const Lost&) = default;
};

// The session does not stand at present, or something keeps it from leading; `text` says why. It tries again by
// itself. A token that it holds is valid until its deadline.
struct Waiting {
    std::string text{};
    std::string reason{};  // The word of a refusal for the present, or "clock" if the grants come too late.
    std::string cause{};  // The daemon's word, if the session stands: a reason of `pending` in docs/sessions.md.
    bool is_in_circle{};  // With the cause "held": the call may be in a deadlock. Log the text.
    std::chrono::seconds wait_up_to{};  // As in Refused. Such an event repeats itself.
    friend bool operator==(const Waiting& a, const Waiting& b) { return a.text == b.text; }
};

using SessionEvent =
    std::variant<Joined, Granted, Extended, Revoke, Lost, HeldProcess, Refused, Waiting, protocol::Announcement>;

// For Campaign::once: the slot of this length in which `time` lies, in the time zone of this process. Such a session is
// granted a token only if no other one was in this slot, on any host. Otherwise it is refused with the reason "done".
[[nodiscard]] protocol::session::Once once_per(
    std::chrono::seconds per, std::chrono::system_clock::time_point time = std::chrono::system_clock::now());

class Session {
public:
    // `run_dir` is a node's own directory, and need not exist yet. Throws std::system_error if there are no descriptors
    // left. All other functions throw nothing but std::bad_alloc; if descriptors run out later, next() returns a
    // Waiting.
    Session(zmq::context_t& context, std::filesystem::path run_dir, protocol::session::Campaign campaign);
    ~Session();  // Resigns.
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;

    // Waits up to `timeout` for the next event; with 0 it does not wait. Returns nothing if there was no event, or if a
    // signal interrupted the wait. Only a lock or a job whose deadline has passed waits up to 0.25 s in any case,
    // unless never_wait() was called.
    [[nodiscard]] std::optional<SessionEvent> next(std::chrono::milliseconds timeout);

    // For an event loop: readable when next() should be called, also because time has passed. The descriptor stays the
    // same for the whole life of the session. It is edge-triggered: call next(0ms) until it returns nothing, once at
    // the start and then each time the descriptor becomes readable.
    [[nodiscard]] int fd() const;

    // The right to act under the token of a Granted, for other threads. Take a new Guard at each Granted. Throws
    // std::invalid_argument for the token 0, whose Guard would never say yes.
    [[nodiscard]] Guard guard(protocol::Token granted) const;

    // The token with which this process may act now; 0 if there is none.
    [[nodiscard]] protocol::Token token() const { return holding_ ? holding_->token : protocol::Token{}; }
    [[nodiscard]] std::optional<protocol::Time> valid_until() const;

    // Call this when the process has stopped acting, as Revoke asks. The session still stands, and may be granted
    // another token.
    void revoked();

    // Call this before revoked() or ended() if the work was killed, because it had not stopped within this time. The
    // order that caused it, `bellwether why` and `bellwether status` then say so.
    void note_kill(protocol::Duration after) { killed_after_ = after; }

    // Ends the session: the process neither acts nor stands any more, and another one may lead at once. The holder of a
    // lock waits for the daemon as in ended(), and gets the same result.
    bool resign();
    // The same after the work was killed, because its lease was not extended in time. `bellwether why` then says so.
    // Waits until the daemon has read that, for 2 s at most.
    void resign_late();

    // With Campaign::once, call started() when the job has begun: the calls on other hosts wait for that. Call ended()
    // in place of resign() if the job has run to its end; 0 is success. Both ways to end such a session wait until
    // the daemon has read them, for 2 s at most. They return whether it has accepted the end; if not, the mesh may take
    // the work for interrupted.
    // With Campaign::reports_start, call started() when the work gives its first sign of life with a new token.
    void started();
    bool ended(std::uint8_t exit_status);
    bool ended(std::uint8_t exit_status, protocol::session::Failure failure);
    // For a process that goes on, with many sessions on one thread: neither next(0ms) nor an end of this one waits for
    // the daemon. So each end returns false.
    void never_wait() { waits_for_daemon_ = false; }

    // In place of revoked() and resign(), if the job has not started: its slot is free again, for this call or another.
    void leave_unused();
    void resign_unused();

    // Makes the node wait for the end of process `pid`, too, before it releases leadership, unless the session says
    // that it has stopped acting. The process must be a descendant with the same uid. Call this after each Joined; a
    // HeldProcess is the answer. Returns false if the session is not joined. When the time is over, the node kills the
    // process; with `kill` false it only waits, for a process that has to end others first.
    bool hold(std::uint32_t pid, bool kill = true);

    // Says whether this process is fit to lead, until it says something else. While it is not, its host is not chosen,
    // and hands over if it leads and another host is eligible.
    void report(protocol::Condition condition);

    // For `bellwether status`: the command of this session has long been stopped, as by SIGSTOP; 0: it goes on.
    void report_stopped_command(std::uint32_t pid);
    // Asks for another priority from now on, which also ends Campaign::stands_back.
    void change_priority(protocol::Priority priority);

    // True after resign() or a final refusal: no more events will come.
    [[nodiscard]] bool is_over() const { return stage_ >= Stage::leaving; }

private:
    friend class SessionBundle;
    friend class calls::Seat;

    enum class Stage : std::uint8_t {
        apart,  // Not connected; tries again at due_.
        joining,  // Waits for the daemon to accept it; gives up at due_.
        joined,  // Tells the daemon at due_ that it is alive; never while a bundle does that.
        leaving,  // Has resigned, and waits until due_ for the daemon to accept that.
        over,
    };
    enum class Receipt : std::uint8_t { none, accepted, refused };  // The daemon's answer to the end of the session.
    struct Holding {
        protocol::Token token;
        protocol::Time valid_until;
        bool stopping{};
        bool is_lost{};  // Only in a seat, which keeps the token until its work has returned.
        // Of a lock or a job: how long this process must have run before it concludes that no extension has come.
        protocol::Duration time_to_read{};
        protocol::Time reads_since = protocol::never;  // When it first ran within that time before `valid_until`.
    };

    // The session of a seat shares its poller, and never blocks. The seat knows when the work has returned, so that
    // session neither gives a lost token back nor connects again by itself.
    Session(zmq::context_t& context, std::filesystem::path run_dir, protocol::session::Campaign campaign,
            std::unique_ptr<Alarm> alarm, bool is_of_seat);
    void report_with_receipt(const protocol::session::Alive& news);
    [[nodiscard]] bool is_cut_off() const { return stage_ == Stage::apart && due_ == protocol::never; }
    [[nodiscard]] bool awaits_receipt() const { return stage_ == Stage::leaving || report_due_ != protocol::never; }

    std::optional<SessionEvent> step();
    std::optional<SessionEvent> receive();
    std::optional<SessionEvent> attend(protocol::Time time);
    std::optional<SessionEvent> bear_silence(protocol::Time time);
    std::optional<SessionEvent> connect(protocol::Time time);
    std::optional<SessionEvent> come_apart(protocol::Time time, std::string why, std::string reason = "");
    std::optional<SessionEvent> expire(protocol::Time time);
    SessionEvent lose();
    [[nodiscard]] protocol::Time next_look_at_deadline() const;
    void note_deadline(protocol::Time clock, protocol::Time valid_until);

    std::optional<SessionEvent> on(const protocol::session::Challenge& challenge);
    std::optional<SessionEvent> on(const Joined& joined);
    std::optional<SessionEvent> on(const HeldProcess& held) { return held; }
    std::optional<SessionEvent> on(const Granted& granted);
    std::optional<SessionEvent> on(const Extended& extended);
    std::optional<SessionEvent> on(const Revoke& revoke);
    std::optional<SessionEvent> on(const Refused& refused);  // One that is not final.
    std::optional<SessionEvent> on(const protocol::Announcement& announcement) { return announcement; }
    std::optional<SessionEvent> on(const protocol::session::Pending& pending) {
        return Waiting{.text = pending.text,
                       .cause = pending.reason,
                       .is_in_circle = pending.is_in_circle,
                       .wait_up_to = pending.wait_up_to};
    }
    std::optional<SessionEvent> on_late(const Granted& granted);
    SessionEvent end_for_good(const Refused& refused);
    std::optional<SessionEvent> refuse_the_clock();

    // Nothing unless it has joined a daemon that knows bundles.
    [[nodiscard]] std::optional<std::uint64_t> number_in_bundle() const;
    void rely_on_bundle(bool relies);
    [[nodiscard]] bool take_from_bundle(const Extended& extended);  // False if it does not hold that token.

    bool end_with(protocol::session::Resign last_message);
    void look_for_receipt();
    void close();
    void all_is_well();
    void send(const protocol::session::FromProcess& message);
    void drop_connection();
    void set_timer();
    [[nodiscard]] bool wait_until(protocol::Time deadline) const;

    zmq::context_t* context_;
    std::filesystem::path run_dir_;
    protocol::session::Campaign campaign_;
    std::optional<protocol::Condition> reported_;
    Mandate mandate_;
    std::unique_ptr<Connection> connection_;
    std::unique_ptr<Alarm> alarm_;  // It ends before the connection that it watches.
    Stage stage_{};
    protocol::Time due_{};
    protocol::Duration back_off_;
    std::optional<protocol::Incarnation> incarnation_;  // Incarnation of the connected daemon.
    std::optional<Holding> holding_;
    bool is_of_seat_;
    bool waits_for_daemon_;
    bool was_granted_{};  // next() has returned a Granted.
    bool was_late_{};  // The last grant had already expired when it arrived.
    std::string said_;  // Text of the last Waiting, which is not repeated.
    Joined joined_{};  // The last one.
    Receipt receipt_{};
    protocol::Time report_due_ = protocol::never;  // Until then it waits for the receipt of a report.
    protocol::Duration killed_after_{};
};

}  // namespace bellwether::client
