#include "node/http/server.hpp"

#include <algorithm>
#include <cctype>
#include <stdexcept>
#include <utility>

#include <microhttpd.h>
#include <sys/socket.h>

#include "node/guard/connection_ends.hpp"
#include "node/os/clock.hpp"
#include "node/os/thread.hpp"

namespace bellwether::node {
namespace {

// For the headers of a request. Cookies count twice, and a login proxy in front of a port sends large ones. Each of the
// many sessions on the Unix socket keeps all its memory, so they get less.
constexpr std::size_t memory_on_port = 32'768;
constexpr std::size_t memory_on_socket = 16'384;
constexpr std::size_t block = 4096;

std::string or_empty(const char* text) { return text == nullptr ? "" : text; }

std::string in_lower_case(const char* text) {
    std::string lower = or_empty(text);
    std::ranges::transform(lower, lower.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return lower;
}

// nullptr if the request does not have it.
const char* http_header(MHD_Connection* connection, const char* name) {
    return MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
}

int descriptor_of(MHD_Connection* connection) {
    const auto* info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    return info == nullptr ? -1 : info->connect_fd;
}

MHD_Result add_to_query(void* query, MHD_ValueKind /*kind*/, const char* key, const char* value) {
    auto& all = *static_cast<std::map<std::string, std::string, std::less<>>*>(query);
    all.emplace(key, value == nullptr ? "" : value);
    return MHD_YES;
}

// A NUL would cut the text short, and so make it the name of something else.
std::size_t unescape_unless_nul(void* /*self*/, MHD_Connection* /*connection*/, char* text) {
    const std::string_view escaped{text};
    return !escaped.contains("%00") ? MHD_http_unescape(text) : escaped.size();
}

// Proxies may ask for "http://HOST/PATH". This host counts instead of the header.
void split_absolute_target(HttpRequest& request) {
    constexpr std::string_view scheme = "http://";
    if (!request.path.starts_with(scheme)) return;
    const std::size_t slash = request.path.find('/', scheme.size());
    request.host = in_lower_case(request.path.substr(0, slash).substr(scheme.size()).c_str());
    request.path = slash == std::string::npos ? "/" : request.path.substr(slash);
}

using SharedText = std::shared_ptr<const std::string>;

MHD_Result send(MHD_Connection* connection, const HttpReply& reply) {
    auto text = std::make_unique<SharedText>(reply.shared ? reply.shared : std::make_shared<std::string>(reply.text));
    auto* response = MHD_create_response_from_buffer_with_free_callback_cls(
        (*text)->size(), const_cast<char*>((*text)->data()),
        [](void* sent) { const std::unique_ptr<SharedText> over{static_cast<SharedText*>(sent)}; }, text.get());
    if (response == nullptr) return MHD_NO;
    std::ignore = text.release();
    MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, reply.type.c_str());
    MHD_add_response_header(response, MHD_HTTP_HEADER_CACHE_CONTROL, "no-store");
    MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
    if (!reply.policy.empty()) MHD_add_response_header(response, "Content-Security-Policy", reply.policy.c_str());
    if (!reply.allow.empty()) MHD_add_response_header(response, MHD_HTTP_HEADER_ALLOW, reply.allow.c_str());
    const MHD_Result result = MHD_queue_response(connection, reply.status, response);
    MHD_destroy_response(response);
    return result;
}

HttpServer::Answer answer_with(const HttpServer::Handler& handler, const HttpRequest& request) {
    if (request.method == "POST") return handler(request);
    HttpServer::Answer answer;
    if (!try_alone("the answer to an HTTP request", [&] { answer = handler(request); })) return answer;
    return HttpReply{.status = MHD_HTTP_INTERNAL_SERVER_ERROR,
                     .text = R"({"error":"the daemon has failed to answer: its log says why","code":"internal"})"
                             "\n"};
}

// libmicrohttpd starts its threads itself, so each callback applies the rule of start_thread().
template <auto Callback>
struct OnHttpThread;

template <class Result, class... Arguments, Result (*Callback)(Arguments...)>
struct OnHttpThread<Callback> {
    static Result call(Arguments... arguments) {
        return do_or_exit("HTTP", [&] { return Callback(arguments...); });
    }
};

}  // namespace

// One request and its answer.
struct HttpServer::Exchange {
    std::string body;
    std::shared_ptr<HttpStream> stream;
    std::shared_ptr<HttpPause> pause;
};

struct HttpServer::Callbacks {
    static void on_connection(void* self, MHD_Connection* connection, void** connected_at,
                              MHD_ConnectionNotificationCode what) {
        auto& listener = *static_cast<Listener*>(self);
        if (what == MHD_CONNECTION_NOTIFY_CLOSED) {
            --listener.connections;
            const std::unique_ptr<protocol::Time> over{static_cast<protocol::Time*>(*connected_at)};
            return;
        }
        *connected_at = std::make_unique<protocol::Time>(clock_now()).release();
        if (++listener.connections > max_http_connections) ::shutdown(descriptor_of(connection), SHUT_RDWR);
    }

    static protocol::Time beginning_of(MHD_Connection* connection) {
        const auto* info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);
        return *static_cast<protocol::Time*>(info->socket_context);
    }

    // Called first when the headers are there, then for each part of the body, then for the answer, and again after a
    // pause.
    static MHD_Result on_request(void* self, MHD_Connection* connection, const char* path, const char* method,
                                 const char* /*version*/, const char* part, std::size_t* size, void** state) {
        if (*state == nullptr) {
            *state = new Exchange;
            return MHD_YES;
        }
        auto& exchange = *static_cast<Exchange*>(*state);
        if (*size > 0) {
            exchange.body.append(part, std::min(*size, max_http_body + 1 - exchange.body.size()));
            *size = 0;
            return MHD_YES;
        }
        if (exchange.body.size() > max_http_body) {
            return send(connection, {.status = MHD_HTTP_CONTENT_TOO_LARGE,
                                     .text = R"({"error":"the body is longer than 4096 bytes","code":"too_long"})"
                                             "\n"});
        }
        const auto& listener = *static_cast<Listener*>(self);
        HttpRequest request{.method = method,
                            .path = path,
                            .host = in_lower_case(http_header(connection, MHD_HTTP_HEADER_HOST)),
                            .has_origin = http_header(connection, MHD_HTTP_HEADER_ORIGIN) != nullptr,
                            .is_of_service = in_lower_case(http_header(connection, "Service")) == "1",
                            .stuck_after = in_lower_case(http_header(connection, "Stuck-After-Ms")),
                            .is_inner_lock = in_lower_case(http_header(connection, "Inner-Lock")) == "1",
                            .has_default_wait = in_lower_case(http_header(connection, "Default-Wait")) == "1",
                            .lock_call = or_empty(http_header(connection, "Lock-Call")),
                            .body = exchange.body,
                            .connection = descriptor_of(connection),
                            .connected_at = beginning_of(connection),
                            .is_local = listener.is_local,
                            .has_waited = exchange.pause != nullptr};
        MHD_get_connection_values(connection, MHD_GET_ARGUMENT_KIND, add_to_query, &request.query);
        split_absolute_target(request);
        HttpServer& server = *listener.server;
        if (exchange.pause != nullptr && !end_pause(server, exchange)) {
            return send(connection, {.status = MHD_HTTP_SERVICE_UNAVAILABLE,
                                     .text = R"({"error":"the daemon stops","code":"leaving"})"
                                             "\n"});
        }
        const Answer answer = answer_with(server.handler_, request);
        if (const auto* reply = std::get_if<HttpReply>(&answer)) return send(connection, *reply);
        if (const auto* pause = std::get_if<std::shared_ptr<HttpPause>>(&answer)) {
            exchange.pause = *pause;
            return begin(server, connection, *pause);
        }
        exchange.stream = std::get<std::shared_ptr<HttpStream>>(answer);
        return begin(server, connection, exchange.stream);
    }

    static MHD_Result begin(HttpServer& server, MHD_Connection* connection, const std::shared_ptr<HttpPause>& pause) {
        const std::lock_guard lock{server.mutex_};
        server.pauses_.insert(pause);
        const std::lock_guard sleeping{pause->mutex_};
        pause->connection_ = connection;
        MHD_suspend_connection(connection);
        pause->is_over_ |= server.ends_;
        if (pause->is_over_) MHD_resume_connection(connection);
        return MHD_YES;
    }

    // Returns false if the server ends.
    static bool end_pause(HttpServer& server, Exchange& exchange) {
        const std::lock_guard lock{server.mutex_};
        const auto pause = std::exchange(exchange.pause, nullptr);
        server.pauses_.erase(pause);
        const std::lock_guard ending{pause->mutex_};
        pause->is_over_ = true;
        pause->connection_ = nullptr;
        return !server.ends_;
    }

    static void on_end(void* self, MHD_Connection* /*connection*/, void** state, MHD_RequestTerminationCode /*why*/) {
        const std::unique_ptr<Exchange> exchange{static_cast<Exchange*>(std::exchange(*state, nullptr))};
        if (exchange == nullptr) return;
        HttpServer& server = *static_cast<Listener*>(self)->server;
        if (exchange->pause != nullptr) (void)end_pause(server, *exchange);
        if (exchange->stream == nullptr) return;
        HttpStream& stream = *exchange->stream;
        {
            const std::lock_guard lock{stream.mutex_};
            stream.connection_ = nullptr;
            stream.ends_ = true;
        }
        stream.on_end_();
        const std::lock_guard lock{server.mutex_};
        server.streams_.erase(exchange->stream);
    }

    static MHD_Result begin(HttpServer& server, MHD_Connection* connection, const std::shared_ptr<HttpStream>& stream) {
        {
            const std::lock_guard lock{stream->mutex_};
            stream->connection_ = connection;
            stream->descriptor_ = descriptor_of(connection);
        }
        {
            const std::lock_guard lock{server.mutex_};
            server.streams_.insert(stream);
            if (server.ends_) stream->end();
        }
        auto* response = MHD_create_response_from_callback(
            MHD_SIZE_UNKNOWN, block, &OnHttpThread<Callbacks::on_read>::call, stream.get(), nullptr);
        if (response == nullptr) return MHD_NO;
        MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, stream->type_.c_str());
        MHD_add_response_header(response, MHD_HTTP_HEADER_CACHE_CONTROL, "no-store");
        MHD_add_response_header(response, "X-Accel-Buffering", "no");  // Else nginx holds the lines back.
        const MHD_Result result = MHD_queue_response(connection, MHD_HTTP_OK, response);
        MHD_destroy_response(response);
        return result;
    }

    static ssize_t on_read(void* stream, std::uint64_t /*position*/, char* to, std::size_t size) {
        return static_cast<HttpStream*>(stream)->read(to, size);
    }
};

HttpServer::~HttpServer() {
    // libmicrohttpd must not end while a connection sleeps.
    const auto [streams, pauses] = [this] {
        const std::lock_guard lock{mutex_};
        ends_ = true;
        return std::pair{streams_, pauses_};
    }();
    for (const auto& stream : streams) stream->end();
    for (const auto& pause : pauses) pause->end();
    for (const auto& listener : listeners_) MHD_stop_daemon(listener->daemon);
}

void HttpServer::serve(Descriptor listener, bool is_local) {
    auto& added = *listeners_.emplace_back(std::make_unique<Listener>());
    added.server = this;
    added.is_local = is_local;
    const ino_t socket = inode_of(listener.get());
    // Not epoll: after a batch of exactly 128 events, libmicrohttpd waits for another one before it serves any.
    added.daemon =
        MHD_start_daemon(MHD_USE_POLL_INTERNAL_THREAD | MHD_ALLOW_SUSPEND_RESUME, 0, nullptr, nullptr,
                         &OnHttpThread<Callbacks::on_request>::call, &added, MHD_OPTION_LISTEN_SOCKET, listener.get(),
                         MHD_OPTION_NOTIFY_CONNECTION, &OnHttpThread<Callbacks::on_connection>::call, &added,
                         MHD_OPTION_NOTIFY_COMPLETED, &OnHttpThread<Callbacks::on_end>::call, &added,
                         MHD_OPTION_CONNECTION_TIMEOUT, static_cast<unsigned>(silence_.count()),
                         MHD_OPTION_CONNECTION_LIMIT, static_cast<unsigned>(2 * max_http_connections),
                         MHD_OPTION_CONNECTION_MEMORY_LIMIT, is_local ? memory_on_socket : memory_on_port,
                         MHD_OPTION_UNESCAPE_CALLBACK, &unescape_unless_nul, nullptr, MHD_OPTION_END);
    if (added.daemon == nullptr) {
        listeners_.pop_back();
        // libmicrohttpd has closed the socket if it lacked a thread, but not if it lacked a descriptor.
        if (inode_of(listener.get()) != socket) (void)listener.release();
        throw std::runtime_error{"the HTTP server cannot start, for lack of a thread, a descriptor or memory"};
    }
    (void)listener.release();  // libmicrohttpd closes it.
}

}  // namespace bellwether::node
