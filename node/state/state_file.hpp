// The file of the durable state, which a voter must not lose. Checksums over every row and over all rows reveal a
// damaged disk. One thread at a time; the caller must hold the directory's DirectoryLock.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>

#include "node/state/database.hpp"
#include "node/state/state_rows.hpp"
#include "protocol/step/durable.hpp"

namespace bellwether::node {

using protocol::state_version;

class StateFile {
public:
    static constexpr const char* file_name = "state.sqlite3";

    // Opens or creates DIRECTORY/state.sqlite3. A damaged file is renamed, with an error in the log, and a new one is
    // created: the state is lost, so the next record must have new_state set. Throws std::runtime_error with a sentence
    // if a newer version wrote the file or the disk fails; the file is kept then.
    explicit StateFile(const std::filesystem::path& directory);

    // Leaves all votes in the main file, and the log empty and at its full size, for the next start on a full disk.
    void close();

    // The record on disk; nothing before the first write.
    [[nodiscard]] const std::optional<protocol::Durable>& content() const { return content_; }

    // Durable::drained. It is a file of its own, so it outlasts damage to the tables.
    [[nodiscard]] bool is_drained() const { return is_drained_; }

    // Writes the rows that have changed in one transaction, which is on disk when this returns. A record without
    // changes is written, too: it shows whether the disk is quick. After a DatabaseError the content of the disk is
    // unknown, and the daemon must not rely on it until it is restarted.
    void write(const protocol::Durable& record);

private:
    void open();
    void load();
    void check_pages();
    bool move_log_into_file();
    void commit(const protocol::Durable& record);
    void reserve_room();
    bool reserve_file();
    [[nodiscard]] bool reserve_log() const;
    void keep_log();
    void close_database();
    void create_tables();
    void keep_drained(bool drained);
    void set_aside(const std::string& why);

    std::filesystem::path directory_;
    std::filesystem::path file_;
    std::unique_ptr<Database> database_;
    std::optional<Statement> begin_;  // Every statement that a vote needs is prepared.
    std::optional<Statement> commit_;
    std::unique_ptr<StateRows> rows_;  // Null until the tables exist.
    std::optional<protocol::Durable> content_;
    bool is_drained_;
    bool has_room_ = false;
};

}  // namespace bellwether::node
