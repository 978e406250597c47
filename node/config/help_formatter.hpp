// Gives --help one layout with every version of CLI11. fitted_help(), packaging/completion.bash and
// packaging/help_page.py all read that layout. From 2.5 on, CLI11 has another one, and wraps the examples like prose,
// so that a shell no longer accepts them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <locale>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

namespace bellwether::node {

// A subcommand inherits the formatter of its parent, so set it before you add any.
class HelpFormatter : public CLI::Formatter {
public:
    std::string make_help(const CLI::App* app, std::string name, CLI::AppFormatMode mode) const override {
        // Without a name, each version of CLI11 begins the line with "Usage:".
        std::string usage = CLI::detail::trim_copy(make_usage(app, ""));
        usage.insert(std::string_view{"Usage:"}.size(), ' ' + name);
        return app->get_description() + '\n' + usage + '\n' + make_positionals(app) + make_groups(app, mode) +
               make_subcommands(app, mode) + paragraphs(app->get_footer());
    }

    [[nodiscard]] std::string make_group(std::string group, bool is_positional,
                                         std::vector<const CLI::Option*> options) const override {
        std::string text = heading(std::move(group));
        for (const CLI::Option* option : options) {
            const std::string name = make_option_name(option, is_positional);
            text += is_positional ? row(name, option->get_description() + notes_on(*option))
                                  : row(name + value_of(*option), description_of_option(*option));
        }
        return text;
    }

    [[nodiscard]] std::string make_option_name(const CLI::Option* option, bool is_positional) const override {
        return is_positional ? argument_name(*option) : CLI::Formatter::make_option_name(option, false);
    }

    // The option_text() of an argument replaces its name in the usage line.
    [[nodiscard]] std::string make_option_usage(const CLI::Option* option) const override {
        const std::string& text = option->get_option_text();
        return text.empty() ? CLI::Formatter::make_option_usage(option) : text;
    }

    std::string make_subcommands(const CLI::App* app, CLI::AppFormatMode /*mode*/) const override {
        std::string text;
        std::string group;
        for (const CLI::App* subcommand : app->get_subcommands({})) {
            if (subcommand->get_name().empty()) {  // CLI11 keeps an option group as a subcommand without a name.
                std::vector<const CLI::Option*> options = subcommand->get_options();
                std::erase(options, subcommand->get_help_ptr());
                text += make_group(subcommand->get_group(), /*is_positional=*/false, std::move(options));
                continue;
            }
            if (subcommand->get_group() != group) text += heading(subcommand->get_group());
            group = subcommand->get_group();
            text += row(subcommand->get_name(), subcommand->get_description());
        }
        return text;
    }

private:
    static std::string argument_name(const CLI::Option& option) {
        std::string name = option.get_name(/*positional=*/true);
        std::ranges::transform(name, name.begin(), [](char letter) { return std::toupper(letter, std::locale{}); });
        return name;
    }

    // CLI11 would add its checks and exclusions, which only the error for a wrong call needs.
    static std::string value_of(const CLI::Option& option) {
        if (option.get_expected_max() == 0) return "";
        const std::string type = option.get_type_name();
        return ' ' + type.substr(0, type.find(':'));
    }

    static std::string notes_on(const CLI::Option& option) {
        std::vector<std::string> notes;
        if (option.get_required() && !option.get_positional()) notes.emplace_back("required");
        if (!option.get_default_str().empty()) notes.push_back("default: " + option.get_default_str());
        if (!option.get_envname().empty()) notes.push_back("variable: " + option.get_envname());
        return notes.empty() ? "" : " (" + CLI::detail::join(notes, "; ") + ')';
    }

    // An option that can also be an argument has its description there.
    static std::string description_of_option(const CLI::Option& option) {
        if (option.get_positional()) return "The same as " + argument_name(option);
        return option.get_description() + notes_on(option);
    }

    // Each line of a footer is a paragraph. An indented line, such as an example, belongs to the line before it.
    static std::string paragraphs(const std::string& footer) {
        std::string text;
        for (const std::string& line : CLI::detail::split(footer, '\n')) {
            if (!line.empty()) text += (line.starts_with(' ') ? "" : "\n") + line + '\n';
        }
        return text;
    }

    static std::string heading(std::string title) {
        if (title == "POSITIONALS" || title == "OPTIONS" || title == "SUBCOMMANDS") {
            title = title.front() + CLI::detail::to_lower(title.substr(1));
        }
        return '\n' + title + ":\n";
    }

    // The description begins in its column, on the next line if the name reaches that far.
    [[nodiscard]] std::string row(const std::string& name, const std::string& description) const {
        const std::size_t column = get_column_width();
        const std::string next_line = '\n' + std::string(column, ' ');
        std::string text = "  " + name;
        text += text.size() < column ? std::string(column - text.size(), ' ') : next_line;
        return text + CLI::detail::find_and_replace(description, "\n", next_line) + '\n';
    }
};

}  // namespace bellwether::node
