// Answers "May I still act with this token?" within nanoseconds, on any thread. It only reads the clock and memory, and
// calls no other process. The answer is right even if the daemon has died or this process was stopped for an hour,
// because it is calculated from a deadline. Only under a lock or in a scheduled job may an answer take longer: when the
// deadline has just passed, it waits up to half a second for the session, which may not have read its extensions yet.
//
//     if (guard.may_act()) write_to_the_database(guard.granted_token());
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

// What a Mandate and the Guards of one token share. The page is all zeros in a child made by fork(), so the child does
// not inherit leadership: no node would wait for that child when it revokes leadership.
struct Content {
    // 0: may not act, for good. The first Guard that finds the deadline passed sets that.
    mutable std::atomic<std::int64_t> valid_until_ns;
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

// The right to act under one token. Once a Guard has said no, all Guards of that token say no for good, also if the
// session leads again. Any thread may use and copy a Guard, and it may outlive its session.
class Guard {
public:
    // True while clock <= now < valid_until; false once the session was asked to stop, or has ended.
    [[nodiscard]] bool may_act() const noexcept;

    // The token to send along with each action. It never changes, so the last step has it in the grace, too.
    [[nodiscard]] protocol::Token granted_token() const noexcept { return token_; }

    // That token if may_act(), and otherwise 0.
    [[nodiscard]] protocol::Token token() const noexcept { return may_act() ? token_ : protocol::Token{}; }

    // When may_act() becomes false unless leadership is extended. Use it to decide how much work to start. If the
    // process may not act, this lies in the past.
    [[nodiscard]] protocol::Time valid_until() const noexcept;

private:
    friend class Mandate;
    Guard(protocol::Token token, std::shared_ptr<const guard_page::Content> content)
        : token_{token}, content_{std::move(content)} {}

    [[nodiscard]] bool wait_for_session(protocol::Time passed, protocol::Time time) const noexcept;

    protocol::Token token_;
    std::shared_ptr<const guard_page::Content> content_;  // Null if the right had ended before this Guard was made.
};

// The writing side, used by one thread; each session has one. Its destructor withdraws the permission to act.
class Mandate {
public:
    Mandate() = default;
    ~Mandate();
    Mandate(const Mandate&) = delete;
    Mandate& operator=(const Mandate&) = delete;

    // Called with the same token again, it extends the deadline, unless that has expired. `clock` is the time of the
    // node when it sent the deadline. Throws std::bad_alloc if a new token gets no page.
    void give(protocol::Token token, protocol::Time clock, protocol::Time valid_until);
    void withdraw();
    // A Guard of the present token that finds the deadline passed waits so long for give() or withdraw(), before it
    // says no.
    void let_guards_wait(protocol::Duration patience);

    // Whether a Guard has said no, because the deadline of the present token had passed.
    [[nodiscard]] bool has_expired() const { return content_ && content_->valid_until_ns == 0; }

    // For any token but the present one, the Guard always says no.
    [[nodiscard]] Guard guard(protocol::Token token) const { return {token, is_for(token) ? content_ : nullptr}; }

private:
    [[nodiscard]] bool is_for(protocol::Token token) const { return content_ && content_->token == token.value; }
    void wake_guards();

    std::shared_ptr<guard_page::Content> content_;
};

}  // namespace bellwether::client
