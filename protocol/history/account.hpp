// What one node knows of a change of leader. The accounts of all nodes together make a Change (telling.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/history/change.hpp"
#include "protocol/messages/messages.hpp"
#include "protocol/messages/session_messages.hpp"

namespace bellwether::protocol {

using AccountBytes = std::vector<std::uint8_t>;

struct Account {
    NodeId node{};  // Whose account it is. Not in the bytes: each node tells its own ones.
    ElectionName election{};
    NodeId previous{};  // The leadership that ended; nobody: none was known.
    Term previous_term{};
    NodeId leader{};  // The one that began; nobody: none has since.
    Token token{};
    std::uint64_t unix_ms{};  // When `leader` began. If none has: the last sign of `previous`.
    Reason reason{};
    Cause cause{};  // Why the leadership ended, as far as this node knows.

    // What kept this node itself from its part in the mesh; unknown: nothing did.
    Cause own{};
    Duration own_span{};
    std::string own_text{};

    // The voters that it did not hear when the leadership ended.
    struct Absence {
        NodeId node{};
        Cause cause{};  // ended or silent; shutdown if it had said that it was leaving.
        friend bool operator==(const Absence&, const Absence&) = default;
    };
    std::vector<Absence> absent{};

    std::optional<Duration> gap{};
    std::optional<Duration> detection{};
    std::optional<Duration> vote{};

    // A vote that this node gave, or was given.
    struct Ballot {
        NodeId voter{};
        NodeId candidate{};
        Term term{};
        Verdict verdict{};
        std::optional<Duration> after{};  // Since the candidate, this node, began to campaign.
        std::string worker{};  // The name of the candidate, if that is a worker.
        friend bool operator==(const Ballot&, const Ballot&) = default;
    };
    std::vector<Ballot> ballots{};

    // The time of day when the last life of this node was still seen with the leadership that ended, or first without
    // any; 0: this life has seen for itself. For the case that all nodes were down.
    std::uint64_t lost_ms{};

    // How the session ended that led through this node, and for how long its process had not been heard when the
    // leadership ended. `cause` stays session_ended, which all versions know.
    Cause session_end{};
    std::optional<Duration> session_silence{};
    std::uint8_t exit_status{};  // With job_failed.
    bool process_died{};  // With session_ended: it has not resigned.
    session::Failure failure{};  // With job_failed.

    std::uint16_t shards{};  // The election was one of so many; 0: it was no shard.
    Duration killed_after{};  // The work had not stopped so long after it was told to; 0: it had.
    Overrun overrun{};  // With killed_after.

    // The names of `previous` and `leader`, if they are workers. A worker gives no account, so what it has said of its
    // process is in the account of each voter.
    std::string previous_worker{};
    std::string leader_worker{};

    // Only on its way to a node that catches up: what other nodes have told of the same change. They may be lost by
    // now, or have a new disk. An older version skips this field, so it takes none of them for an account of `node`.
    struct Relayed {
        NodeId node{};
        std::string name{};  // Of that node; the file of the receiver may lack it.
        AccountBytes bytes{};  // One account.
        friend bool operator==(const Relayed&, const Relayed&) = default;
    };
    std::vector<Relayed> relayed{};

    // Not in the bytes: how long before now `unix_ms` is to lie, if that is still 0. An account with a leader has an
    // age only if it corrects an earlier account.
    Duration age{};
    // Not in the bytes: `node` has not told it to this file itself. A node gets such accounts back from its lost disk.
    bool is_relayed{};

    [[nodiscard]] Term term() const { return term_of(token); }
    // The leadership went on; this node did not hear of it for a while.
    [[nodiscard]] bool is_interruption() const { return leader != nobody && term() == previous_term; }
    // The node led on, and gave `token` to another process in the place of one that failed, or to one whose work ran on
    // after a revoke. Versions that do not know these fields take this for an interruption, and leave it out.
    [[nodiscard]] bool is_replacement() const {
        return is_interruption() && (session_end != Cause::unknown || overrun == Overrun::ran_on);
    }
    friend bool operator==(const Account&, const Account&) = default;
};

inline constexpr std::size_t max_ballots = 64;
inline constexpr std::size_t max_own_text = 200;
inline constexpr std::size_t max_relayed = 64;
inline constexpr std::size_t max_relayed_bytes = std::size_t{16} << 10U;  // Of all that one account has, with names.

// One msgpack array of accounts. A newer version adds fields to the end of each, and causes: those that this one does
// not know read as unknown.
[[nodiscard]] AccountBytes encode(std::span<const Account> accounts);
// Nothing if the bytes are no accounts.
[[nodiscard]] std::optional<std::vector<Account>> decode_accounts(std::span<const std::uint8_t> bytes);

}  // namespace bellwether::protocol
