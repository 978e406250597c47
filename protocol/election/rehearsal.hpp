// What a node does before a campaign that may fail: it asks the voters whether they would vote for it, which binds none
// of them, and writes to its disk. docs/internals/rules.md 7.12 and 11.2.
#pragma once

#include <cstdint>
#include <optional>

#include "protocol/election/context.hpp"

namespace bellwether::protocol {

class Rehearsal {
public:
    enum class Outcome : std::uint8_t { open, can_win, can_not_win };

    // The voters and the disk have until `deadline`.
    void begin(const Context& context, VoteRequest probe, Time deadline);
    void end();
    // Whether the reply was one to this probe.
    [[nodiscard]] bool count(const VoteReply& reply);

    [[nodiscard]] bool is_under_way() const { return under_way_.has_value(); }
    [[nodiscard]] Time next_one() const { return next_one_; }  // Not sooner, or they become a storm.
    [[nodiscard]] Time deadline() const { return under_way_ ? under_way_->deadline : never; }
    [[nodiscard]] Outcome outcome(const Host& host) const;  // While it is under way.
    [[nodiscard]] bool is_written(const Host& host) const { return host.is_stored(under_way_->write); }
    [[nodiscard]] bool is_answer_missing(const Host& host) const;  // The own write counts as an answer.
    // It is written, and a majority has answered, if only to refuse.
    [[nodiscard]] bool is_answered(const Host& host) const;
    [[nodiscard]] std::size_t grants() const { return under_way_ ? under_way_->tally.grants() : 0; }

private:
    struct UnderWay {
        std::uint64_t request{};
        std::uint64_t write{};
        Time deadline{};
        Tally tally{};
    };
    std::optional<UnderWay> under_way_;
    Time next_one_ = long_ago;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
