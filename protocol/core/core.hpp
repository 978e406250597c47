// All that a node decides, as one pure step: its elections, and the scheduled jobs that stand between them and the
// processes. The daemon, the simulator and the tests in virtual time run this class.
#pragma once

#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "protocol/core/crash_watch.hpp"
#include "protocol/core/state_machine.hpp"
#include "protocol/jobs/jobs.hpp"

namespace bellwether::protocol {

class Core {
public:
    // What is on disk at the start.
    struct Disk {
        Durable state{};
        std::vector<jobs::Record> records{};
        LastTokens last_tokens{};
        LastCounts last_counts{};
    };

    // A Write ends with records_stored(). A SessionEvent is what the elections were told in the name of a scheduled
    // job: nothing is to be done, but the history needs it.
    using Effect = std::variant<Action, jobs::Write, jobs::Remark, SessionEvent>;
    using Effects = std::vector<Effect>;

    // `now` is when the lock on the state was taken.
    Core(const Setup& setup, Disk disk, Time now);

    // The same calls give the same effects, in the order in which they are to be performed. They are valid until the
    // next call.
    [[nodiscard]] const Effects& step(jobs::Moment now, const Event& event);
    [[nodiscard]] const Effects& records_stored(jobs::Moment now);

    // The latest moment at which step(now, Deadline{}) must be called.
    [[nodiscard]] Time next_deadline() const { return std::min(machine_.next_deadline(), jobs_.next_deadline()); }
    // To sum up a scheduled job takes a pass over its past, so name `only_job` if the others do not matter.
    [[nodiscard]] Status status(jobs::Moment now, const std::optional<ElectionName>& only_job = {}) const;
    [[nodiscard]] Status brief_status(Time now, const ElectionName& election) const {
        return machine_.brief_status(now, election);
    }
    [[nodiscard]] Status status_for_probes(Time now) const { return machine_.status_for_probes(now); }
    [[nodiscard]] jobs::RunList runs(const ElectionName& job, jobs::Moment now) const {
        return jobs_.runs(job, status(now, job), now);
    }
    // The elections with a leader or a candidate, the services, and the scheduled jobs on record.
    [[nodiscard]] std::set<ElectionName> names_in_use(Time now) const;
    [[nodiscard]] const DaemonStop& stop() const { return machine_.stop(); }
    [[nodiscard]] std::vector<Held> held() const { return machine_.held(); }
    [[nodiscard]] std::vector<ListedWorker> workers(jobs::Moment now) const;

private:
    void step_elections(Time now, const Event& event);
    void step_jobs(jobs::Moment now);

    StateMachine machine_;
    jobs::Jobs jobs_;
    CrashWatch crashes_;
    Effects effects_;
    bool is_worker_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
