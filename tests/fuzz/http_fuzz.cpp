// The HTTP interface, from the bytes of a connection to what the node is told: the real server, its routes, queries
// and metadata. The first byte says whether the client is a process of this host; the rest is what it sends.
// Meanwhile a process leads the three shards of "orders" with the token 1001, and "$SECRET" stands for its secret.
#include <array>
#include <atomic>
#include <cerrno>
#include <string>
#include <variant>

#include <nlohmann/json.hpp>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "node/guard/read_limit.hpp"
#include "node/http/http_api.hpp"
#include "node/os/clock.hpp"
#include "protocol/core/state_machine.hpp"
#include "protocol/local/session_codec.hpp"
#include "protocol/peers/quorum.hpp"
#include "tests/fuzz/target.hpp"

namespace {

using namespace bellwether;
using fuzz::require;
using node::Descriptor;
namespace session = protocol::session;

// The kernel chooses a free name.
Descriptor listening() {
    Descriptor socket{::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0)};
    const sockaddr any{.sa_family = AF_UNIX, .sa_data = {}};
    require(::bind(socket.get(), &any, sizeof any.sa_family) == 0 && ::listen(socket.get(), 1) == 0, "no listener");
    node::leave_listener_alone(socket.get());  // As listen_at() does: HTTP has no greeting of ZMTP.
    return socket;
}

class Client {
public:
    Client(node::HttpApi& api, bool is_local, std::string_view bytes) {
        Descriptor listener = listening();
        sockaddr_un address{};
        socklen_t size = sizeof address;
        auto* const place = reinterpret_cast<sockaddr*>(&address);
        require(::getsockname(listener.get(), place, &size) == 0 && ::connect(socket_.get(), place, size) == 0,
                "no connection");
        (void)::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
        api.serve(std::move(listener), is_local);
    }

    void finish() const { ::shutdown(socket_.get(), SHUT_WR); }

    // All that has come, once it has these words or the server has closed the connection.
    const std::string& read_until(std::string_view words) {
        std::array<char, 4096> block{};
        while (!heard_.contains(words)) {
            const ssize_t got = ::read(socket_.get(), block.data(), block.size());
            if (got < 0 && errno == EINTR) continue;
            if (got <= 0) break;
            heard_.append(block.data(), static_cast<std::size_t>(got));
        }
        return heard_;
    }

private:
    Descriptor socket_{::socket(AF_UNIX, SOCK_STREAM, 0)};
    std::string heard_;
};

constexpr std::string_view head_of_stream = "X-Accel-Buffering";

const protocol::Status& status_of_a_node() {
    static const protocol::Status status = [] {
        protocol::Setup setup{.cluster = "demo", .self = {1}, .members = {{.id = {1}, .name = "alpha"}}};
        setup.elections.emplace_back();
        const protocol::Durable state{.incarnation = {1}, .membership = protocol::single_list(setup.voters())};
        const protocol::Time now = node::clock_now();
        return protocol::StateMachine{setup, state, now}.status(now);
    }();
    return status;
}

// HTTP must not let through what control.sock would refuse.
void check(const node::SessionRegistry::Said& said) {
    const auto* message = std::get_if<session::FromProcess>(&said);
    if (message == nullptr) return;
    const auto read = session::decode_from_process(session::encode(*message));
    require(read && read->has_value(), "the node is told what no session may say");
}

void check_json(std::string_view replies) {
    constexpr std::string_view type = "\r\nContent-Type: application/json\r\n";
    for (std::size_t at = replies.find(type); at != std::string_view::npos; at = replies.find(type, at + 1)) {
        const std::string_view body = replies.substr(replies.find("\r\n\r\n", at) + 4);
        const std::size_t end = body.find('\n');
        if (body.starts_with("HTTP/") || end == std::string_view::npos) continue;  // The answer to a HEAD.
        require(nlohmann::json::accept(body.substr(0, end)), "an answer that is no JSON");
    }
}

class Served {
public:
    Served() {
        const protocol::Time now = node::clock_now();
        api_.announce({.clock = now});
        (void)leader_.read_until(head_of_stream);
        for (std::uint64_t shard = 0; shard < 3; ++shard) {
            api_.tell(first_caller_ + shard, session::Joined{.session = shard + 1, .shards = 3});
            api_.tell(first_caller_ + shard, session::Granted{{1001}, now + std::chrono::hours{1}, now});
        }
        api_.tell(first_caller_, session::Revoke{{1001}, protocol::Reason::drain, now});
    }

    void ask(bool is_local, std::string bytes) {
        constexpr std::string_view mark = "$SECRET";
        constexpr std::string_view key = R"("secret":")";
        const std::string& lines = leader_.read_until("revoke");
        const std::string secret = lines.substr(lines.find(key) + key.size(), 32);
        for (std::size_t at = 0; (at = bytes.find(mark, at)) != std::string::npos;)
            bytes.replace(at, mark.size(), secret);
        is_stranger_ = !is_local;
        Client client{api_, is_local, bytes};
        client.finish();
        check_json(client.read_until(head_of_stream));
    }

private:
    void hear(std::uint64_t caller, const node::SessionRegistry::Said& said) {
        require(!is_stranger_, "a client of the network reaches the sessions");
        if (first_caller_ == 0) first_caller_ = caller;
        check(said);
    }

    std::atomic<bool> is_stranger_ = false;
    std::atomic<std::uint64_t> first_caller_ = 0;
    node::RecentChanges changes_;
    node::HttpApi api_{
        {},
        {::getuid(), ::getgid(), ""},
        {"alpha.example.org"},
        {[this](std::uint64_t caller, const node::PeerProcess&, const auto& said) { hear(caller, said); },
         [](std::uint64_t /*caller*/) {}},
        changes_,
        [this](node::Overview::Form /*form*/) { api_.show(status_of_a_node(), {}); },
        [this](const node::ReplyCache::Question& question) { api_.show(question.listing, protocol::Frame{}); }};
    Client leader_{api_, true, "POST /lead/orders?shards=3 HTTP/1.1\r\nHost: localhost\r\n\r\n"};
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size > 0) Served{}.ask(data[0] % 2 == 0, {data + 1, data + size});
    return 0;
}
