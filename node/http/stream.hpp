// Answers over HTTP that take time: one that goes on, and one that is not known yet.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "protocol/base/time.hpp"

struct MHD_Connection;

namespace bellwether::node {

inline constexpr std::size_t max_unread = 16'384;  // Bytes of a stream that wait for its reader.
inline constexpr protocol::Duration line_every = std::chrono::seconds{1};  // So that its end is noticed.

// An answer without an end. May be used from any thread.
class HttpStream {
public:
    HttpStream(std::string type, std::function<void()> on_end, std::size_t most_unread = max_unread)
        : type_{std::move(type)}, most_unread_{most_unread}, on_end_{std::move(on_end)} {}
    HttpStream(const HttpStream&) = delete;
    HttpStream& operator=(const HttpStream&) = delete;

    // Closes the connection instead if the client has left too much unread.
    void write(std::string_view text);
    // After what was written.
    void end();
    // Whether the client has read everything that was written. Only known on a Unix socket.
    [[nodiscard]] bool is_read() const;
    // Whether no further line can reach the client: the stream has ended, or the client has closed its Unix socket. One
    // that has shut only its sending side still reads.
    [[nodiscard]] bool is_closed() const;

private:
    friend class HttpServer;
    void wake();  // With the lock.
    // libmicrohttpd asks for more; returns its codes.
    std::ptrdiff_t read(char* to, std::size_t size);

    const std::string type_;
    const std::size_t most_unread_;
    const std::function<void()>
        on_end_;  // The connection is closed, by either side. Called once, on the server's thread.
    mutable std::mutex mutex_;
    std::string unread_;
    bool ends_ = false;
    bool sleeps_ = false;
    MHD_Connection* connection_ = nullptr;
    int descriptor_ = -1;
};

// The answer is not known yet. The request is handled again once this is over.
class HttpPause {
public:
    // From any thread.
    void end();

private:
    friend class HttpServer;
    std::mutex mutex_;
    bool is_over_ = false;
    MHD_Connection* connection_ = nullptr;  // Sleeps.
};

}  // namespace bellwether::node
