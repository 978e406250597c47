// The accounts of changes of leader that this node knows, its own and those of others, in a database. Waits for the
// disk, but never for it to sync a write: a power failure may take the last accounts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/history/trimming.hpp"
#include "node/state/database.hpp"
#include "protocol/base/types.hpp"
#include "protocol/history/account.hpp"

namespace bellwether::node {

class AccountFile {
public:
    // Finding the accounts to drop takes a pass over all of them, so many are dropped at once.
    static constexpr std::size_t kept_accounts = 5000;
    static constexpr std::size_t max_accounts = 5250;

    // ":memory:" is forgotten with this object. Replaces a damaged file. Throws DatabaseError.
    explicit AccountFile(std::filesystem::path file);

    // All functions below throw DatabaseError.

    // SQLite finds damage only in the pages that it reads, so any job may. Then the file is renamed to FILE.damaged,
    // and the job is done again with a new one.
    void despite_damage(const std::function<void()>& job);

    // A node has one account of the end of each leadership: a new one replaces it. `position` is that of the last one,
    // and each takes one; it must increase with each call for one node.
    void add(const std::vector<protocol::Account>& accounts, std::uint64_t position);
    // Accounts that another node has relayed. They replace none, and have no position.
    void add_relayed(const std::vector<protocol::Account>& accounts);
    // Whether the file has more than `max_accounts`. Then call trim(), which leaves at most `kept_accounts`.
    [[nodiscard]] bool is_full() const { return at_most_ > max_accounts; }
    void trim(const NamesInUse& in_use);

    // The position of the last account of this node; 0 if there is none.
    [[nodiscard]] std::uint64_t last_position(protocol::NodeId node);
    // The next add() for this node may begin with any position.
    void forget_positions(protocol::NodeId node);

    struct Page {
        std::vector<protocol::Account> accounts;
        std::uint64_t upto{};
        bool has_more{};
    };
    // What this node has told after this position, oldest first, as far as it fits into one message. The accounts up
    // to the position `relays_upto` come with those that other nodes have given of the same change.
    [[nodiscard]] Page page(protocol::NodeId node, std::uint64_t after, std::uint64_t relays_upto = 0);

    // The last one of each election, without the relayed ones.
    [[nodiscard]] std::vector<protocol::Account> newest_of_each(protocol::NodeId node);
    // The newest first. A full file has more than `max_accounts` until it is trimmed.
    [[nodiscard]] std::vector<protocol::Account> all() { return newest(INT64_MAX); }
    [[nodiscard]] std::vector<protocol::Account> newest(std::size_t count);  // The ones that came last.
    // The same, with all accounts that tell of their changes or of later ones. A node that was away gives its account
    // long after the others, and that account alone takes its whole absence for the time without a leader.
    [[nodiscard]] std::vector<protocol::Account> newest_changes(std::size_t count);

    // Those of the election with this name, and of all whose names go on with a hyphen, as those of its shards do.
    [[nodiscard]] std::vector<protocol::Account> of_work(const protocol::ElectionName& name);

    // Of each node, the accounts of the last two leaderships that ended before this term, and of its last replacement.
    [[nodiscard]] std::vector<protocol::Account> last_before(const protocol::ElectionName& election,
                                                             protocol::Term term);

    // The accounts have only the ids of nodes. Adds these names, and returns them with all earlier ones.
    using Names = std::map<protocol::NodeId, std::string>;
    [[nodiscard]] Names keep_names(const Names& present);

    // Call this when nothing has happened for a while: moves what was written into the main file.
    void tidy();

    // Goes on in memory, with what the file still gives.
    void move_to_memory();

private:
    void open();
    void insert(const char* verb, const std::vector<protocol::Account>& accounts, std::uint64_t position);
    void in_transaction(const std::function<void()>& job);
    [[nodiscard]] std::vector<protocol::Account::Relayed> to_relay(protocol::NodeId node, const protocol::Account& own);
    [[nodiscard]] std::vector<AccountRow> rows_newest_first();
    [[nodiscard]] static std::vector<protocol::Account> read(Statement& rows);

    std::filesystem::path file_;
    std::optional<Database> database_;
    std::size_t at_most_ = max_accounts;  // The file has no more accounts than this.
};

}  // namespace bellwether::node
