// Reads one response of HTTP/1.0 or 1.1 as its bytes arrive, and trusts none of them. The body ends by its
// Content-Length, by its last chunk, or with the connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace bellwether::cli {

struct HttpResponse {
    unsigned status{};
    std::string body;
};

// It keeps no more than it was given, so the caller limits its memory.
class HttpReader {
public:
    enum class State : std::uint8_t { incomplete, complete, no_http, malformed };

    // Both do nothing unless the response is incomplete.
    void read(std::string_view bytes);
    void note_close();

    [[nodiscard]] State state() const { return state_; }
    [[nodiscard]] HttpResponse take() { return std::move(response_); }

private:
    enum class Part : std::uint8_t { status, fields, body, chunk_size, chunk_end };

    void read_body(std::string_view& bytes);
    void read_line(std::string_view line);
    void read_status(std::string_view line);
    void read_field(std::string_view line);
    void end_head();
    void begin_body();

    State state_ = State::incomplete;
    Part part_ = Part::status;
    std::string line_;  // As far as it has arrived.
    std::optional<std::size_t> left_;  // Of the body or its chunk. Nothing: the body ends with the connection.
    bool is_chunked_ = false;
    HttpResponse response_;
};

}  // namespace bellwether::cli
