// The records of scheduled jobs on disk. They have a file of their own, which is created with the first record. One
// thread at a time.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "node/state/database.hpp"
#include "protocol/jobs/ledger.hpp"

namespace bellwether::node {

class RecordFile {
public:
    static constexpr const char* name = "jobs.sqlite3";

    explicit RecordFile(const std::filesystem::path& state_directory) : file_{state_directory / name} {}

    // Both throw std::runtime_error with a sentence. A write is on disk when it returns.
    [[nodiscard]] std::vector<protocol::jobs::Record> read();
    void write(const protocol::jobs::Write& changes);
    // Abandons a write that has failed. The next one opens the file again.
    void close() { database_.reset(); }

private:
    Database& open();

    std::filesystem::path file_;
    std::optional<Database> database_;
};

}  // namespace bellwether::node
