// What local processes see: maps with string keys, whose names are a contract (docs/announcements.md,
// docs/control.md). Keys are only ever added.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::protocol {

inline constexpr std::uint8_t local_version = 1;

// The leader of one election as one node knows it.
struct Announcement {
    std::string cluster{};
    ElectionName election{};
    std::string node{};    // Whose daemon speaks.
    std::string leader{};  // Name; "" = no leader, or an unknown one (nil on the wire).
    NodeId leader_id{};
    bool is_leader{};    // This host leads.
    Token token{};
    std::optional<Time> valid_until{};  // Only while is_leader: act as leader only while clock <= now < valid_until.
    Time clock{};        // The node's clock when it said this.
    Reason reason{};
    std::vector<std::uint8_t> metadata{};  // msgpack map of the leader; empty = {}.
    Incarnation incarnation{};
    std::uint64_t seq{};  // Order of this node's announcements, with incarnation before it.
    friend bool operator==(const Announcement&, const Announcement&) = default;
};

// Whether a client that only wants to know the leader learns nothing new from the second one.
[[nodiscard]] inline bool says_the_same(const Announcement& a, const Announcement& b) {
    return a.leader == b.leader && a.leader_id == b.leader_id && a.is_leader == b.is_leader && a.token == b.token &&
           a.reason == b.reason && a.metadata == b.metadata;
}

// control.sock: one msgpack map {v, type, id, fields...}.
struct ControlRequest {
    std::uint64_t id{};
    std::string type{};  // One of docs/control.md.
    ElectionName election{};
    std::string target{};            // transfer: a node's name. stepdown: optional.
    std::optional<Duration> hold{};  // `for_ms` on the wire.
    bool keep{};                     // drain: until undrain, also over restarts.
    std::optional<Term> term{};  // history: only the change that began this term of `election`; 0: its newest change.
    std::string user{};  // pause, forget: for people.
    std::string reason{};  // pause: likewise.
    bool is_set{};  // resume: the pauses of its single shards end, too.
    bool is_shard{};  // resume: it is refused if only its set is paused.
    bool is_brief{};  // status: only the node, its peers, this election and `default`.
    Duration waited{};  // await_stop: since the pause was asked for. `waited_ms` on the wire.
    bool is_endless{};  // Its sender waits for the end of a lock or a job without a time limit.
    friend bool operator==(const ControlRequest&, const ControlRequest&) = default;
};

// {type: "done"|"refused", id, reason, text}; a status reply is {type: "status", id, status: {...}}.
struct ControlReply {
    std::uint64_t id{};
    bool done{};
    std::string reason{};  // A word for programs. When done, "" or what docs/control.md says.
    std::string text{};  // A sentence for people.
    bool is_lock{};  // With `job_runs` after a drain: the work for which it waits is a lock.
    friend bool operator==(const ControlReply&, const ControlReply&) = default;
};

}  // namespace bellwether::protocol
