// Processes of this host that lead over HTTP. Each has a connection, on which a stream tells it what the node says.
// This class reads the requests and checks who sends them. The Seats of the stream decide what follows.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "node/http/seats.hpp"
#include "node/http/server.hpp"
#include "node/sessions/command_access.hpp"
#include "node/sessions/process_status.hpp"
#include "node/sessions/session_registry.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/session_messages.hpp"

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

    // Answers to /lead/ELECTION, and to /started, /ended, /stopped, /leaving and /ready below it.
    HttpServer::Answer lead(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer start(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer end(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer stop(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer leave(const HttpRequest& request, const protocol::ElectionName& set);
    HttpServer::Answer stand_again(const HttpRequest& request, const protocol::ElectionName& shard);

    void tell(std::uint64_t caller, const protocol::session::FromNode& message);
    // Writes the extensions of shards that tell() has gathered. Call it after the messages of one turn of the loop.
    void flush();

    // Lets time pass for each stream. Call it often.
    void keep_awake(protocol::Time now);

private:
    struct Lead {
        std::uint64_t key{};  // The caller of a seat is this key, plus its place.
        std::shared_ptr<HttpStream> stream;
        PeerProcess process;
        std::string secret;  // Only its stream tells it.
        protocol::Time connected_at{};
        Seats seats;

        [[nodiscard]] bool is_of_process(std::uint32_t pid) const;
    };

    struct Holder {
        Lead& lead;
        Seats::Place place;
        protocol::Token token;
    };

    struct Performer;  // Of the actions of one stream.

    // The session that was granted the token in the request.
    [[nodiscard]] std::optional<Holder> holder_of(const HttpRequest& request, const protocol::ElectionName& election);
    // The same, or a refusal unless the request comes from that session's process or has its secret.
    [[nodiscard]] std::expected<Holder, HttpReply> proven_holder_of(const HttpRequest& request,
                                                                    const protocol::ElectionName& election);
    // The stream for this name whose secret is in the request, or null.
    [[nodiscard]] Lead* stream_of(const HttpRequest& request, std::string_view name);
    void perform(const Lead& lead, const Seats::Actions& actions) const;

    const CommandAccess access_;
    const Registry registry_;
    std::mutex mutex_;
    std::map<std::uint64_t, Lead> leads_;
    std::uint64_t last_key_ = 0;
    std::set<std::uint64_t> unflushed_;
};

}  // namespace bellwether::node
