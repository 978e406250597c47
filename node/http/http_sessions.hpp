// Processes of this host that lead over HTTP. Each has a connection, on which a stream tells it what the node says.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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

    // Answers to /lead/ELECTION, and to /started, /stopped, /leaving and /ready below it.
    HttpServer::Answer lead(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer start(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer stop(const HttpRequest& request, const protocol::ElectionName& election);
    HttpServer::Answer leave(const HttpRequest& request, const protocol::ElectionName& set);
    HttpServer::Answer stand_again(const HttpRequest& request, const protocol::ElectionName& shard);

    void tell(std::uint64_t caller, const protocol::session::FromNode& message);
    // Writes the extensions of shards that tell() has gathered. Call it after the messages of one turn of the loop.
    void flush();

    // Writes a line to each stream that had none for a while. Call it often.
    void keep_awake(protocol::Time now);

private:
    // One session. A process that leads shards has one for each, on a single stream.
    struct Seat {
        enum class State : std::uint8_t {
            stands,
            rests,  // It has resigned, and has no session until `returns_at`.
            hangs,  // Its earlier work still runs. It has a session that never leads, for the status.
            left,  // For good, by a clean stop.
        };

        protocol::ElectionName election;
        protocol::Token token{};  // Granted last.
        bool is_revoked = false;
        State state = State::stands;
        protocol::Time returns_at = protocol::never;
    };

    struct Lead {
        std::shared_ptr<HttpStream> stream;
        protocol::session::Campaign campaign;
        PeerProcess process;
        std::string secret;  // Only its stream tells it.
        protocol::Time connected_at{};
        protocol::Time wrote_at{};
        protocol::Time alive_at{};  // The node was told that the process reads its stream.
        std::vector<Seat> seats{};
        std::size_t joins = 0;  // Of its seats, also after a rest.
        bool is_leaving = false;  // It keeps the shards that it has, and stands for no other.

        // The extensions of shards that are not written yet.
        std::vector<std::uint16_t> extended{};
        protocol::session::Extended extension{};

        [[nodiscard]] bool has_shards() const { return campaign.shards != 0; }
        [[nodiscard]] bool is_of_process(std::uint32_t pid) const;
        void write(std::string_view line);
        void write_extensions();
    };

    // The caller of a seat is the key of its lead, plus its place there.
    using Leads = std::map<std::uint64_t, Lead>;

    struct Holder {
        std::uint64_t caller;
        Lead& lead;
        Seat& seat;
    };

    // The session that was granted the token in the request.
    [[nodiscard]] std::optional<Holder> holder_of(const HttpRequest& request, const protocol::ElectionName& election);
    // The stream of this set whose secret is in the request, or null.
    [[nodiscard]] Leads::value_type* stream_of(const HttpRequest& request, std::string_view set);
    void join_without_leading(std::uint64_t key, const Lead& lead, std::size_t place, bool stands_back) const;
    void withdraw(std::uint64_t key, Lead& lead, std::size_t place) const;
    static void refuse(Lead& lead, Seat& seat, const protocol::session::Refused& refusal);
    void campaign(std::uint64_t key, const Lead& lead, std::size_t place) const;
    bool look_whether_it_reads(Leads::value_type& entry, protocol::Time now) const;

    const CommandAccess access_;
    const Registry registry_;
    std::mutex mutex_;
    Leads leads_;
    std::uint64_t last_key_ = 0;
    std::set<std::uint64_t> unflushed_;
};

}  // namespace bellwether::node
