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

// Completes "its last run", for an end that is a failure.
[[nodiscard]] std::string how_it_failed(const WorkEnd& end);

}  // namespace bellwether::protocol
