// What was measured, as numbers, as a table and as JSON.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "protocol/base/time.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::bench {

// A round that does not count, as this machine stood still meanwhile.
struct LeftOut {
    std::size_t round{};
    protocol::Duration stood_still{};
};

struct Figure {
    std::string name;  // For programs.
    std::string text;  // For people.
    std::string unit;
    std::vector<double> values{};
    std::vector<LeftOut> left_out{};
};

[[nodiscard]] double in_ms(protocol::Duration span);

// Of an even number of values, the mean of the two in the middle. There must be one.
[[nodiscard]] double median_of(std::vector<double> values);

// "281 ms", "4.4 ms", "0.84 s/min", "0"
[[nodiscard]] std::string amount_of(double value, const std::string& unit);

// Ends with a line for each figure of which rounds were left out.
[[nodiscard]] std::string table_of(const std::vector<Figure>& figures, const cli::Screen& screen);
[[nodiscard]] nlohmann::ordered_json json_of(const std::vector<Figure>& figures);

}  // namespace bellwether::bench
