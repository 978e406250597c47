#include "node/state/state_file.hpp"

#include <array>
#include <cerrno>
#include <chrono>
#include <stdexcept>
#include <string>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>
#include <spdlog/spdlog.h>
#include <sqlite3.h>
#include <unistd.h>

#include "node/os/descriptor.hpp"
#include "node/os/read_error.hpp"
#include "node/os/sync_directory.hpp"
#include "node/state/crash_point.hpp"
#include "protocol/base/advice.hpp"

namespace bellwether::node {

namespace fs = std::filesystem;
using protocol::Durable;

namespace {

// FULL: a commit returns when it is on disk. EXCLUSIVE: no other process has the file open, so the index of the log
// needs no file. The cache is for a dozen pages; the file has hardly more.
constexpr const char* settings = R"(
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    PRAGMA wal_autocheckpoint = 128;
    PRAGMA cache_size = -64;
    PRAGMA mmap_size = 0;
    PRAGMA temp_store = MEMORY;
    PRAGMA cell_size_check = ON;
)";

// The log has room for twice wal_autocheckpoint pages, each with its header: the write that passes that count has
// several pages, and must fit, too.
constexpr off_t log_header_size = 32;
constexpr off_t full_log_size = log_header_size + off_t{256} * (24 + 4096);
// The main file has room for the votes in as many elections as a node may have.
constexpr int full_file_size = 256 << 10;

// Exists while an operator keeps the node from leading. At other times it has the second name, as a full disk may have
// no inode for a new file.
constexpr const char* drained_file = "drained";
constexpr const char* spare_file = "undrained";

bool touch(const fs::path& file) {
    return bool{Descriptor{::open(file.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600)}};
}

// The identity of the mesh is SQLite's application id. Format 1 has no column for it; and unlike a second file, this
// field changes in one transaction with the list. Its last byte is a checksum.
std::int32_t application_id_of(protocol::MeshId mesh) {
    const std::uint32_t id = mesh.value;
    return static_cast<std::int32_t>((id << 8U) | ((id ^ (id >> 8U) ^ (id >> 16U)) & 0xffU));
}

protocol::MeshId read_mesh(Database& database) {
    const std::int64_t stored = database.number("PRAGMA application_id");
    const protocol::MeshId mesh{static_cast<std::uint32_t>(stored) >> 8U};
    if (application_id_of(mesh) != stored)
        throw DatabaseError("the identity of the mesh is not what was written", true);
    return mesh;
}

std::string why_not_written(const fs::path& file) {
    const bool may = ::access(file.c_str(), W_OK) == 0;
    return "cannot be written" + (may ? "" : ": " + std::generic_category().message(errno));
}

std::runtime_error written_by_newer(const fs::path& file, std::int64_t version) {
    return std::runtime_error(
        fmt::format("{} was written by a newer version of bellwether (state version {}, this one "
                    "knows {}): run that version, or a newer one",
                    file.string(), version, state_version));
}

}  // namespace

StateFile::StateFile(const fs::path& directory)
    : directory_(directory), file_(directory / file_name), is_drained_(file_exists(directory / drained_file)) {
    try {
        open();
    } catch (const DatabaseError& error) {
        if (!error.is_damage()) {
            if (database_) keep_log();
            throw;
        }
        close_database();
        set_aside(error.what());
        open();
    }
}

void StateFile::open() {
    database_ = std::make_unique<Database>(file_);
    // SQLite silently opens a file as read-only if it may not write it or if the header of the file says so.
    if (database_->is_read_only()) throw DatabaseError(file_.string() + ": " + why_not_written(file_), false);
    database_->execute("PRAGMA locking_mode = EXCLUSIVE");
    const std::int64_t version = database_->number("PRAGMA user_version");
    if (database_->is_read_only()) throw DatabaseError(file_.string() + ": its header marks it as read-only", true);
    database_->execute(settings);
    if (version > state_version) throw written_by_newer(file_, version);
    check_pages();
    begin_.emplace(*database_, "BEGIN IMMEDIATE");
    commit_.emplace(*database_, "COMMIT");
    if (version == state_version) return load();
    // A crash before the first write leaves an empty file. If there is anything else, this file is not ours: treating
    // it as empty would make the first write fail, now and after every restart.
    if (version != 0 || database_->number("SELECT count(*) FROM sqlite_master") != 0) {
        throw DatabaseError(fmt::format("{} has tables of state version {}", file_.string(), version), true);
    }
}

void StateFile::load() {
    rows_ = std::make_unique<StateRows>(*database_);
    content_ = rows_->read();
    content_->membership.mesh = read_mesh(*database_);
    (void)move_log_into_file();  // So that nothing depends on a sync that failed earlier.
    reserve_room();
}

// The log keeps its size. Without room for the main file to grow, the votes stay in the log, where they are safe, too.
bool StateFile::move_log_into_file() {
    return sqlite3_wal_checkpoint_v2(database_->get(), "main", SQLITE_CHECKPOINT_RESTART, nullptr, nullptr) ==
           SQLITE_OK;
}

void StateFile::close_database() {
    rows_.reset();
    begin_.reset();
    commit_.reset();
    database_.reset();
}

// SQLite would remove the log at the end, and another program could take its room.
void StateFile::keep_log() { (void)sqlite3_db_config(database_->get(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr); }

// SQLite takes a log without a header for empty.
void StateFile::close() {
    keep_log();
    const bool is_log_needless = move_log_into_file();
    close_database();
    const Descriptor log{::open((file_.string() + "-wal").c_str(), O_WRONLY | O_CLOEXEC)};
    constexpr std::array<std::byte, log_header_size> no_header{};
    if (is_log_needless && ::write(log.get(), no_header.data(), no_header.size()) > 0) (void)::fdatasync(log.get());
}

// With this room, the node votes and starts on a full disk. What the disk lacks now is taken after a later write.
void StateFile::reserve_room() {
    if (has_room_) return;
    const bool has_log = reserve_log();
    const bool has_file = reserve_file();
    has_room_ = (is_drained_ || touch(directory_ / spare_file)) && has_log && has_file;
}

// SQLite grows and shrinks the file in chunks. Without room for one, it would leave a hole that only looks like room.
bool StateFile::reserve_file() {
    int chunk = full_file_size;
    sqlite3_int64 size = full_file_size;
    (void)sqlite3_file_control(database_->get(), "main", SQLITE_FCNTL_CHUNK_SIZE, &chunk);
    if (sqlite3_file_control(database_->get(), "main", SQLITE_FCNTL_SIZE_HINT, &size) == SQLITE_OK) return true;
    chunk = 0;
    (void)sqlite3_file_control(database_->get(), "main", SQLITE_FCNTL_CHUNK_SIZE, &chunk);
    return false;
}

// SQLite extends its log with each write until it has its full size, and then overwrites it from the start. Extending a
// file makes each sync slower, so this gives the log its full size at once.
bool StateFile::reserve_log() const {
    const Descriptor log{::open((file_.string() + "-wal").c_str(), O_WRONLY | O_CLOEXEC)};
    const off_t begin = log ? ::lseek(log.get(), 0, SEEK_END) : full_log_size;
    if (begin >= full_log_size) return true;
    if (::posix_fallocate(log.get(), begin, full_log_size - begin) != 0) return false;
    // Space that was never written is only reserved, so write it.
    const std::vector<std::byte> zeros(static_cast<std::size_t>(full_log_size - begin));
    if (::write(log.get(), zeros.data(), zeros.size()) > 0) (void)::fdatasync(log.get());
    return true;
}

// Checks all pages, including those that are only read during a write, such as the list of free pages.
void StateFile::check_pages() {
    Statement check{*database_, "PRAGMA quick_check(1)"};
    const std::string verdict = check.next() ? check.text(0) : "no answer";
    if (verdict != "ok") database_->fail_as_damaged(verdict.substr(verdict.rfind('\n') + 1));
}

void StateFile::write(const Durable& record) {
    crash_point(CrashPoint::before_write);
    try {
        commit(record);
    } catch (const DatabaseError&) {
        keep_log();
        throw;
    }
    const bool is_first = !content_;
    content_ = record;
    if (is_first) (void)move_log_into_file();
    reserve_room();
    if (is_first) sync_directory(directory_);
    crash_point(CrashPoint::after_commit);
    if (is_drained_ != record.drained) keep_drained(record.drained);
}

void StateFile::commit(const Durable& record) {
    begin_->run();
    if (!rows_) create_tables();
    rows_->write(content_.value_or(Durable{}), record);
    if (!content_ || content_->membership.mesh != record.membership.mesh) {
        database_->execute(fmt::format("PRAGMA application_id = {}", application_id_of(record.membership.mesh)));
    }
    crash_point(CrashPoint::before_commit);
    commit_->run();
}

void StateFile::keep_drained(bool drained) {
    const fs::path file = directory_ / drained_file;
    const fs::path spare = directory_ / spare_file;
    const bool done = drained ? ::rename(spare.c_str(), file.c_str()) == 0 || touch(file)
                              : ::rename(file.c_str(), spare.c_str()) == 0 || errno == ENOENT;
    if (!done) throw std::system_error(errno, std::generic_category(), "cannot change " + file.string());
    sync_directory(directory_);
    is_drained_ = drained;
}

// Runs in the transaction of the first write, so there are never tables without a record.
void StateFile::create_tables() {
    StateRows::create_tables(*database_);
    database_->execute(fmt::format("PRAGMA user_version = {}", state_version));
    rows_ = std::make_unique<StateRows>(*database_);
}

void StateFile::set_aside(const std::string& why) {
    const auto now =
        std::chrono::duration_cast<std::chrono::seconds>(std::chrono::system_clock::now().time_since_epoch());
    const std::string name = fmt::format("{}.damaged-{}", file_.string(), now.count());
    spdlog::error(
        "the state is lost: {}. The damaged file is kept as {}; this node votes again when enough other nodes have "
        "told it what it may have forgotten. If it is the only voter, its tokens may fall: see {}",
        why, name, protocol::manual::lost_disks);
    content_.reset();
    // Renames the file before its log. In the reverse order, a crash in between would leave an old state that seems
    // intact.
    for (const char* part : std::array{"", "-wal", "-shm", "-journal"}) {
        if (::rename((file_.string() + part).c_str(), (name + part).c_str()) != 0 && errno != ENOENT) {
            throw std::system_error(errno, std::generic_category(), "cannot rename " + file_.string() + part);
        }
    }
    sync_directory(directory_);
    crash_point(CrashPoint::after_set_aside);
}

}  // namespace bellwether::node
