// Stores the durable state as rows: one for the node and one for each election. Each row has a checksum, and the node's
// also covers the elections, which reveals rows that are missing, outdated or exchanged.
#pragma once

#include "node/state/database.hpp"
#include "protocol/step/durable.hpp"

namespace bellwether::node {

class StateRows {
public:
    static void create_tables(Database& database);

    // The tables must exist. Throws DatabaseError (damage) if their definitions are wrong.
    explicit StateRows(Database& database);

    // Throws DatabaseError (damage) if a checksum does not match.
    [[nodiscard]] protocol::Durable read();

    // Writes the rows that differ, within the caller's transaction.
    void write(const protocol::Durable& before, const protocol::Durable& after);

private:
    static void check_tables(Database& database);
    void write_elections(const std::vector<protocol::ElectionRecord>& before,
                         const std::vector<protocol::ElectionRecord>& after);
    void put(const protocol::ElectionRecord& election);
    void put_node(const protocol::Durable& record);
    void erase(const protocol::ElectionRecord& election);

    Statement put_node_;
    Statement put_election_;
    Statement erase_election_;
    Statement read_node_;
    Statement read_elections_;
};

}  // namespace bellwether::node
