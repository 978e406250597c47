// Records why the leaders of this node's elections change. The loop shows it all events and actions, and never waits
// for it: disk, log and the exchange with other nodes are left to a thread of its own.
#pragma once

#include <atomic>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <set>
#include <vector>

#include "node/history/archive.hpp"
#include "node/history/life_note.hpp"
#include "node/history/pause_witness.hpp"
#include "node/history/recent_changes.hpp"
#include "node/local_news.hpp"
#include "node/os/mailbox.hpp"
#include "node/os/socket_thread.hpp"
#include "protocol/history/absences.hpp"
#include "protocol/history/recorder.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/event.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

class History {
public:
    static constexpr const char* file_name = "history.sqlite3";  // In the state directory.

    using Answer = std::function<void(std::uint64_t caller, const protocol::Frame&)>;

    // Reads the disk. `answer` sends a reply to a client at control.sock, and is called from the thread of the history.
    // `shown` must outlive this object.
    History(const std::filesystem::path& state_directory, const protocol::Setup& setup,
            protocol::Incarnation incarnation, RecentChanges& shown, Answer answer);
    ~History();
    History(const History&) = delete;
    History& operator=(const History&) = delete;

    // Returns whether the event is a message for the history, which the state machine need not see. Call this before
    // the step.
    [[nodiscard]] bool see(protocol::Time now, const protocol::Event& event);
    void see(protocol::Time now, const protocol::Action& action);
    // The loop did not run for this long, until now.
    void see_pause(protocol::Time now, protocol::Duration pause);
    // After the steps of a turn of the loop. Their accounts are written together.
    void end_turn(protocol::Time now);
    // Whether end_turn() will log this leader, with the cause of the change.
    [[nodiscard]] bool will_log(const protocol::RoleChange& change) const {
        return recorder_.has_new_leader(change.election, change.token);
    }

    // Only the loop knows which names are in use, and listing them takes time. So it does that only on demand.
    [[nodiscard]] bool wants_trimming() const { return !is_trimming_ && is_full_; }
    void trim(std::set<protocol::ElectionName> in_use);

    void add_to(protocol::Status& status, protocol::Time now) const { recorder_.add_to(status, now); }

    // As they were when the daemon started.
    [[nodiscard]] const protocol::LastTokens& last_tokens() const { return last_tokens_; }
    [[nodiscard]] const protocol::LastCounts& last_counts() const { return last_counts_; }

    // Answers a client that wants to know the history. Returns false instead if too much waits for the disk.
    bool ask(protocol::Time now, const HistoryAsked& client);

    // Messages to other nodes. The descriptor is readable while there are some.
    [[nodiscard]] int event_fd() const { return to_send_.fd(); }
    [[nodiscard]] std::vector<protocol::Send> take() { return to_send_.take(); }

    // The daemon ends by itself, for this reason. Call this last.
    void end(const EndOfLife& end);

private:
    bool post(SocketThread::Job job);
    void tell_lost();
    void show_absence(protocol::NodeId node, protocol::Time until, protocol::Duration span);

    RecentChanges& shown_;
    const protocol::NodeId self_;
    protocol::Duration silent_after_;
    protocol::Absences absences_;
    LifeNote life_;
    PauseWitness pauses_;
    protocol::Time next_look_ = protocol::long_ago;
    protocol::Time keep_fresh_at_ = protocol::long_ago;  // The note of this life.
    Mailbox<protocol::Send> to_send_;
    Archive archive_;  // Used by the thread, once it runs.
    protocol::LastTokens last_tokens_;
    protocol::LastCounts last_counts_;
    protocol::Recorder recorder_;
    std::set<protocol::ElectionName> locks_;  // Announced in this turn.
    bool has_heard_majority_ = false;  // Before that, this node may not know of a name that is in use.
    std::atomic<bool> is_full_ = false;
    std::atomic<bool> is_trimming_ = false;
    protocol::MeshId mesh_{};
    std::atomic<std::size_t> waiting_ = 0;  // Jobs.
    SocketThread thread_{"history"};  // Last, because it uses the other members.
};

}  // namespace bellwether::node
