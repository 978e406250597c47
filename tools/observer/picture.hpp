// Draws a report as a web page that is one file and asks no server for anything.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "protocol/base/time.hpp"
#include "tools/observer/history.hpp"
#include "tools/observer/report.hpp"

namespace bellwether::chaos {

// What was observed, and when: on CLOCK_BOOTTIME, and the time of day at the beginning.
struct Observation {
    const History& history;
    const Report& report;
    std::vector<std::string> nodes;
    protocol::Time begin;
    protocol::Time end;
    std::chrono::system_clock::time_point began_at;
};

// Gives the times of a drawing.
struct Scale {
    protocol::Time begin;
    [[nodiscard]] std::int64_t operator()(protocol::Time time) const {
        return (time - begin) / std::chrono::microseconds{1};
    }
};

// What page/ draws. Times are in microseconds since the beginning.
[[nodiscard]] nlohmann::ordered_json drawing_of(const Observation& seen);

[[nodiscard]] std::string page_of(const nlohmann::ordered_json& drawing);

}  // namespace bellwether::chaos
