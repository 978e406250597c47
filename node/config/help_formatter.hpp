// Gives --help one layout with every version of CLI11. fitted_help(), packaging/completion.bash and
// packaging/man_pages.sh all read that layout. From 2.5 on, CLI11 has another one, and wraps the examples like prose,
// so that a shell no longer accepts them.
#pragma once

#include <cstddef>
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
        const std::string footer = app->get_footer();
        return app->get_description() + '\n' + usage + '\n' + make_positionals(app) + make_groups(app, mode) +
               make_subcommands(app, mode) + (footer.empty() ? "" : '\n' + footer + '\n');
    }

    [[nodiscard]] std::string make_group(std::string group, bool is_positional,
                                         std::vector<const CLI::Option*> options) const override {
        std::string text = heading(std::move(group));
        for (const CLI::Option* option : options) {
            text += row(make_option_name(option, is_positional) + make_option_opts(option), make_option_desc(option));
        }
        return text;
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
