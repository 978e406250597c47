// A change of leader, as people and programs are told of it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/messages.hpp"
#include "protocol/messages/session_messages.hpp"
#include "protocol/msgpack/map_writer.hpp"

namespace bellwether::protocol {

// Why the leadership before ended. Only what a host knows is a cause: what others see of a node that is gone is
// `ended` or `silent`, until that node is back and says more.
enum class Cause : std::uint8_t {
    unknown,
    first,  // There was none before.
    stepdown,
    transfer,
    drain,
    shutdown,
    preempted,
    health,
    session_ended,
    ended,           // Its daemon closed its connections without a hand-over.
    silent,          // Nothing was heard of it any more.
    crashed,         // Its daemon was killed or crashed, while its host ran on.
    out_of_memory,   // The kernel killed its daemon.
    host_restarted,  // Its host crashed, lost power or was reset.
    disk_failed,
    disk_slow,  // It took longer than the lease to write a vote.
    stopped,    // A signal had stopped its daemon.
    paused,     // Its daemon did not run for a while, and the kernel does not tell it why.
    busy,       // Its daemon waited for a processor.
    swapped,    // Its daemon waited for memory that was on the disk.
    suspended,  // Its host slept.
    cut_off,    // It ran on, and heard too few other voters.
    unheard,    // It ran on and heard the others, and too few of them heard it.
    clock,      // A clock is out of bounds.
    no_majority,  // It ran on, and too many other voters were down. Never in an Account, which cannot know that.
    removed,  // By the configuration, it is no voter any more.
    // The node ran on, and its session ended for another reason than the end of the process.
    lease_late,  // The work was killed, because its lease was not extended in time.
    session_silent,  // The process froze.
    session_closed,  // Its connection closed.
    session_dismissed,  // The daemon ended the session.
    job_failed,  // The process reported that its job crashed, or ended with an error.
    work_paused,  // By an operator, on all hosts.
};
inline constexpr std::uint8_t cause_count = 32;
[[nodiscard]] std::string_view to_string(Cause cause);

struct Vote {
    std::string voter{};
    std::string candidate{};
    Term term{};
    Verdict verdict{};
    std::optional<Duration> after{};  // Since the candidate began to campaign.
    friend bool operator==(const Vote&, const Vote&) = default;
};

struct Change {
    ElectionName election{};
    std::string leader{};  // "": no node has led since.
    Term term{};           // Of the leadership that began; 0 if there is none.
    Token token{};         // Its first one.
    std::string previous{};  // The leader before; "": none is known.
    Term previous_term{};
    std::uint64_t unix_ms{};  // For people: clocks differ, terms do not.
    Reason reason{};          // As announced.
    Cause cause{};
    std::string sentence{};  // What happened, and why.
    // What was not measured is missing.
    std::optional<Duration> gap{};  // From the last sign of the one to the first of the next, or until now.
    std::optional<Duration> detection{};  // Of that, until a node campaigned.
    std::optional<Duration> vote{};  // From then on until it had won.
    std::optional<Duration> announce{};  // From then on until all nodes knew.
    std::vector<Vote> votes{};  // Refusals included.
    // As `gap`, but from the last sign of the process that led, if its session has ended.
    std::optional<Duration> process_gap{};
    bool process_died{};  // It has not resigned, or has hung up again and again.
    bool is_doubtful{};  // This node hears no majority, so the leader may lead on. Only for the status.
    std::uint16_t shards{};  // The election was one of so many; 0: it was no shard.
    session::Failure failure{};  // With job_failed. Only for the status.
    std::uint8_t exit_status{};  // Likewise.
    Duration killed_after{};  // The work had not stopped so long after it was told to; 0: it had.
    bool by_stops{};  // With no_majority: a clean stop took it away, and not a delay. Only for the status.
    Overrun overrun{};  // With killed_after.
    bool was_worker{};  // `previous` is one. Only for the status.
    friend bool operator==(const Change&, const Change&) = default;
};

void write_fields(MapWriter& map, const Change& change);
[[nodiscard]] std::string json_of(const Change& change);

}  // namespace bellwether::protocol
