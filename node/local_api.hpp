// The local interfaces of the daemon: leader.sock (announcements), control.sock (people, scripts and sessions) and
// HTTP, and the session registry behind the last two. Each has a thread of its own, so none can keep another one or the
// loop waiting. The registry shares the thread of control.sock.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

#include <zmq.hpp>

#include "node/config/config.hpp"
#include "node/guard/connection_limiter.hpp"
#include "node/guard/refusals.hpp"
#include "node/history/recent_changes.hpp"
#include "node/http/http_api.hpp"
#include "node/local/control_server.hpp"
#include "node/local/leader_publisher.hpp"
#include "node/local/run_directory.hpp"
#include "node/local_news.hpp"
#include "node/os/mailbox.hpp"
#include "node/os/socket_thread.hpp"
#include "node/sessions/kill_socket.hpp"
#include "node/sessions/session_registry.hpp"
#include "node/state/directory_lock.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/messages/local_messages.hpp"
#include "protocol/status/status.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

class LocalApi {
public:
    // Creates `run_dir` (mode 0750, group of the config) and binds the sockets in it. Throws
    // std::runtime_error with a sentence that names the path. `self` is a node of `config`.
    LocalApi(const Config& config, const NodeConfig& self, const protocol::Setup& setup,
             protocol::Incarnation incarnation, const std::filesystem::path& run_dir);
    ~LocalApi();
    LocalApi(const LocalApi&) = delete;
    LocalApi& operator=(const LocalApi&) = delete;

    // Readable while take() has something to return.
    [[nodiscard]] int event_fd() const { return news_.fd(); }
    [[nodiscard]] std::vector<LocalNews> take() { return news_.take(); }

    // None of these waits for a client or for an interface.
    void change(const protocol::Setup& setup);
    void perform(const protocol::Announce& announce);
    void perform(const protocol::HideDeadline& hide) { leader_.hide(hide); }
    void perform(const protocol::Answer& answer);
    void perform(const protocol::TellSession& tell) { pass_to_sessions(tell); }
    void perform(const protocol::KillHeld& kill) { pass_to_sessions(kill); }
    void perform(const protocol::SessionOver& over) { pass_to_sessions(over); }

    // Passes on what was performed since the last call, with one wake-up of the thread.
    void end_turn();
    void reply(std::uint64_t caller, const protocol::ControlReply& answer);
    void reply(std::uint64_t caller, const protocol::Frame& frame);
    // Until then, what was announced last still holds: the loop of the node runs, and would have announced a change.
    void vouch_until(protocol::Time until) { http_.vouch_until(until); }
    // Adds its own counters.
    void reply(StatusAsked asked, protocol::Status status, std::vector<protocol::Counter> counters);
    void reply_to_probes(protocol::Status status);

    // Creates the directory and the sockets again if they were removed, for example by a job that cleans /tmp. Without
    // them no client could connect. The next call tries again for a socket that fails. Throws std::runtime_error with a
    // sentence if the directory cannot be used.
    void stay_reachable();

    [[nodiscard]] std::vector<protocol::Counter> counters() const;

    // What the interfaces tell of changes of leader.
    [[nodiscard]] RecentChanges& changes() { return changes_; }

private:
    [[nodiscard]] SocketThread::Rest turn();
    [[nodiscard]] HttpSessions::Registry registry_for_http();
    void ask_for_http(const ReplyCache::Question& question);
    void tell_process(Caller caller, const protocol::session::FromNode& message);
    void pass_to_sessions(const auto& action) {
        of_this_turn_.emplace_back([this, action] { sessions_.perform(action); });
    }
    void serve_kill_socket();
    void serve_http();
    void serve_http_port();

    Refusals refusals_;
    const std::filesystem::path run_dir_;
    const Local local_;
    RunDirectory directory_;
    const CommandAccess access_;
    // The lock of a directory that was created again. The daemon holds the lock of the first one.
    std::optional<DirectoryLock> lock_;
    zmq::context_t context_{2};  // Two I/O threads, as there are two sockets.
    Mailbox<LocalNews> news_;
    RecentChanges changes_;
    LeaderPublisher leader_;
    // The thread of the next three. HTTP posts to it for as long as it has connections.
    SocketThread thread_{"control.sock"};
    SessionRegistry sessions_;
    ControlServer control_;
    KillSocket kill_socket_;
    HttpApi http_;
    std::optional<Endpoint> http_port_;  // Not served yet.
    std::vector<SocketThread::Job> of_this_turn_;  // For the thread. Only the loop uses it.
    ConnectionLimiter limiter_;  // Must end before the sockets that it watches.
};

// Logs where the programs of this host find the daemon.
void log_local_addresses(const Config& config, const NodeConfig& self, const std::filesystem::path& run_dir);

}  // namespace bellwether::node
