// Answers "May I act as the leader now?" within nanoseconds, on any thread. It only reads the clock and memory, and
// calls no other process. The answer is right even if the daemon has died or this process was stopped for an hour,
// because it is calculated from a deadline. Only under a lock or in a scheduled job may an answer take longer: when the
// deadline has just passed, it waits up to half a second for the session, which may not have read its extensions yet.
//
//     if (guard.may_act()) write_to_the_database(guard.token());
//
// A Guard cannot stop a thread that is paused between the check and the action. So the resource itself should compare
// tokens, and refuse one that is smaller than the highest it has seen: docs/fencing.md.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::client {

namespace guard_page {

// Written by a Mandate and read by its Guards. The page is all zeros in a child made by fork(), so the child does not
// inherit leadership: no node would wait for that child when it revokes leadership.
struct Content {
    std::atomic<std::int64_t> valid_until_ns;  // 0: may not act.
    // If the current time is before this, the process may not act: its clock is not that of the deadline.
    std::atomic<std::int64_t> clock_ns;
    std::atomic<std::uint64_t> token;
    // How long a Guard waits for the session to extend or withdraw a deadline that has passed; 0: it does not wait.
    std::atomic<std::int64_t> patience_ns;
    // When that wait ends, as set by the first Guard that waits for this deadline; 0: none has waited.
    mutable std::atomic<std::int64_t> waits_until_ns;
    std::atomic<std::uint32_t> changes;  // Of the deadline. A Guard that waits sleeps on this futex.
};

}  // namespace guard_page

// Any thread may use and copy a Guard. It may outlive its session; its answer is then always no.
class Guard {
public:
    // True while clock <= now < valid_until; false once the session was asked to stop, or has ended.
    [[nodiscard]] bool may_act() const noexcept;

    // The token to send along with each action; 0 if this process may not act now.
    [[nodiscard]] protocol::Token token() const noexcept;

    // When may_act() becomes false unless leadership is extended. Use it to decide how much work to start. If the
    // process may not act, this lies in the past.
    [[nodiscard]] protocol::Time valid_until() const noexcept;

private:
    friend class Mandate;
    explicit Guard(std::shared_ptr<const guard_page::Content> content) : content_{std::move(content)} {}

    [[nodiscard]] bool wait_for_session(protocol::Time passed, protocol::Time time) const noexcept;

    std::shared_ptr<const guard_page::Content> content_;
};

// The writing side, used by one thread; each session has one. Its destructor withdraws the permission to act.
class Mandate {
public:
    Mandate();  // Throws std::bad_alloc if no page can be allocated.
    ~Mandate();
    Mandate(const Mandate&) = delete;
    Mandate& operator=(const Mandate&) = delete;

    // Called with the same token again, it extends the deadline. `clock` is the time of the node when it sent the
    // deadline.
    void give(protocol::Token token, protocol::Time clock, protocol::Time valid_until);
    void withdraw();
    // From now on a Guard that finds the deadline passed waits so long for give() or withdraw(), before it says no.
    void let_guards_wait(protocol::Duration patience);

    [[nodiscard]] Guard guard() const { return Guard{content_}; }

private:
    void set_deadline(protocol::Time valid_until);

    std::shared_ptr<guard_page::Content> content_;
};

}  // namespace bellwether::client
