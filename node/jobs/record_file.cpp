#include "node/jobs/record_file.hpp"

#include <cstdint>
#include <stdexcept>
#include <string>

#include "node/state/state_directory.hpp"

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

Statement& bind_claim(Statement& statement, const protocol::jobs::ClaimId& claim) {
    return statement.bind(claim.host.node.value).bind(claim.host.incarnation.value).bind(claim.number);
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
    if (!std::filesystem::exists(file_)) return records;
    try {
        // A new log would need an inode, and the daemon must start on a full disk.
        std::optional<Database> closed;
        if (!std::filesystem::exists(file_.string() + "-wal")) closed.emplace(file_, Database::Use::unchanging);
        if (closed && closed->number("SELECT count(*) FROM sqlite_master") == 0) return records;
        for (Statement rows{closed ? *closed : open(), "SELECT record FROM records"}; rows.next();) {
            const auto row = protocol::jobs::decode_records(rows.bytes(0));
            if (!row) throw DatabaseError{file_.string() + ": a record is damaged", true};
            records.insert(records.end(), row->begin(), row->end());
        }
    } catch (const DatabaseError& error) {
        if (!error.is_damage()) throw;
        throw std::runtime_error{std::string{error.what()} +
                                 ": remove this file and start again while the other voters run; they also know which "
                                 "scheduled jobs have run"};
    }
    return records;
}

void RecordFile::write(const protocol::jobs::Write& changes) {
    Database& database = open();
    database.execute("BEGIN IMMEDIATE");
    Statement remove{database, "DELETE FROM records WHERE node = ? AND incarnation = ? AND number = ?"};
    for (const auto& record : changes.forgotten) bind_claim(remove, record.claim).run();
    Statement insert{database, "INSERT OR REPLACE INTO records VALUES (?, ?, ?, ?)"};
    for (const auto& record : changes.changed) {
        const std::vector<std::uint8_t> bytes = protocol::jobs::encode_records({record});
        bind_claim(insert, record.claim).bind(bytes).run();
    }
    database.execute("COMMIT");
}

}  // namespace bellwether::node
