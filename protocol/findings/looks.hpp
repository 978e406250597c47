// The parts of findings(), by the file that has them. Each adds what it finds.
#pragma once

#include <utility>

#include "protocol/findings/findings.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// emplace_back() cannot take a code, which is checked at compile time.
inline void add_to(Findings& found, Finding finding) { found.push_back(std::move(finding)); }

[[nodiscard]] std::vector<ElectionName> all_elections(const Status& status);

// look_at_elections.cpp: whether each election has one leader, and a successor.
void look_at_leaders(Findings& found, const Status& status);
void look_at_successors(Findings& found, const Status& status);
void look_at_waits(Findings& found, const Status& status);
void look_at_hung_work(Findings& found, const Status& status);
[[nodiscard]] bool hangs_somewhere(const ElectionStatus& election);

// look_at_names.cpp: whether all hosts mean the same work by a name.
void look_at_shard_names(Findings& found, const Status& status);
void look_at_shard_counts(Findings& found, const Status& status);
void look_at_spelling(Findings& found, const Status& status);  // Also corrects the findings that follow from a slip.

// look_at_work.cpp: whether the leaders get their work done.
void look_at_services(Findings& found, const Status& status);
void look_at_job_checks(Findings& found, const Status& status);
void look_at_losses(Findings& found, const Status& status);
[[nodiscard]] bool has_just_been_let_go(const ElectionStatus& election);
// It is a service that has no process on any host, and none is about to start.
[[nodiscard]] bool runs_nowhere(const Status& status, const ElectionStatus& election);
[[nodiscard]] bool has_failed_lately(const Status& status, const ElectionName& election);
[[nodiscard]] std::string remedy_for_gone(const Status& status, const ElectionGroup& service, const std::string& start);

// look_at_schedules.cpp: whether scheduled jobs run when they are due.
void look_at_schedules(Findings& found, const Status& status);

// look_at_pauses.cpp: work that an operator keeps from running.
void look_at_pauses(Findings& found, const Status& status);

// look_at_locks.cpp: holders that wait for each other.
void look_at_circles(Findings& found, const Status& status);

// look_at_safety.cpp: slips of a deployment after which there may be two leaders.
void look_at_safety(Findings& found, const Status& status);

// look_at_nodes.cpp: the hosts and the links between them.
void look_at_own_name(Findings& found, const Status& status);
void look_at_voters(Findings& found, const Status& status);
void look_at_peers(Findings& found, const Status& status);
void look_at_self(Findings& found, const Status& status);
[[nodiscard]] Finding unfinished_drain(const Status& status, const std::string& host,
                                       const std::vector<ElectionName>& led);

// look_at_versions.cpp: peers that are too old. Call it last, because it corrects the findings that follow from that.
void look_at_versions(Findings& found, const Status& status);

// look_at_silence.cpp: voters and workers that are silent while their lease runs.
void look_at_silence(Findings& found, const Status& status);
void look_at_own_freeze(Findings& found, const Status& status);

// look_at_hosts.cpp: what the daemons report of their hosts.
void look_at_own_host(Findings& found, const Status& status);
void look_at_other_hosts(Findings& found, const Status& status);
[[nodiscard]] bool is_clock_ahead(const Status& status);  // The time of day of this node, against that of most hosts.
[[nodiscard]] bool is_clock_right(const Status& status);
[[nodiscard]] std::string remedy_for_dead_daemon(const std::string& host);
[[nodiscard]] std::string remedy_for_crashes(const std::string& host);
// `error` is as error_of_clock() words it.
[[nodiscard]] Finding wrong_clock(const std::string& host, const std::string& error, const std::string& witness);

// look_at_workers.cpp: whether workers reach the voters.
void look_at_workers(Findings& found, const Status& status);
// Its work has run on workers, or no voter has ever led it, and this voter hears no worker.
[[nodiscard]] bool lacks_workers(const Status& status, const ElectionStatus& election);
inline constexpr const char* remedy_without_workers =
    "start the service on a worker; if workers run, `bellwether status` on one says what keeps it from the voters";
void look_at_shares(Findings& found, const Status& status);
void look_at_links_of_worker(Findings& found, const Status& status);  // On that worker.

// look_at_obstacles.cpp: what keeps workers from their work.
void look_at_obstacles_of_workers(Findings& found, const Status& status);  // On a voter.
void look_at_own_work(Findings& found, const Status& status);  // On a worker.
[[nodiscard]] std::vector<ElectionName> stopped_for_lack_of_majority(const Status& status);  // Of workers.
// "; w1 and w2 are drained", for each obstacle of the workers that have a process for this election.
[[nodiscard]] std::string excuses_of_workers(const Status& status, const ElectionStatus& election);

// look_at_timing.cpp: whether clocks, network and disk are good enough for the lease.
void look_at_heartbeat(Findings& found, const Status& status);
void look_at_timing(Findings& found, const Status& status);

}  // namespace bellwether::protocol
