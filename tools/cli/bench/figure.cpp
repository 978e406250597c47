#include "tools/cli/bench/figure.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <cstdio>

#include "protocol/base/wording.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::bench {

double in_ms(protocol::Duration span) { return std::chrono::duration<double, std::milli>{span}.count(); }

double median_of(std::vector<double> values) {
    std::ranges::sort(values);
    const std::size_t middle = values.size() / 2;
    return values.size() % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2;
}

std::string amount_of(double value, const std::string& unit) {
    const int decimals = value >= 100 || value == std::floor(value) ? 0 : value >= 10 ? 1 : 2;
    std::array<char, 64> digits{};
    (void)std::snprintf(digits.data(), digits.size(), "%.*f", decimals, value);
    return unit.empty() ? digits.data() : digits.data() + (" " + unit);
}

namespace {

std::string about_left_out(const Figure& figure) {
    std::vector<std::string> rounds;
    protocol::Duration longest{};
    for (const LeftOut& each : figure.left_out) {
        rounds.push_back(std::to_string(each.round));
        longest = std::max(longest, each.stood_still);
    }
    return "left out of \"" + figure.text + "\": round" + (rounds.size() == 1 ? " " : "s ") + protocol::joined(rounds) +
           ", as this machine stood still for up to " + protocol::text(longest) + "\n";
}

}  // namespace

std::string table_of(const std::vector<Figure>& figures, const cli::Screen& screen) {
    std::vector<cli::Row> rows{cli::heading({"MEASURED", "ROUNDS", "MEDIAN", "WORST"})};
    std::string remarks;
    for (const Figure& figure : figures) {
        const auto& values = figure.values;
        const std::string median = values.empty() ? "-" : amount_of(median_of(values), figure.unit);
        const std::string worst = values.size() < 2 ? "" : amount_of(*std::ranges::max_element(values), figure.unit);
        rows.push_back({figure.text, std::to_string(values.size()), median, worst});
        if (!figure.left_out.empty()) remarks += about_left_out(figure);
    }
    return cli::table(rows, screen) + remarks;
}

nlohmann::ordered_json json_of(const std::vector<Figure>& figures) {
    auto all = nlohmann::ordered_json::array();
    for (const Figure& figure : figures) {
        nlohmann::ordered_json json{{"name", figure.name}, {"text", figure.text}, {"unit", figure.unit}};
        json["median"] = nullptr;
        if (!figure.values.empty()) json["median"] = median_of(figure.values);
        json["values"] = figure.values;
        json["left_out"] = nlohmann::ordered_json::array();
        for (const LeftOut& each : figure.left_out) {
            json["left_out"].push_back({{"round", each.round}, {"stood_still_ms", in_ms(each.stood_still)}});
        }
        all.push_back(std::move(json));
    }
    return all;
}

}  // namespace bellwether::bench
