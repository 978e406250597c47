#include "node/state/id_file.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <memory>
#include <string>
#include <system_error>
#include <utility>

#include <spdlog/spdlog.h>

#include "node/exit_status.hpp"
#include "node/os/sync_directory.hpp"

namespace bellwether::node {

namespace {

// After a power failure the file has its old text or the new one.
void write_whole(const std::filesystem::path& file, const std::string& text) {
    const std::string next = file.string() + ".next";
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> stream{std::fopen(next.c_str(), "we"), &std::fclose};
    if (!stream || std::fputs(text.c_str(), stream.get()) < 0 || std::fflush(stream.get()) != 0 ||
        ::fsync(::fileno(stream.get())) != 0) {
        throw std::system_error(errno, std::generic_category(), "cannot write " + next);
    }
    std::filesystem::rename(next, file);
    sync_directory(file.parent_path());
}

}  // namespace

IdFile::IdFile(std::filesystem::path state, const Config& config, const NodeConfig& self, bool may_renumber)
    : state_{std::move(state)}, known_{KnownIds::read(state_)} {
    const auto objection = known_.objection(config, self);
    if (!objection) return;
    if (!may_renumber) throw WrongCall{to_line(config.file, {0, 0, *objection})};
    spdlog::warn(
        "adopting the ids of the configuration. If a daemon still runs with the old ones, there may be two leaders");
}

void IdFile::remember(const Config& config, const NodeConfig& self) {
    known_.learn(config, self);
    try {
        if (known_.text() == KnownIds::read(state_).text()) return;
        write_whole(state_ / KnownIds::file_name, known_.text());
    } catch (const std::runtime_error& error) {
        spdlog::warn("{}: the next start may not know the newest ids", error.what());
    }
}

}  // namespace bellwether::node
