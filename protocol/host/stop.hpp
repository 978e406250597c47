// How far the stop of this daemon has come, and how long it still waits for running work. core/node_stop.cpp tells it
// what runs. Numbers in brackets are rules of docs/internals/rules.md.
//
//   state     is true            what leads to the next state
//   running                      any signal or order to stop: take()
//   put off   is_put_off()       Only a restart rests here. A stop signal, the end of the jobs and older locks, or the
//                                end of the waits: begin()
//   waiting   waits_for_job()    The services are handed over. The end of the last job or lock, or of the waits:
//             and has_begun()    note_jobs()
//   leaving   is_leaving()       Each election has settled: the daemon exits.
//
// Beside the state, each stop signal raises the urgency: the first begins the stop, the next ends the jobs, and the
// last ends the grace. The waits end at waits_until(), at the last signal, or when no majority is linked: end_waits().
#pragma once

#include <cstdint>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

class DaemonStop {
public:
    // `runs_job`: a scheduled job runs on this host, or a lock is held here.
    void take(StopKind kind, Time now, bool runs_job);
    // Begins a stop that was put off. Locks that are younger than its signal keep the rest of its time (11.21).
    void begin(Time now);
    void end_waits();
    // Returns whether that changes `waits_for_job`.
    bool note_jobs(Time now, bool runs_job);
    // `is_due`: no job runs, and no lock that was held at the signal.
    void note_due(Time now, bool is_due);

    [[nodiscard]] bool is_asked() const { return asked_at_ != never; }
    [[nodiscard]] bool is_put_off() const { return is_asked() && !has_begun(); }
    [[nodiscard]] bool has_begun() const { return began_at_ != never; }
    [[nodiscard]] bool is_only_restart() const { return is_asked() && urgency_ == Urgency::none; }
    [[nodiscard]] bool ends_grace() const { return urgency_ == Urgency::ends_grace; }
    [[nodiscard]] Time asked_at() const { return asked_at_; }
    [[nodiscard]] Time due_since() const { return due_since_; }
    [[nodiscard]] Time began_at() const { return began_at_; }
    [[nodiscard]] Reason reason() const { return reason_; }

    // All waits end together, so they never add up (11.20).
    [[nodiscard]] Time waits_until() const { return waits_until_; }
    [[nodiscard]] Time jobs_until() const { return jobs_until_; }
    [[nodiscard]] bool lets_jobs_run(Time now) const { return now < jobs_until_; }
    [[nodiscard]] bool awaits_steps(Time now) const { return has_begun() && now < waits_until_; }
    [[nodiscard]] bool grants_inner_locks(Time now) const { return awaits_steps(now) && urgency_ < Urgency::ends_jobs; }
    [[nodiscard]] bool waits_for_job() const { return waits_for_job_; }
    // What its heartbeats say. No host counts a voter that leaves for a majority, and a job may take minutes (11.18).
    [[nodiscard]] bool is_leaving() const { return has_begun() && !waits_for_job_; }
    [[nodiscard]] Time next_deadline(Time now) const;

    friend bool operator==(const DaemonStop&, const DaemonStop&) = default;

private:
    // Each stop signal raises it.
    enum class Urgency : std::uint8_t { none, begins, ends_jobs, ends_grace };

    Time asked_at_ = never;
    Time due_since_ = never;
    Time began_at_ = never;
    Time jobs_until_ = long_ago;  // Running jobs and locks are asked to stop then.
    Time waits_until_ = long_ago;
    Urgency urgency_{};
    Reason reason_ = Reason::shutdown;
    bool waits_for_job_ = false;
};

}  // namespace bellwether::protocol
