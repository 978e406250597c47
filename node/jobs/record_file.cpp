#include "node/jobs/record_file.hpp"

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <string>

#include "node/os/read_error.hpp"
#include "node/os/sync_directory.hpp"

namespace bellwether::node {

namespace {

constexpr const char* record_table = R"(
    PRAGMA locking_mode = EXCLUSIVE;
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    PRAGMA wal_autocheckpoint = 256;
    PRAGMA cache_size = -64;
    CREATE TABLE IF NOT EXISTS records (
        node INTEGER, incarnation INTEGER, number INTEGER, record BLOB NOT NULL,
        PRIMARY KEY (node, incarnation, number)) WITHOUT ROWID;
)";

// A file may lack this table: it is added when the file is opened.
constexpr const char* mark_table = R"(
    CREATE TABLE IF NOT EXISTS marks (
        node INTEGER, incarnation INTEGER, number INTEGER, record BLOB NOT NULL,
        PRIMARY KEY (node, incarnation, number)) WITHOUT ROWID;
)";

bool has_table(Database& database, const std::string& name) {
    return database.number(("SELECT count(*) FROM sqlite_master WHERE name = '" + name + "'")) != 0;
}

Statement& bind_claim(Statement& statement, const protocol::jobs::ClaimId& claim) {
    return statement.bind(claim.host.node.value).bind(claim.host.incarnation.value).bind(claim.number);
}

void write_rows(Database& database, const protocol::jobs::Write& changes, bool of_marks) {
    const std::string table = of_marks ? "marks" : "records";
    Statement remove{database, ("DELETE FROM " + table + " WHERE node = ? AND incarnation = ? AND number = ?")};
    for (const auto& record : changes.forgotten) {
        if (record.is_mark() == of_marks) bind_claim(remove, record.claim).run();
    }
    Statement insert{database, ("INSERT OR REPLACE INTO " + table + " VALUES (?, ?, ?, ?)")};
    for (const auto& record : changes.changed) {
        if (record.is_mark() != of_marks) continue;
        const std::vector<std::uint8_t> bytes = protocol::jobs::encode_records({record});
        bind_claim(insert, record.claim).bind(bytes).run();
    }
}

}  // namespace

Database& RecordFile::open() {
    if (!database_) {
        database_.emplace(file_).execute(record_table);
        sync_directory(file_.parent_path());
    }
    return *database_;
}

// A node that went on without its records would agree to a second run, so only an operator may decide that.
std::vector<protocol::jobs::Record> RecordFile::read() {
    std::vector<protocol::jobs::Record> records;
    if (!file_exists(file_)) return records;
    try {
        // A new log would need an inode, and the daemon must start on a full disk.
        std::optional<Database> closed;
        if (!file_exists(file_.string() + "-wal")) closed.emplace(file_, Database::Use::unchanging);
        Database& database = closed ? *closed : open();
        if (!has_table(database, "records")) return records;
        const char* query = has_table(database, "marks")
                                ? "SELECT record FROM records UNION ALL SELECT record FROM marks"
                                : "SELECT record FROM records";
        for (Statement rows{database, query}; rows.next();) {
            const auto row = protocol::jobs::decode_records(rows.bytes(0));
            if (!row) throw DatabaseError{file_.string() + ": a record is damaged", true};
            records.append_range(*row);
        }
    } catch (const DatabaseError& error) {
        if (!error.is_damage()) throw;
        throw std::runtime_error{
            std::string{error.what()} +
            ". This file has the records of scheduled jobs and the pauses. If no other voter has them, as in a mesh of "
            "one, a job may run again and paused work starts, so stop those units and cron lines first. Then remove "
            "this file and start again while all other voters run"};
    }
    return records;
}

void RecordFile::write(const protocol::jobs::Write& changes) {
    Database& database = open();
    database.execute("BEGIN IMMEDIATE");
    write_rows(database, changes, false);
    const auto is_mark = &protocol::jobs::Record::is_mark;
    if (std::ranges::any_of(changes.changed, is_mark) || std::ranges::any_of(changes.forgotten, is_mark)) {
        database.execute(mark_table);
        write_rows(database, changes, true);
    }
    database.execute("COMMIT");
}

}  // namespace bellwether::node
