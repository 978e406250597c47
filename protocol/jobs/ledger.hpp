// All records that a node knows. Each change gets the next position, so the disk and every other node need only one
// number to say how much they have. Positions count within one incarnation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocol/jobs/outline.hpp"

namespace bellwether::protocol::jobs {

// A node that has so many records takes no more calls. It takes twice as many from other nodes.
inline constexpr std::size_t max_records = 50'000;
// So long after its last slot a job disappears from the status.
inline constexpr Seconds job_shown_for = std::chrono::days{30};

// At most so many jobs are in the status, and keep records that guard no slot.
inline constexpr std::size_t max_shown_jobs = 2048;

// 19.12. Of the records that only tell of past runs, a node keeps so many of one job, and so many in all.
inline constexpr std::size_t max_past_of_job = 750;
inline constexpr std::size_t max_past = 10'000;

// 24.8. Of the marks that are no open pause, a node keeps so many.
inline constexpr std::size_t max_closed_marks = 4096;

// The jobs that a file declares with `overdue_after`.
using Declared = std::map<ElectionName, Duration>;

// One transaction for the disk.
struct Write {
    std::vector<Record> forgotten{};
    std::vector<Record> changed{};
};

class Ledger {
public:
    struct Page {
        std::vector<Record> records{};
        std::uint64_t upto{};
        bool has_more{};
    };

    struct Found {
        const Record* record{};  // Null if there is none. Valid until the ledger changes.
        std::uint64_t position{};
    };
    using Filter = std::function<bool(const Record&)>;

    Ledger(const std::vector<Record>& on_disk, Time now);

    // Keeps the later stage of the two copies, and the details of either.
    void merge(Record record, Time now);
    // The same for what a node had already. That counts for no limit if its slot is long over.
    void copy(const Record& record, Time now);
    // Drops the records that no call can collide with any more, except those that the status shows, and the
    // newest results.
    void forget(Moment now, const Declared& declared = {});
    void drop(const ElectionName& election);  // Only a worker may.
    bool drop_open_pauses(const ElectionName& election);  // Likewise. Returns whether it had any.

    // Without the records whose slots are long over by the time of day: those count for no limit that refuses a call.
    [[nodiscard]] std::size_t size() const { return log_.size() - past_.size(); }
    [[nodiscard]] std::size_t size_with_past() const { return log_.size(); }
    [[nodiscard]] std::size_t size_of_workers() const { return of_workers_.size() - past_of_workers_.size(); }
    [[nodiscard]] Found find(const Record& copy) const;
    // Sorted. If there are too many: the declared ones, then those with a fault, then those that were called last.
    [[nodiscard]] std::vector<ElectionName> shown_jobs(TimeOfDay now, const Declared& declared = {}) const;
    [[nodiscard]] std::set<ElectionName> jobs() const;
    [[nodiscard]] Records of(const ElectionName& election) const;  // Without its marks.
    [[nodiscard]] std::vector<ElectionName> marked_names() const;  // Sorted.
    [[nodiscard]] Records marks_of(const ElectionName& election) const;
    [[nodiscard]] TimeOfDay dropped_until(const ElectionName& election) const;  // As its mark says; 0 without one.
    [[nodiscard]] std::vector<ElectionName> paused_names() const;  // Sorted.
    [[nodiscard]] bool has_pauses() const { return !open_pauses_.empty(); }

    [[nodiscard]] std::uint64_t position() const { return position_; }
    // With a filter, a page may be empty although there is more.
    [[nodiscard]] Page after(std::uint64_t known, const Filter& is_wanted = {}) const;
    // The changes of these jobs, each after its own position. The records of other jobs cost no time.
    [[nodiscard]] Page news_of(const std::map<ElectionName, std::uint64_t>& known) const;

    // Nothing while a write is under way, or if the disk has everything.
    [[nodiscard]] std::optional<Write> begin_write();
    void end_write();
    [[nodiscard]] bool is_stored(std::uint64_t upto) const { return upto <= stored_; }

private:
    struct Entry {
        Record record{};
        Time learned_at{};
        std::uint64_t position{};
    };
    // A change makes a new entry. So the tables below can share their entries, also with a copy of the ledger.
    using SharedEntry = std::shared_ptr<const Entry>;
    using Entries = std::vector<const Entry*>;
    using ByJob = std::map<ElectionName, std::map<ClaimId, SharedEntry>>;

    [[nodiscard]] bool may_be_asked_for(const Entry& entry, Moment now) const;
    void note_if_past(const Record& record, std::uint64_t position);
    void erase(const Entry& entry);
    void free_position(const Entry& entry);
    void forget_marks();
    void forget_horizons(Time now);
    // Returns the others.
    [[nodiscard]] Entries keep_past(const std::vector<Entries>& unneeded_of_jobs, TimeOfDay now) const;
    [[nodiscard]] Entries results_among(const Entries& of_one_job, TimeOfDay now) const;
    void forget_entries(const Entries& entries, Time now);
    [[nodiscard]] static Records records_in(const ByJob& table, const ElectionName& election);

    std::map<std::uint64_t, SharedEntry> log_;  // By the position of the last change.
    ByJob claims_;  // With the notes.
    ByJob marks_;
    std::map<ElectionName, std::set<std::uint64_t>> positions_;  // Of the entries in both.
    std::set<std::pair<ElectionName, ClaimId>> open_pauses_;
    std::set<ClaimId> of_workers_;
    std::set<std::uint64_t> past_;  // Positions.
    std::set<std::uint64_t> past_of_workers_;
    TimeOfDay time_of_day_{};  // At the last forget().
    std::uint64_t position_ = 0;
    std::uint64_t stored_ = 0;
    std::optional<std::uint64_t> writing_;
    std::vector<Record> forgotten_;  // Still on disk.
};

}  // namespace bellwether::protocol::jobs
