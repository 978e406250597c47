// The part of SQLite that the state needs. One thread at a time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

struct sqlite3;
struct sqlite3_stmt;

namespace bellwether::node {

class DatabaseError : public std::runtime_error {
public:
    DatabaseError(const std::string& sentence, bool damaged) : std::runtime_error(sentence), damaged_(damaged) {}

    // Whether the content of the file is damaged. Otherwise the disk, its permissions or memory are the reason.
    [[nodiscard]] bool is_damage() const { return damaged_; }

private:
    bool damaged_;
};

// Nothing is known to be wrong with the file or its disk.
class DatabaseLacksMemory : public DatabaseError {
public:
    explicit DatabaseLacksMemory(const std::filesystem::path& file)
        : DatabaseError{file.string() + ": out of memory", false} {}
};

class Database {
public:
    // `unchanging` is for a file without a log that no process writes. It needs no room on the disk.
    enum class Use : std::uint8_t { writing, unchanging };

    // For writing, creates the file if it is missing. Reads and locks nothing yet.
    explicit Database(const std::filesystem::path& file, Use use = Use::writing);

    void execute(const std::string& sql) const;
    [[nodiscard]] std::int64_t number(
        const std::string& sql);  // The first column of the first row; 0 if there is none.

    // Whether the file cannot be written, because of its permissions or, after the first read, because its header says
    // so.
    [[nodiscard]] bool is_read_only() const;

    [[nodiscard]] sqlite3* get() const { return handle_.get(); }
    [[noreturn]] void fail() const;  // Throws DatabaseError for the last error of SQLite.
    // Throws DatabaseError for damage that SQLite has reported, or for the failed read or allocation that only looks
    // like damage.
    [[noreturn]] void fail_as_damaged(const std::string& what) const;
    // Throws DatabaseLacksMemory if an allocation of SQLite has failed on this thread since the last such exception.
    void require_memory() const;

private:
    struct Close {
        void operator()(sqlite3* handle) const;
    };
    std::unique_ptr<sqlite3, Close> handle_;
    std::filesystem::path file_;
};

// A prepared statement, reset by run() and by the end of its rows.
class Statement {
public:
    Statement(Database& database, std::string_view sql);

    // Binds the next parameter. Text and bytes must stay valid until the statement has run.
    Statement& bind(std::uint64_t value);
    Statement& bind(std::string_view text);
    Statement& bind(std::span<const std::uint8_t> bytes);

    void run();
    [[nodiscard]] bool next();

    [[nodiscard]] std::uint64_t number(int column) const;
    [[nodiscard]] std::string text(int column) const;
    [[nodiscard]] std::span<const std::uint8_t> bytes(int column) const;  // Valid until the next row.

private:
    void reset();

    struct Finalize {
        void operator()(sqlite3_stmt* statement) const;
    };
    Database* database_;
    std::unique_ptr<sqlite3_stmt, Finalize> statement_;
    int bound_ = 0;
};

}  // namespace bellwether::node
