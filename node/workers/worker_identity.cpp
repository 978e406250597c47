#include "node/workers/worker_identity.hpp"

#include <sys/random.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <system_error>

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include "node/config/config_error.hpp"
#include "node/exit_status.hpp"
#include "node/state/life.hpp"
#include "protocol/workers/names.hpp"

namespace bellwether::node {

namespace {

// Far beyond any time of day in microseconds: such a note is damaged.
constexpr std::uint64_t highest_start = std::uint64_t{1} << 62U;

// The name is also that of a directory, which must not be hidden, "." or "..".
bool is_usable_name(std::string_view name) { return protocol::is_worker_name(name) && !name.starts_with('.'); }

}  // namespace

std::string worker_name(std::string_view named, std::string_view host_name) {
    if (is_usable_name(named)) return std::string{named};
    if (!named.empty()) {
        throw WrongCall(fmt::format(
            "--node: {} cannot be the name of a worker: use 1 to {} of a-z, A-Z, 0-9, '.', '_' and '-', and do not "
            "begin with '.'",
            quote(named), protocol::max_worker_name));
    }
    std::string name{host_name.substr(0, protocol::max_worker_name)};
    std::ranges::replace_if(
        name,
        [](char c) {
            return !protocol::is_worker_name({&c, 1});
        },
        '-');
    return is_usable_name(name) ? name : "worker";
}

protocol::Incarnation draw_life() {
    protocol::Incarnation life;
    while (life == protocol::Incarnation{}) {
        if (::getrandom(&life.value, sizeof life.value, 0) != static_cast<ssize_t>(sizeof life.value)) {
            throw std::system_error(errno, std::generic_category(), "no random numbers");
        }
    }
    return life;
}

protocol::Incarnation note_start(const std::filesystem::path& run_directory) {
    const std::filesystem::path note = run_directory / "start";
    protocol::Incarnation last;
    if (!(std::ifstream{note} >> last.value) || last.value > highest_start) last = {};
    const protocol::Incarnation start = next_incarnation(last);
    if (!(std::ofstream{note} << start.value << '\n' << std::flush)) {
        spdlog::warn("cannot write {}: if the clock is set back, programs that watch may ignore the next start",
                     note.string());
    }
    return start;
}

}  // namespace bellwether::node
