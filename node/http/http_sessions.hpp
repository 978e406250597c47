// Processes of this host that lead over HTTP. Each has a connection, on which a stream tells it what the node says.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "node/http/server.hpp"
#include "node/sessions/command_access.hpp"
#include "node/sessions/process_status.hpp"
#include "node/sessions/session_registry.hpp"
#include "protocol/session_messages.hpp"
#include "protocol/time.hpp"
#include "protocol/types.hpp"

namespace bellwether::node {

class HttpSessions {
public:
    // Where the messages of sessions go. Called from several threads.
    struct Registry {
        std::function<void(std::uint64_t caller, const PeerProcess&, const SessionRegistry::Said&)> hear;
        std::function<void(std::uint64_t caller)> lose;  // The connection has ended.
    };

    HttpSessions(CommandAccess access, Registry registry)
        : access_{std::move(access)}, registry_{std::move(registry)} {}

    // Answers to /lead/ELECTION, /lead/ELECTION/started and /lead/ELECTION/stopped.
    HttpServer::Answer lead(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer start(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer stop(const HttpRequest& request, const protocol::ElectionName& election);

    void tell(std::uint64_t caller, const protocol::session::FromNode& message);
    // Writes a line to each stream that had none for a while. Call it often.
    void keep_awake(protocol::Time now);

private:
    struct Lead {
        std::shared_ptr<HttpStream> stream;
        protocol::ElectionName election;
        PeerProcess process;
        std::string secret;  // Only its stream tells it.
        protocol::Time connected_at{};
        protocol::Time wrote_at{};
        protocol::Time alive_at{};  // The node was told that the process reads its stream.
        protocol::Token token{};  // Granted last.
        bool is_revoked = false;

        [[nodiscard]] bool is_of_process(std::uint32_t pid) const;
    };

    using Leads = std::map<std::uint64_t, Lead>;

    // The session that was granted the token in the request.
    [[nodiscard]] Leads::iterator holder_of(const HttpRequest& request, const protocol::ElectionName& election);
    bool look_whether_it_reads(std::pair<const std::uint64_t, Lead>& entry, protocol::Time now);

    const CommandAccess access_;
    const Registry registry_;
    std::mutex mutex_;
    Leads leads_;
    std::uint64_t last_caller_ = 0;
};

}  // namespace bellwether::node
