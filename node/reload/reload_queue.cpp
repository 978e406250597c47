#include "node/reload/reload_queue.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

namespace bellwether::node {
namespace {

// Clients accept texts of up to 4 KiB.
constexpr std::size_t most_told = 20;
constexpr std::size_t most_bytes_told = 3000;

std::string lines_of(const std::vector<std::string>& lines) { return fmt::format("{}", fmt::join(lines, "\n")); }

}  // namespace

std::vector<std::string> first_of(const std::vector<std::string>& all, const std::vector<std::string>& beside) {
    std::vector<std::string> first;
    std::size_t bytes = lines_of(beside).size();
    for (const std::string& each : all) {
        bytes += each.size();
        if (first.size() == most_told || (!first.empty() && bytes > most_bytes_told)) break;
        first.push_back(each);
    }
    if (first.size() < all.size()) first.push_back(fmt::format("and {} more", all.size() - first.size()));
    return first;
}

std::expected<Config, Mistakes> load_again(const std::filesystem::path& file) {
    // Reading a pipe could block forever, and the daemon would wait for it when it exits.
    if (std::error_code ignored; std::filesystem::exists(file, ignored) && !is_regular_file(file, ignored)) {
        return refuse_with(file.string() + ": is not a regular file, so it cannot be read again");
    }
    auto loaded = load(file);
    if (loaded) return *std::move(loaded);
    Mistakes mistakes;
    for (const ConfigError& error : loaded.error()) mistakes.push_back(to_line(file, error));
    return std::unexpected{first_of(mistakes)};
}

std::string nothing_has_changed(const std::filesystem::path& file) {
    std::error_code error;
    const std::filesystem::path whole = std::filesystem::absolute(file, error);
    return "nothing has changed in " + (error ? file : whole).string();
}

protocol::ControlReply accept_reload(const std::vector<std::string>& changes) {
    for (const std::string& line : changes) {
        const auto level = line.starts_with(warning_prefix) ? spdlog::level::warn : spdlog::level::info;
        spdlog::log(level, "the configuration was read again: {}", line);
    }
    return {.id = 0, .done = true, .reason = "", .text = lines_of(changes)};
}

protocol::ControlReply refuse_reload(const Mistakes& mistakes) {
    for (const std::string& line : mistakes) spdlog::error("{}", line);
    spdlog::error("the configuration was read again and is refused, so nothing was changed");
    return {.id = 0, .done = false, .reason = "bad_config", .text = lines_of(mistakes)};
}

}  // namespace bellwether::node
