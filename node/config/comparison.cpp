#include "node/config/comparison.hpp"

#include <cstddef>
#include <map>
#include <utility>

namespace bellwether::node {

namespace {

// The values of one line by their names. A line without names has one value, its last word.
using Values = std::map<std::string, std::string>;

// Up to the next blank that is not in quotes.
std::string_view take_word(std::string_view& line) {
    bool quoted = false;
    std::size_t end = 0;
    for (; end < line.size() && (quoted || line[end] != ' '); ++end) {
        if (line[end] == '"') quoted = !quoted;
    }
    const std::string_view word = line.substr(0, end);
    line.remove_prefix(end == line.size() ? end : end + 1);
    return word;
}

std::pair<std::string, Values> read_line(std::string_view line) {
    std::string subject;
    std::string last;
    Values values;
    while (!line.empty()) {
        const std::string_view word = take_word(line);
        const std::size_t equals = word.find('=');
        if (equals != std::string_view::npos) {
            values.emplace(word.substr(0, equals), word.substr(equals + 1));
            continue;
        }
        if (!last.empty()) subject += (subject.empty() ? "" : " ") + last;
        last = word;
    }
    if (values.empty()) return {subject, {{"", last}}};
    return {subject + (subject.empty() ? "" : " ") + last, std::move(values)};
}

std::map<std::string, Values> read(std::string_view text) {
    std::map<std::string, Values> lines;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        if (end > 0) lines.insert(read_line(text.substr(0, end)));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return lines;
}

std::string value_in(const Values& values, const std::string& name) {
    const auto found = values.find(name);
    return found == values.end() ? "nothing" : found->second;
}

std::string on(const SettingsOfNode& which, const std::string& value) {
    return value + " on " + std::string{which.node};
}

std::string only_on(const SettingsOfNode& which) { return " (only on " + std::string{which.node} + ")"; }

}  // namespace

std::vector<std::string> compare_settings(const SettingsOfNode& one, const SettingsOfNode& other) {
    const auto first = read(one.settings);
    const auto second = read(other.settings);
    std::vector<std::string> differences;
    for (const auto& [subject, values] : first) {
        const auto same = second.find(subject);
        if (same == second.end()) {
            differences.push_back(subject + only_on(one));
            continue;
        }
        for (const auto& [name, value] : values) {
            const std::string different = value_in(same->second, name);
            if (value == different) continue;
            const std::string owner = (name.empty() ? "" : " of ") + subject;
            differences.push_back(name + owner + " (" + on(one, value) + ", " + on(other, different) + ")");
        }
    }
    for (const auto& [subject, values] : second) {
        if (!first.contains(subject)) differences.push_back(subject + only_on(other));
    }
    return differences;
}

}  // namespace bellwether::node
