#include "node/state/database.hpp"

#include <sqlite3.h>

#include <cerrno>
#include <system_error>
#include <utility>

namespace bellwether::node {
namespace {

// How long to wait for other processes that use the file, such as a backup.
constexpr int longest_wait_ms = 10'000;

// SQLite does not always say that it has lacked memory. Its check of the pages reports that as a fault of the file, in
// many wordings, and a column reads as empty. So its allocator notes each failure.
thread_local bool has_sqlite_lacked_memory = false;

void* note_lack_of_memory(void* memory) {
    has_sqlite_lacked_memory |= memory == nullptr;
    return memory;
}

// Works only before the first use of SQLite in this process.
bool watch_allocations_of_sqlite() {
    static sqlite3_mem_methods usual{};
    if (sqlite3_config(SQLITE_CONFIG_GETMALLOC, &usual) != SQLITE_OK) return false;
    sqlite3_mem_methods watched = usual;
    watched.xMalloc = [](int size) { return note_lack_of_memory(usual.xMalloc(size)); };
    watched.xRealloc = [](void* memory, int size) { return note_lack_of_memory(usual.xRealloc(memory, size)); };
    return sqlite3_config(SQLITE_CONFIG_MALLOC, &watched) == SQLITE_OK;
}

std::string uri_of(const std::filesystem::path& file) {
    std::string uri = "file://";
    for (const char letter : std::filesystem::absolute(file).string()) {
        uri += letter == '%' ? "%25" : letter == '?' ? "%3f" : letter == '#' ? "%23" : std::string{letter};
    }
    return uri;
}

// The errno of the last system call that has failed on the database or on its log; 0 if none has.
int last_disk_error(sqlite3* database) {
    for (const int which : {SQLITE_FCNTL_FILE_POINTER, SQLITE_FCNTL_JOURNAL_POINTER}) {
        sqlite3_file* file = nullptr;
        (void)sqlite3_file_control(database, "main", which, static_cast<void*>(&file));
        if (file == nullptr || file->pMethods == nullptr || file->pMethods->xFileControl == nullptr) continue;
        int error = 0;
        (void)file->pMethods->xFileControl(file, SQLITE_FCNTL_LAST_ERRNO, &error);
        if (error != 0) return error;
    }
    return 0;
}

}  // namespace

void Database::Close::operator()(sqlite3* handle) const { sqlite3_close_v2(handle); }

void Statement::Finalize::operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }

Database::Database(const std::filesystem::path& file, Use use) : file_(file) {
    [[maybe_unused]] static const bool is_watched = watch_allocations_of_sqlite();
    const bool writes = use == Use::writing;
    const int flags = writes ? SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE : SQLITE_OPEN_READONLY | SQLITE_OPEN_URI;
    const std::string name = writes ? file.string() : uri_of(file) + "?immutable=1";
    sqlite3* handle = nullptr;
    const int result = sqlite3_open_v2(name.c_str(), &handle, flags | SQLITE_OPEN_NOMUTEX, nullptr);
    handle_.reset(handle);  // Even after most errors there is a handle to close.
    if (handle == nullptr) throw DatabaseLacksMemory{file_};
    sqlite3_extended_result_codes(handle, 1);
    sqlite3_busy_timeout(handle, longest_wait_ms);
    if (result != SQLITE_OK) fail();
}

void Database::execute(const std::string& sql) const {
    if (sqlite3_exec(get(), sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK) fail();
}

std::int64_t Database::number(const std::string& sql) {
    Statement statement{*this, sql};
    return statement.next() ? static_cast<std::int64_t>(statement.number(0)) : 0;
}

bool Database::is_read_only() const { return sqlite3_db_readonly(get(), "main") == 1; }

void Database::require_memory() const {
    if (std::exchange(has_sqlite_lacked_memory, false)) throw DatabaseLacksMemory{file_};
}

void Database::fail() const {
    require_memory();
    const int code = sqlite3_extended_errcode(get());
    const int kind = code & 0xff;
    std::string what = sqlite3_errmsg(get());
    // Our own SQL is correct, so SQLITE_ERROR means that the tables are not those that we created.
    if (kind == SQLITE_CORRUPT || kind == SQLITE_NOTADB || kind == SQLITE_ERROR || code == SQLITE_IOERR_SHORT_READ) {
        fail_as_damaged(what);
    }
    const int system_error = sqlite3_system_errno(get());
    if (kind == SQLITE_NOMEM || system_error == ENOMEM) throw DatabaseLacksMemory{file_};
    if (system_error != 0) what += " (" + std::generic_category().message(system_error) + ")";
    throw DatabaseError(file_.string() + ": " + what, false);
}

// SQLite calls a file malformed after a read that ends with EIO, and its check of the pages does so after any error.
void Database::fail_as_damaged(const std::string& what) const {
    require_memory();
    const int error = last_disk_error(get());
    if (error == ENOMEM) throw DatabaseLacksMemory{file_};
    if (error == 0) throw DatabaseError(file_.string() + ": " + what, true);
    throw DatabaseError(file_.string() + ": cannot be read: " + std::generic_category().message(error), false);
}

Statement::Statement(Database& database, std::string_view sql) : database_(&database) {
    sqlite3_stmt* statement = nullptr;
    const int size = static_cast<int>(sql.size());
    if (sqlite3_prepare_v2(database.get(), sql.data(), size, &statement, nullptr) != SQLITE_OK) database.fail();
    statement_.reset(statement);
}

// SQLite's integers are signed. The bits are the same, but a query by hand shows values above 2^63 as negative.
Statement& Statement::bind(std::uint64_t value) {
    if (sqlite3_bind_int64(statement_.get(), ++bound_, static_cast<std::int64_t>(value)) != SQLITE_OK)
        database_->fail();
    return *this;
}

Statement& Statement::bind(std::string_view text) {
    const int size = static_cast<int>(text.size());
    if (sqlite3_bind_text(statement_.get(), ++bound_, text.data(), size, SQLITE_STATIC) != SQLITE_OK) database_->fail();
    return *this;
}

Statement& Statement::bind(std::span<const std::uint8_t> bytes) {
    const int size = static_cast<int>(bytes.size());
    if (sqlite3_bind_blob(statement_.get(), ++bound_, bytes.data(), size, SQLITE_STATIC) != SQLITE_OK) {
        database_->fail();
    }
    return *this;
}

void Statement::run() {
    while (next()) {
    }
}

bool Statement::next() {
    const int result = sqlite3_step(statement_.get());
    if (result == SQLITE_ROW) return true;
    if (result != SQLITE_DONE) database_->fail();
    reset();
    return false;
}

std::uint64_t Statement::number(int column) const {
    return static_cast<std::uint64_t>(sqlite3_column_int64(statement_.get(), column));
}

std::string Statement::text(int column) const {
    const auto* text = reinterpret_cast<const char*>(sqlite3_column_text(statement_.get(), column));
    if (text != nullptr) return {text, static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column))};
    database_->require_memory();
    return {};
}

std::span<const std::uint8_t> Statement::bytes(int column) const {
    const auto* first = static_cast<const std::uint8_t*>(sqlite3_column_blob(statement_.get(), column));
    if (first == nullptr) database_->require_memory();
    return {first, static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column))};
}

void Statement::reset() {
    sqlite3_reset(statement_.get());
    sqlite3_clear_bindings(statement_.get());
    bound_ = 0;
}

}  // namespace bellwether::node
