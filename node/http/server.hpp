// A small HTTP server on libmicrohttpd. It knows nothing of elections: a function answers each request, at once, with a
// stream that goes on, or after a pause.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/http/stream.hpp"
#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"

struct MHD_Daemon;

namespace bellwether::node {

inline constexpr std::size_t max_http_connections = 2048;  // Of one listener; more are closed at once.
inline constexpr std::size_t max_http_body = 4096;
inline constexpr std::chrono::seconds usual_http_silence{10};

struct HttpRequest {
    std::string method;
    std::string path;  // Decoded, without the query.
    std::map<std::string, std::string, std::less<>> query;
    std::string host;  // The header, in lower case; empty if there is none.
    bool has_origin{};  // The header, which browsers send with each POST.
    bool is_of_service{};  // It has the header `Service: 1`.
    std::string stuck_after{};  // The header Stuck-After-Ms, in lower case; empty if there is none.
    bool is_inner_lock{};  // It has the header `Inner-Lock: 1`.
    bool has_default_wait{};  // It has the header `Default-Wait: 1`.
    std::string lock_call{};  // The header Lock-Call; empty if there is none.
    std::string body;
    int connection = -1;  // The descriptor, valid until the answer is returned.
    protocol::Time connected_at{};
    bool is_local{};  // It came over a Unix socket.
    bool has_waited{};  // It is handled again, after a pause.
};

struct HttpReply {
    unsigned status = 200;
    std::string text = {};
    std::shared_ptr<const std::string> shared = {};  // Instead of the text, if many clients get the same.
    std::string type = "application/json";
    std::string allow = {};  // For status 405: the methods that there are.
    std::string policy = {};  // For a page: what it may load.
};

class HttpServer {
public:
    using Answer = std::variant<HttpReply, std::shared_ptr<HttpStream>, std::shared_ptr<HttpPause>>;
    // Called on the thread of the listener. Only a POST may change something, so an exception there ends the process.
    // Any other request gets the status 500.
    using Handler = std::function<Answer(const HttpRequest&)>;

    // Closes a connection on which nothing happens for `silence`.
    explicit HttpServer(Handler handler, std::chrono::seconds silence = usual_http_silence)
        : handler_{std::move(handler)}, silence_{silence} {}
    ~HttpServer();
    HttpServer(const HttpServer&) = delete;
    HttpServer& operator=(const HttpServer&) = delete;

    // Serves what connects to this listening socket, on a thread of its own. Throws std::runtime_error.
    void serve(Descriptor listener, bool is_local);

private:
    struct Listener {
        HttpServer* server{};
        bool is_local{};
        std::size_t connections = 0;
        MHD_Daemon* daemon{};
    };
    struct Exchange;
    struct Callbacks;  // What libmicrohttpd calls.

    Handler handler_;
    const std::chrono::seconds silence_;
    std::vector<std::unique_ptr<Listener>> listeners_;
    std::mutex mutex_;
    std::set<std::shared_ptr<HttpStream>> streams_;
    std::set<std::shared_ptr<HttpPause>> pauses_;
    bool ends_ = false;  // Streams and pauses that begin now end at once.
};

}  // namespace bellwether::node
