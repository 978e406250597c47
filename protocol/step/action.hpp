// Everything that can go out.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "protocol/messages/local_messages.hpp"
#include "protocol/messages/messages.hpp"
#include "protocol/messages/session_messages.hpp"
#include "protocol/messages/trace.hpp"
#include "protocol/step/durable.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

// Begin to write; ends as the event Stored. A newer record supersedes every older one.
struct Store {
    std::uint64_t write{};
    Durable record{};
};

// To the vote socket of a peer; an answer goes back along `route`.
struct Send {
    NodeId to{};
    Message message{};
    Route route{};
};

struct Publish {
    Heartbeat heartbeat{};
};

// To leader/<election>/ and, without valid_until, view/<election>/.
struct Announce {
    Announcement announcement{};
    std::uint16_t shards{};  // The election is one of so many; 0: it is no shard. For the history.
    Incarnation life{};  // Of the leader, if that is a worker. Likewise.
    bool is_paused{};  // By an operator. Likewise.
    // No leader is announced, but other voters support this node, and have voted up to this term. Likewise.
    NodeId unheard_leader{};
    Term term_of_supporters{};
    bool is_lock{};  // It was last used as a lock. Likewise.
};

// Show no subscriber this deadline, the last one announced, from now on. The event Hidden follows, sooner or later.
struct HideDeadline {
    ElectionName election{};
    Time valid_until{};
};

// The answer to a Command.
struct Answer {
    std::uint64_t id{};
    bool done{};
    std::string reason{};
    std::string text{};
    bool is_lock{};  // A drain waits for a lock.
};

// To the process of a session: Joined, Granted, Extended, Revoke or Refused. After Refused it is told nothing more.
// A session that did not stop in time may be granted the leadership again, always with a new token: its `revoked` for
// the old one may be on its way. Extended is for the token that it names alone.
struct TellSession {
    SessionId session{};
    session::FromNode message{};
    std::optional<ElectionName> paused{};  // The message says that the work of this name is paused.
};

// Kill -9 every process that this session has named: its time is over, and they have not stopped. May come again, and
// after Refused: what it named is watched until SessionOver.
struct KillHeld {
    SessionId session{};
};

// The session is no more, and nothing is held for it. Each join that was not refused as `exists` ends with this, a
// refused one at once; nothing of the session counts any more.
struct SessionOver {
    SessionId session{};
};

// This life is over: a shutdown is done, and nothing is led or promised away any more. Or peers know a later life of
// this node: then the next one begins at once, from what is on disk.
struct Left {
    bool begins_anew{};
};

// A newer list of voters is on disk, and the node goes by it from now on.
struct VotersChanged {
    std::vector<NodeId> voters{};
};

using Action = std::variant<Store, Send, Publish, Announce, HideDeadline, Answer, Decision, RoleChange, TellSession,
                            KillHeld, SessionOver, VotersChanged, Left>;
using Actions = std::vector<Action>;

}  // namespace bellwether::protocol
