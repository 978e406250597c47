// Prints the report of a set of shards. Shards that move together take one line.
#pragma once

#include <string>

#include "protocol/base/time.hpp"
#include "tools/observer/history.hpp"
#include "tools/observer/report.hpp"
#include "tools/observer/set_report.hpp"

namespace bellwether::chaos {

// All marks and moves in the order of time, in seconds since `begin`.
[[nodiscard]] std::string set_timeline(const History& history, const SetReport& set, protocol::Time begin);

// "shards waited 31 times for an owner: median 4.0 ms, longest 290 ms, limit 1.9 s"
[[nodiscard]] std::string about_waits(const SetReport& set);

// "shares at the end: w1 has 6, w2 has 6"
[[nodiscard]] std::string about_shares(const SetReport& set);

// The figures and the faults of the set, and the result in the last two lines.
[[nodiscard]] std::string set_summary(const History& history, const Report& report, const SetReport& set);

}  // namespace bellwether::chaos
