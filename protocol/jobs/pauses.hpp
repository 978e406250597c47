// Which work operators have paused. A pause is a record of the ledger, so it is stored and copied as the claims of
// slots are. docs/internals/rules.md, "Pauses".
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "protocol/jobs/ledger.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol::jobs {

inline constexpr std::size_t max_open_pauses = 256;

// The oldest first.
[[nodiscard]] Records open_pauses(const Ledger& ledger);
[[nodiscard]] Records open_pauses(const Ledger& ledger, const ElectionName& name);
[[nodiscard]] Records all_pauses(const Ledger& ledger, const ElectionName& name);  // Also those that have ended.
// The records of a job, without the notes of calls during a pause. A host may have had another obstacle then, or may
// not have known of the pause.
[[nodiscard]] Records without_paused_calls(const Ledger& ledger, const ElectionName& job);
// When the last pause of this name was ended; nothing if none was.
[[nodiscard]] std::optional<TimeOfDay> resumed_at(const Ledger& ledger, const ElectionName& name);

[[nodiscard]] PauseStatus status_of_pause(const Record& pause);
// "orders is paused by ann on a since 2026-03-29 02:00:00 UTC: migration"
[[nodiscard]] std::string pause_text(const PauseStatus& pause);
[[nodiscard]] inline std::string pause_text(const Record& pause) { return pause_text(status_of_pause(pause)); }

}  // namespace bellwether::protocol::jobs
