// The sentences that the text and the picture of a report share, so that both give the same figures.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"
#include "tools/observer/history.hpp"
#include "tools/observer/report.hpp"

namespace bellwether::chaos {

// "once", "3 times"
[[nodiscard]] std::string times(std::size_t count);

// "268 ms", "18.042 s": a long time keeps its milliseconds.
[[nodiscard]] std::string exact_text(protocol::Duration duration);

// "268 ms", or "about 268 ms" if the machine was busy.
[[nodiscard]] std::string length_text(const Gap& gap);

// "281 ms after the kill". It names its start, because `bellwether why` counts its time without a leader from another
// one.
[[nodiscard]] std::string delay_text(const Gap& gap);

// "alpha was killed"
[[nodiscard]] std::string what_happened(const Mark& fault);

// "The leader was killed once.", "The next one led after 268 ms."
[[nodiscard]] std::vector<std::string> sentences_about(const ElectionReport& report);

// Returns "" if all times of the report are exact.
[[nodiscard]] std::string about_accuracy(const History& history, const Report& report);

}  // namespace bellwether::chaos
