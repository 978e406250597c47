// Where a voter takes the records of workers, and tells each the records of the jobs that it follows. It remembers a
// worker only while its request waits for the disk. docs/internals/rules.md, "Scheduled jobs on workers".
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "protocol/jobs/ledger.hpp"
#include "protocol/messages/messages.hpp"
#include "protocol/step/action.hpp"

namespace bellwether::protocol::jobs {

// 23.7. The rest is for the calls of the voters.
inline constexpr std::size_t max_records_of_workers = max_records * 9 / 10;
// So far below its limit a voter says that it is full. The calls that it turns away can then still leave their notes.
inline constexpr std::size_t room_for_notes = 500;

class Desk {
public:
    explicit Desk(Instance self) : self_{self} {}

    // The list by which this voter goes.
    void go_by(const MembershipMark& list, std::size_t voters);

    // A request has no answer if it brings a record that its life may not write, or a claim that is not taken.
    void hear(const JobsRequest& request, Route route, Ledger& ledger, Moment now);
    // To the requests whose records are on disk.
    [[nodiscard]] std::vector<Send> take_answers(const Ledger& ledger, TimeOfDay now);

private:
    struct Question {
        JobsRequest request{};  // Without its records.
        Route route{};
    };

    [[nodiscard]] std::size_t room(const Ledger& ledger) const;
    [[nodiscard]] bool may_add(const Record& record, const Ledger& ledger, TimeOfDay now) const;
    [[nodiscard]] JobsReply answer(const JobsRequest& request, const Ledger& ledger, TimeOfDay now) const;

    Instance self_;
    MembershipMark list_{};
    std::size_t voters_ = 1;
    std::multimap<std::uint64_t, Question> questions_;  // By the position that has to be on disk.
};

}  // namespace bellwether::protocol::jobs
