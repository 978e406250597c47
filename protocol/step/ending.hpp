// The one verdict on a run, which goes from the grant of a token to the end of its work. The track record, the history
// and the voters' plans only read it. docs/internals/rules.md 25.2.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protocol/messages/messages.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

enum class Ending : std::uint8_t {
    interrupted,  // The daemon has asked for the end, or the lease was not extended.
    given_up,  // The process has ended the run and names no failure, as at a clean stop.
    succeeded,
    failed,  // The process says so.
    died,  // Or it has hung up unasked, and not for the first time.
    froze,
};

[[nodiscard]] constexpr bool is_failure(Ending ending) {
    return ending == Ending::failed || ending == Ending::died || ending == Ending::froze;
}

// The facts that this event has of the end of a run, without election and token. Nothing if it tells of no end.
[[nodiscard]] std::optional<WorkEnd> end_told_by(const SessionEvent& event);

[[nodiscard]] Ending ending_of(const WorkEnd& end);

// A person or a service manager has stopped the work.
[[nodiscard]] bool is_clean_stop(const WorkEnd& end);

// Under a lock, such an exit status is an answer to the caller and no failure, as that of `grep -q` is, or that of a
// command before `| head`.
[[nodiscard]] constexpr bool concerns_only_caller(int exit_status) {
    constexpr int broken_pipe = 141;
    return (exit_status > 0 && exit_status < 128) || exit_status == broken_pipe;
}

// Completes "its last run", for an end that is a failure.
[[nodiscard]] std::string how_it_failed(const WorkEnd& end);

}  // namespace bellwether::protocol
