// What a local process and its node say to each other while the process stands for leadership: docs/sessions.md, the
// names are a contract. On control.sock, one msgpack map {v, type, id?, fields...} a frame; one session a connection.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "protocol/base/health.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/local_messages.hpp"
#include "protocol/messages/lock_call.hpp"

namespace bellwether::protocol::session {

// From the process.

// How the time of a past slot was written, which says what it means (docs/internals/rules.md 19.16).
enum class TimeForm : std::uint8_t {
    none,  // Days begin at the offset of the call.
    date,  // The day of that name, wherever the job counts its days.
    local,  // A time of day without a zone.
    zoned,  // An instant, written with the offset of the call.
    seconds,  // An instant.
    planned,  // As `none` if the offset can be that of the job, and otherwise as `seconds`.
};

// The session is a call of a scheduled job. Of all calls that name the same slot, at most one is ever granted a token.
struct Once {
    std::chrono::seconds per{};  // The length of a slot.
    std::optional<std::chrono::sys_seconds> time{};  // Any moment in the slot. Nothing: now.
    std::optional<std::chrono::seconds> utc_offset{};  // Of local time at that moment. Nothing: that of this host.
    std::optional<std::chrono::milliseconds> wait{};  // So long the process waits for its turn.
    std::uint32_t command{};  // A digest of what it is going to run; 0: it does not say.
    bool again{};  // Alone: it repeats the last slot that was run or missed, and not the one that `time` names.
    std::string obstacle{};  // Why it cannot run the job. It calls only so that the mesh knows.
    // It runs the past slot that `time` names, if that has failed or never started. With `again`, also if its run was
    // interrupted or has no known end.
    bool makes_up{};
    TimeForm time_form{};  // With `makes_up`.
    bool has_default_wait{};  // Its caller has set no `wait`, so it obeys `wait_up_to`.
    friend bool operator==(const Once&, const Once&) = default;
};

// It stands for this election, which is created on first use; answered by a challenge where the kernel names the
// process, then by joined or refused.
struct Campaign {
    ElectionName election{};
    std::vector<std::uint8_t>
        metadata{};  // msgpack map, told to every subscriber while this session holds; at most 1 KiB.
    std::optional<Priority> priority{};  // Capped by the node's.
    bool forks{};  // It has children that it does not name: its last valid_until is waited for even when it is dead.
    bool news = true;  // It is told of each change of leader.
    Condition condition{};
    std::optional<Once> once{};
    bool is_service{};  // It is meant to run all the time, so it is a fault if no process stands any more.
    std::uint16_t shards{};  // If not 0, `election` names a set of so many shards,
    std::uint16_t shard{};  // and the session stands for this one of them.
    bool stands_back{};  // It asks for a low priority, because its work keeps failing on this host. For the status.
    Duration grace{};  // So long its work may need to stop after a revoke; 0: it does not say.
    bool reports_start{};  // It says `started` at the first sign of life of each run. A trial counts from then.
    bool reports_end{};  // It tells at once how each run has ended. Only HTTP needs a word for it.
    bool is_lock{};  // Its work ends by itself, so a drain, a transfer or a pause waits for that end.
    // With `is_lock`: the caller is inside another lock, and the outermost one is still held. So a drain or a stop,
    // which waits for that outer lock, grants this one.
    bool is_inner{};
    // Its work is dead at its deadline, as under `bellwether run`. The daemon waits for the last step of all other
    // work.
    bool kills{};
    // A lock or a scheduled job keeps its token through a silence of this length, because it may still be at work. The
    // library says so when it has read its grant, unless the session `kills`. 0: only through `session_timeout`.
    Duration stuck_after = Duration::max();
    // Its work is a function of its own process, and it tells at once how each run has ended. The daemon then treats it
    // as it treats a session over HTTP.
    bool is_package{};
    LockCall lock_call{};  // With `is_lock`.
    friend bool operator==(const Campaign&, const Campaign&) = default;
};

// It works through this process, a descendant with its uid: leadership is not released before that one is dead, too.
struct Holds {
    std::uint32_t pid{};
    bool kill = true;  // When the session's time is over. Else the node only waits: it has to end others before itself.
    friend bool operator==(const Holds&, const Holds&) = default;
};

// The process that answers was alive after the node opened a pidfd on it.
struct Answer {
    std::uint64_t nonce{};
    friend bool operator==(const Answer&, const Answer&) = default;
};

// What the exit status of a job does not say.
enum class Failure : std::uint8_t {
    none,
    early,  // A service has ended with status 0, 130 or 143 soon after its start, and not for the first time.
    out_of_memory,  // The kernel has killed it.
    stuck,  // It gave no sign of life for too long.
};

// Once a second, unless it says something else: silence for session_timeout ends the session.
struct Alive {
    std::optional<Condition> condition{};  // Nothing: as before.
    bool has_started{};  // The work for which it was granted a token: a scheduled job, or with `reports_start`.
    std::optional<Priority> priority{};  // It asks for this one from now on, and stands back no more.
    // The process has read its grant, and keeps that token through a silence of this length.
    Duration stuck_after{};
    std::optional<std::uint8_t> exit_status{};  // Its run has ended so. Parts may still act, so it keeps the token.
    Failure failure{};  // With exit_status.
    // The pid of its command, which has long been stopped, as by SIGSTOP; 0: it goes on. Nothing: as before.
    std::optional<std::uint32_t> stopped_command{};
    friend bool operator==(const Alive&, const Alive&) = default;
};

// It acts with this token no more.
struct Revoked {
    Token token{};
    bool is_unused{};  // It has not started its scheduled job with this token, so the slot is free again.
    Duration killed_after{};  // Its work had not stopped so long after it was told to; 0: it had.
    Overrun overrun{};  // With killed_after. Only HTTP has a word for it; on control.sock it is a kill.
    friend bool operator==(const Revoked&, const Revoked&) = default;
};

// The session ends by its own wish: it acts no more, and stands no more.
struct Resign {
    bool late{};  // Its work was killed, because the lease was not extended in time.
    std::optional<std::uint8_t> exit_status{};  // Of its job, if that has ended by itself.
    bool is_unused{};  // It has begun nothing with its token, or knows of none. So no run has failed or succeeded.
    Failure failure{};
    Duration killed_after{};  // As in Revoked.
    Overrun overrun{};  // Likewise.
    friend bool operator==(const Resign&, const Resign&) = default;
};

using FromProcess = std::variant<Campaign, Holds, Answer, Alive, Revoked, Resign>;

// From the node; the incarnation is in every frame.

struct Challenge {
    std::uint64_t nonce{};
    friend bool operator==(const Challenge&, const Challenge&) = default;
};

struct Joined {
    std::uint64_t session{};
    std::optional<std::chrono::sys_seconds> slot{};  // Its beginning, if the campaign has `once`.
    std::uint16_t shards{};  // As in the campaign.
    bool may_bundle{};  // The process may name this session in a `bundle`.
    Duration grace{};  // As in the campaign.
    bool again{};  // As in a campaign with `makes_up`.
    bool is_lock{};  // As in the campaign.
    friend bool operator==(const Joined&, const Joined&) = default;
};

// The node watches the process.
struct HeldProcess {
    std::uint32_t pid{};
    bool killable{};  // The node also kills it when its session's time is over.
    friend bool operator==(const HeldProcess&, const HeldProcess&) = default;
};

// The offset of a job's zone at one time. A process whose zone agrees can tell when exactly the slot began.
struct KnownOffset {
    std::chrono::sys_seconds time{};
    std::chrono::seconds utc_offset{};
    friend bool operator==(const KnownOffset&, const KnownOffset&) = default;
};

// Act with this token only while clock <= now < valid_until; a process whose clock is before `clock` is in another time
// namespace or kernel, and must not act.
struct Granted {
    Token token{};
    Time valid_until{};
    Time clock{};
    std::optional<std::chrono::sys_seconds> slot{};  // With `again` or `makes_up`: the beginning of its slot.
    std::optional<KnownOffset> counted_by{};  // With `slot`, if the daemon has chosen that by the job's days.
    friend bool operator==(const Granted&, const Granted&) = default;
};

struct Extended {
    Token token{};
    Time valid_until{};
    Time clock{};
    friend bool operator==(const Extended&, const Extended&) = default;
};

// Stop, then answer `revoked`. After `deadline` nothing is extended any more, or the session is granted again.
struct Revoke {
    Token token{};
    Reason reason{};
    Time deadline{};
    friend bool operator==(const Revoke&, const Revoke&) = default;
};

// There is no such session (any more). Reasons: node_stands, observer, limit, leaving, unknown, exists, forbidden,
// silent, stopped, bad_request; with `once` also done, overlap, clock, interrupted, other_command, unable; with `again`
// running, no_run; with `makes_up` running, succeeded, not_known, not_past, ambiguous.
struct Refused {
    std::string reason{};
    std::string text{};
    // The daemon is stopping. So the default wait of this call begins anew, but lasts at most so long in all.
    std::chrono::seconds wait_up_to{};
    friend bool operator==(const Refused&, const Refused&) = default;
};

// Why the job of a session with `once` has not started yet, or what is wrong while another session waits.
struct Pending {
    std::string reason{};
    std::string text{};
    bool is_in_circle{};  // With `held`: the call may be in a deadlock, and should log the text at once.
    std::chrono::seconds wait_up_to{};  // As in Refused.
    friend bool operator==(const Pending&, const Pending&) = default;
};

// `type` is "announcement": the leader of the session's election, without a deadline.
using FromNode =
    std::variant<Challenge, Joined, HeldProcess, Granted, Extended, Revoke, Refused, Announcement, Pending>;

}  // namespace bellwether::protocol::session
