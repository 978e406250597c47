// A rehearsal is a pre-vote. The node sends the voters a probe, which is a vote request that commits none of them, and
// makes a write to see that its disk works. A node rehearses after a failed campaign, and when a leader asks it to take
// over. So a node that cannot win neither ties up the voters nor makes a leader step down in vain
// (docs/internals/rules.md, 7.12 and 11.2).
#pragma once

#include <cstdint>
#include <optional>

#include "protocol/election/context.hpp"

namespace bellwether::protocol {

class Rehearsal {
public:
    enum class Outcome : std::uint8_t { open, can_win, can_not_win };

    // Sends the probe to the voters, and begins a write. The answers and the write must come by `deadline`.
    void begin(const Context& context, VoteRequest probe, Time deadline);
    void end();
    // Counts a voter's answer. Returns false if the reply is not for this rehearsal.
    [[nodiscard]] bool count(const VoteReply& reply);

    [[nodiscard]] bool is_under_way() const { return under_way_.has_value(); }
    // The earliest start of the next rehearsal, so that a node does not flood the voters with probes.
    [[nodiscard]] Time next_one() const { return next_one_; }
    [[nodiscard]] Time deadline() const { return under_way_ ? under_way_->deadline : never; }
    // `can_win` needs the write, and grants from a majority. Call this function and the next three only while a
    // rehearsal is under way.
    [[nodiscard]] Outcome outcome(const Host& host) const;
    [[nodiscard]] bool is_written(const Host& host) const { return host.is_stored(under_way_->write); }
    [[nodiscard]] bool is_answer_missing(const Host& host) const;  // Whether any voter, or the disk, has yet to answer.
    // Whether the write is done and a majority has answered, even if only to refuse.
    [[nodiscard]] bool is_answered(const Host& host) const;
    [[nodiscard]] std::size_t grants() const { return under_way_ ? under_way_->tally.grants() : 0; }

private:
    struct UnderWay {
        std::uint64_t request{};  // The number of the probe, which the replies repeat.
        std::uint64_t write{};  // The number of the trial write, for `Host::is_stored`.
        Time deadline{};
        Tally tally{};
    };
    std::optional<UnderWay> under_way_;
    Time next_one_ = long_ago;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
