#include "node/workers/worker_identity.hpp"

#include <sys/random.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <system_error>

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include "node/config/config_error.hpp"
#include "node/exit_status.hpp"
#include "node/os/read_error.hpp"
#include "node/state/directory_lock.hpp"
#include "node/state/life.hpp"
#include "protocol/base/run_directory.hpp"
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
    std::ranges::replace_if(name, [](char c) { return !protocol::is_worker_name({&c, 1}); }, '-');
    return is_usable_name(name) ? name : "worker";
}

std::string shortened(const std::string& name, std::size_t room) {
    constexpr std::size_t shortest = 8;
    if (name.size() <= room || room < shortest) return name;
    const std::size_t tail = room / 2;
    return name.substr(0, room - tail - 1) + '_' + name.substr(name.size() - tail);
}

void remove_sockets_of_earlier_names(const std::filesystem::path& run_directory) {
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator{run_directory.parent_path(), ignored}) {
        const std::filesystem::path& other = entry.path();
        if (entry.is_symlink(ignored) || !std::filesystem::exists(other / protocol::start_of_worker, ignored)) continue;
        try {
            const DirectoryLock lock{other, "run directory"};
            for (const std::string_view socket :
                 {protocol::control_socket, protocol::http_socket, protocol::leader_socket, protocol::kill_socket}) {
                std::filesystem::remove(other / socket, ignored);
            }
        } catch (const std::runtime_error&) {
            continue;  // That worker runs, or is of another user.
        }
    }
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
    const std::filesystem::path note = run_directory / protocol::start_of_worker;
    protocol::Incarnation last;
    if (!(std::istringstream{read_if_present(note)} >> last.value) || last.value > highest_start) last = {};
    const protocol::Incarnation start = next_incarnation(last);
    if (!(std::ofstream{note} << start.value << '\n' << std::flush)) {
        spdlog::warn("cannot write {}: if the clock is set back, programs that watch may ignore the next start",
                     note.string());
    }
    return start;
}

}  // namespace bellwether::node
