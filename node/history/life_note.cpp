#include "node/history/life_note.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <fstream>
#include <sstream>

#include <fmt/format.h>

#include "node/os/clock.hpp"
#include "node/os/kernel_log.hpp"
#include "protocol/history/account.hpp"

namespace bellwether::node {

using protocol::Cause;

namespace {

constexpr std::size_t note_size = 512;
constexpr std::string_view still_running = "running";

Boot this_boot() {
    const auto killed = [](pid_t process) { return was_killed_for_memory(process, "bellwetherd"); };
    Boot boot{.id = {}, .began_ms = 0, .killed_for_memory = killed};
    std::ifstream{"/proc/sys/kernel/random/boot_id"} >> boot.id;
    const auto up = std::chrono::duration_cast<std::chrono::milliseconds>(clock_now().time_since_epoch()).count();
    boot.began_ms = time_of_day_ms() - static_cast<std::uint64_t>(up);
    return boot;
}

}  // namespace

EndOfLife end_of_life(const std::string& note, const Boot& boot) {
    std::istringstream words{note};
    std::string word;
    words >> word;
    if (word == still_running) {
        pid_t process = 0;
        std::uint64_t began_ms = 0;
        std::string boot_id;
        words >> process >> began_ms >> boot_id;
        if (boot_id.empty()) return {};
        if (boot_id == boot.id) {
            return {boot.killed_for_memory(process) ? Cause::out_of_memory : Cause::crashed, ""};
        }
        // If this host was up before, it is another one, with the same disk.
        return {boot.began_ms > began_ms ? Cause::host_restarted : Cause::unknown, ""};
    }
    for (const Cause cause : {Cause::shutdown, Cause::disk_failed}) {
        if (word != to_string(cause)) continue;
        std::string text;
        std::getline(words >> std::ws, text);
        return {cause, text.substr(0, text.find_last_not_of(' ') + 1)};
    }
    return {};
}

LifeNote::LifeNote(const std::filesystem::path& state_directory)
    : file_{::open((state_directory / "life").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0640)} {
    std::string note(note_size, '\0');
    const ssize_t size = ::pread(file_.get(), note.data(), note.size(), 0);
    note.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    struct stat known{};
    if (!note.empty() && ::fstat(file_.get(), &known) == 0) {
        last_seen_ms_ = static_cast<std::uint64_t>(known.st_mtim.tv_sec * 1000 + known.st_mtim.tv_nsec / 1'000'000);
    }
    const Boot boot = this_boot();
    last_ = end_of_life(note, boot);
    write(fmt::format("{} {} {} {}", still_running, ::getpid(), time_of_day_ms(), boot.id));
}

void LifeNote::keep_fresh() const { (void)::futimens(file_.get(), nullptr); }

void LifeNote::sync() const { (void)::fdatasync(file_.get()); }

void LifeNote::end(const EndOfLife& end) const {
    write(fmt::format("{} {}", to_string(end.cause), end.text.substr(0, protocol::max_own_text)));
}

void LifeNote::write(std::string_view words) const {
    std::string note{words};
    std::ranges::replace(note, '\n', ' ');
    note.resize(note_size - 1, ' ');
    note += '\n';
    [[maybe_unused]] const auto written = ::pwrite(file_.get(), note.data(), note.size(), 0);
}

}  // namespace bellwether::node
