#include "protocol/host/stop.hpp"

#include <algorithm>
#include <utility>

#include "protocol/base/params.hpp"

namespace bellwether::protocol {

void DaemonStop::take(StopKind kind, Time now, bool runs_job) {
    if (!is_asked()) {
        asked_at_ = now;
        jobs_until_ = waits_until_ = now + longest_wait_at_stop;
    }
    if (kind == StopKind::restart || (kind == StopKind::failure && has_begun())) return;
    if (kind == StopKind::failure) reason_ = Reason::health;
    if (urgency_ != Urgency::none) {
        // A job or a lock is not killed before it has had its stop signal, and some time to obey it (11.20).
        urgency_ = runs_job && urgency_ == Urgency::begins ? Urgency::ends_jobs : Urgency::ends_grace;
    } else {
        urgency_ = kind == StopKind::signal ? Urgency::begins : Urgency::ends_jobs;
    }
    begin(now);
    jobs_until_ = urgency_ == Urgency::begins ? std::min(jobs_until_, now + time_for_jobs_at_stop) : long_ago;
    if (kind != StopKind::signal || ends_grace()) end_waits();
}

void DaemonStop::begin(Time now) { began_at_ = std::min(began_at_, now); }

void DaemonStop::end_waits() { jobs_until_ = waits_until_ = long_ago; }

bool DaemonStop::note_jobs(Time now, bool runs_job) {
    const bool waits = runs_job && now < waits_until_;
    return std::exchange(waits_for_job_, waits) != waits;
}

void DaemonStop::note_due(Time now, bool is_due) { due_since_ = is_due ? std::min(due_since_, now) : never; }

Time DaemonStop::next_deadline(Time now) const {
    if (now < jobs_until_) return jobs_until_;
    return now < waits_until_ ? waits_until_ : never;
}

}  // namespace bellwether::protocol
