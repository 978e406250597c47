#include "tools/cli/leader/format.hpp"

#include <algorithm>
#include <array>
#include <functional>

#include <nlohmann/json.hpp>

#include "tools/cli/exit_status.hpp"

namespace bellwether::cli {

namespace {

constexpr std::array<std::string_view, 14> fields{"leader", "leader_id", "token",       "reason",  "election",
                                                  "node",   "cluster",   "is_leader",   "seq",     "incarnation",
                                                  "v",      "clock_ns",  "received_ns", "metadata"};
constexpr std::string_view metadata_prefix = "metadata.";

std::string known_fields() {
    std::string list;
    for (const auto field : fields) list += std::string{field} + ", ";
    return list + "metadata.KEY, metadata.TABLE.KEY";
}

// Replaces each {NAME} in the text by value_of(NAME).
std::string replaced(std::string_view format, const std::function<std::string(std::string_view)>& value_of) {
    std::string text;
    while (!format.empty()) {
        const std::size_t plain = std::min(format.find_first_of("{}"), format.size());
        text += format.substr(0, plain);
        format.remove_prefix(plain);
        if (format.starts_with("{{") || format.starts_with("}}")) {
            text += format.front();
            format.remove_prefix(2);
        } else if (format.starts_with('}')) {
            throw Failure{exit_bad_call, "--format: a } has no matching {; write }} for a plain }"};
        } else if (!format.empty()) {
            const std::size_t end = format.find('}');
            if (end == std::string_view::npos)
                throw Failure{exit_bad_call, "--format: a { has no matching }; write {{ for a plain {"};
            text += value_of(format.substr(1, end - 1));
            format.remove_prefix(end + 1);
        }
    }
    return text;
}

std::string as_text(const nlohmann::json& value) { return value.is_string() ? value.get<std::string>() : value.dump(); }

// "http.url" is either a key by that name, or the key `url` in the table `http`. Returns null if there is neither.
const nlohmann::json* find(const nlohmann::json& table, const std::string& path) {
    if (const auto found = table.find(path); found != table.end()) return &*found;
    for (std::size_t dot = path.find('.'); dot != std::string::npos; dot = path.find('.', dot + 1)) {
        const auto inner = table.find(path.substr(0, dot));
        if (inner == table.end() || !inner->is_object()) continue;
        if (const auto* found = find(*inner, path.substr(dot + 1))) return found;
    }
    return nullptr;
}

}  // namespace

void check_format(std::string_view format) {
    (void)replaced(format, [](std::string_view name) -> std::string {
        const bool known = std::ranges::contains(fields, name);
        if (known || (name.starts_with(metadata_prefix) && name != metadata_prefix)) return {};
        throw Failure{exit_bad_call, "--format: there is no field {" + std::string{name} + "}; the known fields are " +
                                         known_fields()};
    });
}

std::string filled(std::string_view format, const std::string& announcement) {
    const auto map = nlohmann::json::parse(announcement, nullptr, /*allow_exceptions=*/false);
    return replaced(format, [&](std::string_view name) {
        const auto* found = find(map, std::string{name});
        if (found != nullptr) return as_text(*found);
        throw Failure{exit_unknown, "the leader's announcement has no field " + std::string{name}};
    });
}

}  // namespace bellwether::cli
