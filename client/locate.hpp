// Finds a daemon by its run directory or by its name, or because it is the only one on this host.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace bellwether::client {

struct Wanted {
    std::optional<std::filesystem::path>
        run_dir;  // The node's own directory or a parent of it. If not given, the default directories are searched.
    std::optional<std::string> cluster;
    std::optional<std::string> node;
    bool any{};  // Of several nodes of one mesh, the first that runs will do.
    std::string_view option = "--run-dir";  // How a user of this program gives `run_dir`, for the text of NotFound.
};

struct NotFound {
    enum class Why : std::uint8_t {
        none,  // No such daemon was found.
        ambiguous,  // Several daemons fit, and the text lists them.
        forbidden,  // None was found, but there are directories that this user may not read.
    };
    Why why{};
    std::string text;  // A sentence for people.
};

// Returns the run directory of the one node that fits. A killed daemon leaves its directory behind, which counts as
// well; only if several fit and no run_dir is given, the daemon must be running. If cluster and node are given, the
// directory need not exist yet.
[[nodiscard]] std::variant<std::filesystem::path, NotFound> locate(const Wanted& wanted);

// Every directory that contains a control.sock, sorted: `dir` itself, or directories up to a few levels below it.
[[nodiscard]] std::vector<std::filesystem::path> nodes_below(const std::filesystem::path& dir);

// The nodes from which locate() chooses if any will do.
[[nodiscard]] std::vector<std::filesystem::path> nodes_here(const std::optional<std::filesystem::path>& run_dir = {});

// A directory at or below the default ones that this user may not read. A daemon of another user may run there.
[[nodiscard]] std::optional<std::filesystem::path> closed_run_directory();

// The default run directory for daemons of this user, then that of the system if it is a different one.
[[nodiscard]] std::vector<std::filesystem::path> default_run_bases();

}  // namespace bellwether::client
