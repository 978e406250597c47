// The history that this node knows: keeps it on disk, completes it with the accounts of the other nodes, and tells it
// to people. Used by one thread, which may wait for the disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "node/history/account_file.hpp"
#include "node/history/recent_changes.hpp"
#include "node/local_news.hpp"
#include "protocol/base/time.hpp"
#include "protocol/history/account.hpp"
#include "protocol/history/change.hpp"
#include "protocol/history/recorder.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/event.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

class Archive {
public:
    struct Interfaces {
        std::function<void(protocol::Send)> send;  // To another node.
        std::function<void(std::uint64_t caller, const protocol::Frame&)> answer;  // To a client.
    };

    // `shown` must outlive this object. If the disk fails, now or later, the history lives on in memory,
    // and the log says so once.
    Archive(const std::filesystem::path& file, protocol::Setup setup, protocol::Incarnation incarnation,
            RecentChanges& shown, Interfaces interfaces);
    ~Archive();
    Archive(const Archive&) = delete;
    Archive& operator=(const Archive&) = delete;

    // After a reload: other nodes. Those that are gone keep their names here, also over a restart.
    void change(protocol::Setup setup);

    // The last account of this node of each election.
    [[nodiscard]] std::vector<protocol::Account> last_accounts();

    // Accounts of this node. The log has them as sentences; those of shards a second later, one for each event.
    // `locks` names those of their elections that are used as locks.
    void add(std::vector<protocol::Account> accounts, const std::set<protocol::ElectionName>& locks = {});

    // A full history goes on growing until trim() is called.
    [[nodiscard]] bool is_full() const { return file_->is_full(); }
    void trim(const NamesInUse& in_use);

    // The elections of this node that have no leader now. Only clients are told of them.
    void note_lost(std::vector<protocol::Recorder::Lost> lost) { lost_ = std::move(lost); }

    // Other nodes may know more: they are asked a moment later, those that can be reached.
    void ask_soon(protocol::Time now, std::vector<protocol::NodeId> reachable);
    // A client is answered when they have answered, or after a second without those that have not.
    void ask_for_client(protocol::Time now, const HistoryAsked& client, const std::vector<protocol::NodeId>& reachable);

    void serve(const protocol::HistoryRequest& request, protocol::Route route);
    void hear(const protocol::HistoryReply& reply);

    // Returns when to call it again.
    [[nodiscard]] protocol::Time keep_deadlines(protocol::Time now);

private:
    using Accounts = std::vector<protocol::Account>;
    struct Question {
        std::uint64_t number{};
        std::uint64_t after{};
    };

    // The first question of one life of another node.
    struct FirstQuestion {
        protocol::Incarnation incarnation{};
        std::uint64_t position{};  // Of the last own account at that time.
    };

    void lose_file(const DatabaseError& error);
    // Calls it again with an empty history: in a new file if the old one is damaged, in memory if the disk fails.
    void use(const std::function<void(AccountFile&)>& job);
    void expect_change();
    void write(const Accounts& accounts, std::uint64_t position);
    [[nodiscard]] Accounts take_relayed(Accounts& accounts);
    void take_back_losses(const Accounts& accounts);
    void ask(protocol::Time now, const std::vector<protocol::NodeId>& nodes);
    void ask(protocol::NodeId node);
    void answer_clients(protocol::Time now);
    [[nodiscard]] std::vector<protocol::Change> tell_with_lost(protocol::Time now, Accounts accounts) const;
    [[nodiscard]] std::vector<protocol::Change> all_changes(protocol::Time now);
    [[nodiscard]] std::vector<protocol::Change> one_change(protocol::Time now, const protocol::ElectionName& election,
                                                           protocol::Term term);
    [[nodiscard]] protocol::Frame timeline(protocol::Time now, const protocol::ElectionName& work);
    [[nodiscard]] protocol::Time next_show() const;
    void show();
    void show_losses(const std::vector<protocol::Change>& changes);
    void log_waiting();
    void show_shard_events();

    protocol::Setup setup_;
    const protocol::Incarnation incarnation_;
    RecentChanges& shown_;
    const Interfaces interfaces_;
    std::optional<AccountFile> file_;
    bool has_started_ = false;
    bool is_in_memory_ = false;
    std::uint64_t position_ = 0;  // Of the last own account.

    std::uint64_t last_question_ = 0;
    std::map<protocol::NodeId, Question> questions_;  // Without an answer.
    std::set<protocol::NodeId> answered_;  // Since the last questions.
    std::map<protocol::NodeId, FirstQuestion> first_questions_;
    std::vector<HistoryAsked> clients_;
    std::vector<protocol::Recorder::Lost> lost_;
    std::vector<protocol::NodeId> reachable_;

    enum class Unshown : std::uint8_t { nothing, releases_of_locks, changes };
    Unshown unshown_ = Unshown::changes;
    std::set<protocol::ElectionName> locks_;  // Of the accounts since the last tidy().
    bool awaits_cause_of_lock_ = false;  // Then the account of a plain release is news, too.
    protocol::Time shown_at_ = protocol::long_ago;
    int portions_shown_ = 0;  // What that has cost; 0: next to nothing.
    bool have_shards_moved_ = false;  // Since their events were shown.
    std::vector<protocol::Change> unlogged_;  // Of shards.
    std::vector<protocol::Change> unlogged_causes_;  // The same, if more is known now.
    std::size_t unsettled_ = 0;  // Accounts written since the last tidy().
    protocol::Time ask_at_ = protocol::never;
    protocol::Time give_up_at_ = protocol::never;
    protocol::Time asked_until_ = protocol::long_ago;  // The last questions were answered or given up then.
    protocol::Time gather_at_ = protocol::never;  // The events of shards.
    protocol::Time tidy_at_ = protocol::never;
};

}  // namespace bellwether::node
