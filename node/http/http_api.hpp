// What the daemon answers over HTTP: who leads and how the mesh is, to any client; and to lead, to processes of this
// host. docs/http.md has the requests. Its listeners have threads of their own, so requests delay neither the loop nor
// the other interfaces.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/history/recent_changes.hpp"
#include "node/http/http_sessions.hpp"
#include "node/http/overview.hpp"
#include "node/http/reply_cache.hpp"
#include "node/http/server.hpp"
#include "node/os/descriptor.hpp"
#include "node/sessions/command_access.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/messages/local_messages.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

struct HttpWaits {
    std::chrono::seconds client = usual_http_silence;  // Until a silent connection is closed.
    protocol::Duration answer = LoopQuestion::usual_patience;  // Until a question to the loop counts as unanswered.
    // Until an announcement is too old to be repeated. The node announces some election at least once a second.
    protocol::Duration announcement = 3 * protocol::idle_announcement / 2;
};

class HttpApi {
public:
    // `blank` has the names of the cluster and of this node, and no leader. `names` are the host names by which this
    // host may be asked, beside addresses and "localhost"; "*" is any. The two `ask` functions make the node call
    // show() soon. `changes` must outlive this object.
    HttpApi(protocol::Announcement blank, CommandAccess access, std::set<std::string> names,
            HttpSessions::Registry registry, const RecentChanges& changes, Overview::Ask ask_for_status,
            ReplyCache::Ask ask_for_listing, const HttpWaits& waits = {});

    // Throws std::runtime_error.
    void serve(Descriptor listener, bool is_local) { server_.serve(std::move(listener), is_local); }

    // From any thread.
    void announce(const protocol::Announcement& announcement);
    // Later, no announcement that this node leads is repeated as true.
    void vouch_until(protocol::Time until) { vouched_until_ = until; }
    void tell(std::uint64_t caller, const protocol::session::FromNode& message) { sessions_.tell(caller, message); }
    void flush() { sessions_.flush(); }
    void show_to_probes(protocol::Status status);
    void show(protocol::Status status, std::vector<protocol::Counter> counters);
    void show(Listing listing, protocol::Frame reply);

private:
    struct Watcher {
        std::shared_ptr<HttpStream> stream;
        protocol::Time wrote_at{};
    };

    HttpServer::Answer answer(const HttpRequest& request);
    HttpServer::Answer tell_of_node(std::string_view word, bool has_waited,
                                    const std::optional<protocol::ElectionName>& work);
    HttpServer::Answer tell_leader(const protocol::ElectionName& election, bool must_lead);
    HttpServer::Answer tell_history(const HttpRequest& request, const protocol::ElectionName& election, bool is_named);
    HttpServer::Answer follow(const protocol::ElectionName& election);
    [[nodiscard]] HttpReply list() const;
    [[nodiscard]] bool is_old(const protocol::Announcement& announcement, protocol::Time now) const;
    [[nodiscard]] bool is_meant_for_us(const HttpRequest& request) const;
    [[nodiscard]] protocol::Announcement unknown(const protocol::ElectionName& election) const;
    void keep_awake(protocol::Time now);

    const protocol::Announcement blank_;
    const std::set<std::string> names_;
    const protocol::Duration longest_silence_;  // Of the loop.
    HttpSessions sessions_;
    Overview overview_;
    ReplyCache listings_;
    std::atomic<protocol::Time> vouched_until_ = protocol::never;
    mutable std::mutex mutex_;
    std::map<protocol::ElectionName, protocol::Announcement> elections_;
    protocol::Time newest_ = protocol::long_ago;  // Of all announcements.
    std::map<protocol::ElectionName, std::map<std::uint64_t, Watcher>> watchers_;
    std::uint64_t last_watcher_ = 0;
    protocol::Time next_look_{};  // At streams that may need a line.
    HttpServer server_;  // Last, because its threads use the others.
};

}  // namespace bellwether::node
