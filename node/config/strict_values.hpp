// CLI11 reads some values otherwise than people mean them: any number after a flag as "true", and 010 as eight. From
// version 2.4 on, it also ignores a variable of the environment whose value fails the check of its option.
#pragma once

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string>
#include <string_view>

#include <CLI/CLI.hpp>

namespace bellwether::node {

inline std::string objection_to_flag_value(const std::string& text, bool has_variable) {
    constexpr std::array<std::string_view, 14> words{"true", "false",  "yes",     "no", "on", "off", "1",
                                                     "0",    "enable", "disable", "t",  "f",  "y",   "n"};
    if (std::ranges::contains(words, CLI::detail::to_lower(text))) return "";
    return has_variable ? '"' + text + "\" is neither true nor false" : "takes no value, so leave out \"=" + text + '"';
}

// Returns the objection, if there is one. Only 0x makes a number hexadecimal.
inline std::string make_decimal(std::string& text) {
    if (text.starts_with("0x") || text.starts_with("0X")) return "";
    const std::size_t sign = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
    if (text.size() == sign || text.find_first_not_of("0123456789", sign) != std::string::npos) {
        return '"' + text + "\" is no whole number";
    }
    text.erase(sign, std::min(text.find_first_not_of('0', sign), text.size() - 1) - sign);
    return "";
}

// For all options of the program and its subcommands. Call it when they are added.
inline void read_values_strictly(CLI::App& app) {
    for (CLI::Option* option : app.get_options()) {
        const std::string type = option->get_type_name().substr(0, option->get_type_name().find(':'));
        const bool has_variable = !option->get_envname().empty();
        if (option->get_expected_max() == 0)
            option->check([=](const std::string& text) { return objection_to_flag_value(text, has_variable); });
        if (type == "N" || type == "INT" || type == "UINT" || type == "TOKEN") option->transform({make_decimal, ""});
    }
    for (CLI::App* subcommand : app.get_subcommands(nullptr)) read_values_strictly(*subcommand);
}

// Parses for a program without subcommands. A wrong value of a variable is a CLI::ParseError that names the variable.
inline void parse_with_variables(CLI::App& app, int argc, const char* const* argv) {
    try {
        app.parse(argc, argv);
        for (CLI::Option* option : app.get_options()) {
            const char* ignored = option->count() == 0 ? std::getenv(option->get_envname().c_str()) : nullptr;
            if (ignored != nullptr && *ignored != '\0') option->add_result(ignored)->run_callback();
        }
    } catch (const CLI::ValidationError& error) {
        const std::string_view said = error.what();
        for (const CLI::Option* option : app.get_options()) {
            const std::string beginning = option->get_name() + ": ";
            if (option->get_envname().empty() || !said.starts_with(beginning)) continue;
            throw CLI::ValidationError{option->get_name() + " or " + option->get_envname(),
                                       std::string{said.substr(beginning.size())}};
        }
        throw;
    }
}

}  // namespace bellwether::node
