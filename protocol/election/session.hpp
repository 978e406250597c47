// The processes of one host that stand for one election, and what the one that leads may believe.
// docs/internals/rules.md, "Sessions". This only keeps the list: protocol/election/holding.cpp has the rules.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "protocol/base/health.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

// Why a session may not join an election of hosts.
inline constexpr const char* hosts_stand_text =
    "this election chooses a host, not a process: choose another one, or declare it with candidate = \"session\"";

// What is wrong while a session waits, apart from a pause.
enum class WaitCause : std::uint8_t {
    none,
    other_mesh,
    no_majority,
    drained,
    host_unfit,
    check_fails,
    other_count,
    held,  // Nothing is wrong, but a try-lock over HTTP has no other way to learn that the lock is taken.
};

// A check that has not run yet is unsure too, but has no text.
[[nodiscard]] inline bool has_failed(const Condition& check) {
    return check.health == Health::fails || (check.health == Health::unsure && !check.text.empty());
}

struct Session {
    SessionId id{};
    Priority priority{};  // Capped by the node's.
    bool forks{};
    std::vector<std::uint8_t> metadata{};
    std::uint32_t metadata_version{};
    Time heard_at{};  // Its last word.
    Condition condition{};  // By its own word.
    bool is_job{};  // A scheduled job: it ends by itself, and would not be repeated on another host.
    Time patient_until = long_ago;  // So long its host waits for a process on a host of higher priority.
    bool is_service{};
    std::uint16_t shards{};
    bool stands_back{};
    std::uint32_t pid{};  // For people; 0: not known.
    bool has_ignored_revoke{};  // For people, too.
    Duration grace{};  // So long its work may need to stop.
    bool knows_pause{};  // It was told that its work is paused.
    bool is_of_package{};
    bool is_lock{};  // Its work ends by itself, as a scheduled job does.
    WaitCause wait_cause{};  // As it was told.
};

// Why a session that may still act stands no more.
enum class SessionEnd : std::uint8_t {
    none,
    silent,
    lost,  // Its process has ended; processes that it named may still act.
    gone,  // All have ended, but it may have children that are not known.
};

// The one session of the host that was granted a token and may act with it. Until valid_until; or until it says, or it
// is seen, that it does not.
struct Holder {
    Session session{};
    Token token{};
    Time valid_until{};
    Time told_at{};         // Granted or extended.
    Time stop_by = never;   // It was told to stop, and has so long to answer.
    SessionEnd end{};
    bool killed{};          // What it named was, since it was last told a valid_until.
    Time revoked_at{};      // With stop_by. For people.
    // It is extended beyond stop_by: paused work (24.3), a scheduled job (17.14), or a shard of a package (17.8).
    bool is_awaited{};
};

class Sessions {
public:
    [[nodiscard]] bool empty() const { return queue_.empty() && !holder_; }
    [[nodiscard]] std::size_t size() const { return queue_.size() + (holder_ ? 1U : 0U); }

    // The last in the queue.
    void join(Session session);
    // A word of it at this time, if it stands.
    void hear(SessionId id, Time now, const std::optional<Condition>& condition = {},
              std::optional<Priority> priority = {});
    // One that waits leaves. Whether it was there.
    bool leave(SessionId id);
    // Those that wait and have said nothing since this moment leave.
    [[nodiscard]] std::vector<SessionId> leave_silent(Time since);
    // None of those that wait was silent longer. A lower bound, and cheap.
    [[nodiscard]] Time heard_since() const { return heard_since_; }

    // The one that leads, or would: the holder, if it stands, else the first that joined, of those whose check passes
    // if there is one. nullptr: none stands.
    [[nodiscard]] const Session* front() const;
    // The first that waits, even if its priority is 0, as that of `run` is until its check has passed.
    [[nodiscard]] const Session* first_waiting() const { return queue_.empty() ? nullptr : &queue_.front(); }
    // The first session, whether it acts or waits.
    [[nodiscard]] const Session* speaker() const { return holder_ ? &holder_->session : front(); }

    // Returns those that wait, and for which this is news. A call of a scheduled job ends in a pause instead.
    [[nodiscard]] std::vector<SessionId> note_pause(bool is_paused);
    // Likewise for the other causes. A pause goes before them.
    [[nodiscard]] std::vector<const Session*> note_wait_causes(
        const std::function<WaitCause(const Session&)>& cause_of);

    [[nodiscard]] bool has_waiting_service_without_shards() const;

    // One whose own check has failed; nullptr if there is none.
    [[nodiscard]] const Session* failing() const;

    [[nodiscard]] Holder* holder() { return holder_ ? &*holder_ : nullptr; }
    [[nodiscard]] const Holder* holder() const { return holder_ ? &*holder_ : nullptr; }
    // A planned step waits for the end of a running job. The holder of a lock counts as one.
    [[nodiscard]] bool runs_job() const { return runs_scheduled_job() || holds_lock(); }
    [[nodiscard]] bool runs_scheduled_job() const { return has_living_holder() && holder_->session.is_job; }
    [[nodiscard]] bool holds_lock() const { return has_living_holder() && holder_->session.is_lock; }
    [[nodiscard]] bool is_lock_in_front() const { return front() != nullptr && front()->is_lock; }
    [[nodiscard]] bool was_lock() const { return was_lock_; }  // The last grant went to a lock.
    // The first session is a lock. If there is no session, the last grant went to one.
    [[nodiscard]] bool were_last_for_lock() const { return speaker() != nullptr ? speaker()->is_lock : was_lock_; }
    [[nodiscard]] bool has_only_waiting_locks() const;
    void put_locks_first();
    // To the front; a holder that is there gets the new token in the place of its old one.
    Holder& grant(Token token, Time valid_until, Time now);
    // It acts no more: it waits again, in front, or if it stands no more it has left.
    void release();

    // A session has resigned because its job was stopped cleanly. This holds until the next grant.
    void note_stop() { was_stopped_ = true; }
    [[nodiscard]] bool was_stopped() const { return was_stopped_; }

    // The work of the last holder had not stopped within this time; 0: it had. This holds until the next grant, too.
    // With 0 and `ran_on`, it was given up, or its time ran out, and it may still run.
    void note_kill(Duration after, Overrun overrun = {});
    [[nodiscard]] Overrun overrun() const { return overrun_; }
    [[nodiscard]] Duration killed_after() const { return killed_after_; }

    // The service keeps failing here, last with this token; 0: it does not (25.8). Returns whether that is news.
    bool note_repeated_failure(Token token) { return std::exchange(repeated_failure_, token) != token; }
    [[nodiscard]] Token repeated_failure() const { return repeated_failure_; }

private:
    [[nodiscard]] std::deque<Session>::const_iterator next() const;
    [[nodiscard]] bool has_living_holder() const { return holder_ && holder_->end == SessionEnd::none; }

    std::deque<Session> queue_;  // Waiting, in the order in which they joined.
    std::optional<Holder> holder_;
    Time heard_since_ = never;
    bool was_stopped_ = false;
    Duration killed_after_{};
    Overrun overrun_{};
    Token repeated_failure_{};
    bool was_lock_ = false;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
