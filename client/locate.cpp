#include "client/locate.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <system_error>
#include <utility>

#include "client/access.hpp"
#include "client/control.hpp"
#include "protocol/base/run_directory.hpp"

namespace bellwether::client {

namespace fs = std::filesystem;

namespace {

// Enough for <mesh>/<cluster>/run/<cluster>/<node>, and a limit in case that a large directory is searched.
constexpr int max_depth = 4;
constexpr std::size_t max_found = 1024;

struct Findings {
    std::vector<fs::path> nodes;
    std::vector<fs::path> closed;  // Directories that this user may not read.
};

void collect(const fs::path& dir, int depth, Findings& found) {
    std::error_code error;
    if (fs::is_socket(dir / protocol::control_socket, error)) {
        found.nodes.push_back(dir);
        return;
    }
    fs::directory_iterator entry;
    if (error != std::errc::permission_denied && depth > 0) entry = fs::directory_iterator{dir, error};
    if (error == std::errc::permission_denied) found.closed.push_back(dir);
    // A directory that has disappeared meanwhile contains no running node.
    for (const fs::directory_iterator end; !error && entry != end; entry.increment(error)) {
        if (found.nodes.size() + found.closed.size() >= max_found) return;
        std::error_code gone;
        if (entry->is_directory(gone) && !entry->is_symlink(gone)) collect(entry->path(), depth - 1, found);
    }
}

Findings look_below(const fs::path& dir) {
    // Without a trailing slash, so that the last component is the node's name.
    fs::path start = fs::absolute(dir).lexically_normal();
    if (!start.has_filename()) start = start.parent_path();
    Findings found;
    collect(start, max_depth, found);
    std::ranges::sort(found.nodes);
    std::ranges::sort(found.closed);
    return found;
}

bool is_wanted(const fs::path& run_dir, const Wanted& wanted) {
    return (!wanted.node || run_dir.filename() == *wanted.node) &&
           (!wanted.cluster || run_dir.parent_path().filename() == *wanted.cluster);
}

std::string name_of(const fs::path& run_dir) {
    return run_dir.parent_path().filename().string() + '/' + run_dir.filename().string();
}

std::string wanted_name(const Wanted& wanted) {
    if (!wanted.node && !wanted.cluster) return "daemon";
    if (!wanted.node) return "daemon of cluster " + *wanted.cluster;
    return "node " + *wanted.node + (wanted.cluster ? " of cluster " + *wanted.cluster : "");
}

std::string joined(const std::vector<fs::path>& paths) {
    std::string text;
    for (const fs::path& path : paths) text += (text.empty() ? "" : ", ") + path.string();
    return text;
}

NotFound several(const std::vector<fs::path>& candidates, const Wanted& wanted) {
    std::string names;
    for (const fs::path& candidate : candidates) names += (names.empty() ? "" : ", ") + name_of(candidate);
    return {.why = NotFound::Why::ambiguous,
            .text = "several nodes are on this host: " + names + "; choose one, for example with " +
                    std::string{wanted.option} + ' ' + candidates.front().string()};
}

NotFound forbidden(const fs::path& closed, const Wanted& wanted) {
    return {.why = NotFound::Why::forbidden,
            .text = "no " + wanted_name(wanted) + " that this user may ask: " + why_forbidden(closed)};
}

std::string runtime_dir_of_user() {
    const char* runtime_dir = std::getenv("XDG_RUNTIME_DIR");
    return runtime_dir == nullptr ? "" : runtime_dir;
}

bool may_exist(const std::string& path) {
    std::error_code error;
    return fs::exists(path, error) || error;
}

// Any user can create a directory in /tmp.
bool is_foreign(const fs::path& base) {
    struct stat found = {};
    return ::lstat(base.c_str(), &found) != 0 || !S_ISDIR(found.st_mode) || found.st_uid != ::geteuid();
}

// Where tools/mesh.sh and `bellwetherd --dev` run their nodes.
std::vector<fs::path> trial_bases() {
    std::vector<fs::path> bases{"/tmp/bellwether-mesh-" + std::to_string(::geteuid())};
    if (std::ranges::none_of(protocol::signs_of_real_mesh(::geteuid(), runtime_dir_of_user()), may_exist)) {
        bases.emplace_back(protocol::dev_base(::geteuid()));
    }
    std::erase_if(bases, is_foreign);
    return bases;
}

bool are_of_one_mesh(const std::vector<fs::path>& nodes) {
    return std::ranges::all_of(nodes,
                               [&](const fs::path& node) { return node.parent_path() == nodes.front().parent_path(); });
}

bool is_silent(const fs::path& run_dir) { return why_not_reachable(run_dir).has_value(); }

}  // namespace

std::vector<fs::path> default_run_bases() {
    std::vector<fs::path> bases{protocol::default_run_base(::geteuid(), runtime_dir_of_user())};
    if (bases.front() != protocol::system_run_base) bases.emplace_back(protocol::system_run_base);
    return bases;
}

std::vector<fs::path> nodes_below(const fs::path& dir) { return look_below(dir).nodes; }

std::optional<fs::path> closed_run_directory() {
    for (const fs::path& base : default_run_bases()) {
        if (const Findings found = look_below(base); !found.closed.empty()) return found.closed.front();
    }
    return std::nullopt;
}

std::vector<fs::path> nodes_here(const std::optional<fs::path>& run_dir) {
    std::vector<fs::path> nodes;
    const auto look = [&](const fs::path& base) { std::ranges::move(nodes_below(base), std::back_inserter(nodes)); };
    for (const fs::path& base : run_dir ? std::vector{*run_dir} : default_run_bases()) look(base);
    if (!run_dir && nodes.empty()) {
        for (const fs::path& base : trial_bases()) look(base);
    }
    if (nodes.size() > 1) std::erase_if(nodes, is_silent);
    return nodes;
}

std::variant<fs::path, NotFound> locate(const Wanted& wanted) {
    const std::vector<fs::path> bases = wanted.run_dir ? std::vector{*wanted.run_dir} : default_run_bases();
    std::vector<fs::path> candidates;
    std::vector<fs::path> closed;
    const auto look = [&](const fs::path& base) {
        Findings found = look_below(base);
        for (fs::path& run_dir : found.nodes) {
            if (is_wanted(run_dir, wanted)) candidates.push_back(std::move(run_dir));
        }
        closed.append_range(found.closed);
    };
    for (const fs::path& base : bases) look(base);
    if (!wanted.run_dir && candidates.empty() && closed.empty()) {
        for (const fs::path& base : trial_bases()) look(base);
    }
    if ((!wanted.run_dir || wanted.any) && candidates.size() > 1) std::erase_if(candidates, is_silent);
    if (candidates.size() == 1 || (wanted.any && !candidates.empty() && are_of_one_mesh(candidates))) {
        return candidates.front();
    }
    if (!candidates.empty()) return several(candidates, wanted);
    // If the node's own directory may not be read, return it: a request to it fails with the right explanation.
    const auto likely = std::ranges::find_if(closed, [&](const fs::path& dir) { return is_wanted(dir, wanted); });
    if (wanted.cluster && wanted.node) {
        if (likely != closed.end()) return *likely;
        return fs::path{protocol::run_directory(bases.front().string(), *wanted.cluster, *wanted.node)};
    }
    if (!closed.empty()) return forbidden(likely == closed.end() ? closed.front() : *likely, wanted);
    // Daemons with another run directory are not searched for.
    const std::string hint =
        wanted.run_dir ? "" : "; if it runs elsewhere, name its directory with " + std::string{wanted.option};
    return NotFound{.why = NotFound::Why::none,
                    .text = "no " + wanted_name(wanted) + " at or below " + joined(bases) + hint};
}

}  // namespace bellwether::client
