#include "tools/cli/options/duration_option.hpp"

#include "node/config/values.hpp"
#include "protocol/base/params.hpp"

namespace bellwether::cli {

namespace {

protocol::Duration parse(const char* name, const std::string& text) {
    auto parsed = node::parse_duration(text);
    if (!parsed) {
        throw CLI::ValidationError{name, "\"" + text + "\" " + parsed.error().why};
    }
    return *parsed;
}

}  // namespace

CLI::Option* add_duration(CLI::App& app, const char* name, std::optional<protocol::Duration>& target,
                          const std::string& description) {
    return app
        .add_option_function<std::string>(
            name, [&target, name](const std::string& text) { target = parse(name, text); }, description)
        ->type_name("DURATION");
}

CLI::Option* add_hold(CLI::App& app, std::optional<protocol::Duration>& target, const std::string& description) {
    return add_duration(app, "--for", target, description)->check([](const std::string& text) -> std::string {
        const auto hold = node::parse_duration(text);
        if (!hold || *hold <= protocol::max_hold) return "";
        return text + " is too long: the longest is " + node::to_text(protocol::max_hold);
    });
}

CLI::Option* add_duration(CLI::App& app, const char* name, std::chrono::milliseconds& target,
                          const std::string& description) {
    return app
        .add_option_function<std::string>(
            name,
            [&target, name](const std::string& text) {
                target = std::chrono::ceil<std::chrono::milliseconds>(parse(name, text));
            },
            description)
        ->type_name("DURATION")
        ->default_str(node::to_text(target));
}

}  // namespace bellwether::cli
