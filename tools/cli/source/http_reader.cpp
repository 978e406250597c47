#include "tools/cli/source/http_reader.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>

namespace bellwether::cli {

namespace {

std::string_view without_http_space(std::string_view text) {
    constexpr std::string_view space = " \t\r";
    text.remove_prefix(std::min(text.find_first_not_of(space), text.size()));
    return text.substr(0, text.find_last_not_of(space) + 1);
}

bool is_http_word(std::string_view text, std::string_view lower_case) {
    return std::ranges::equal(without_http_space(text), lower_case, {},
                              [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
}

std::optional<std::size_t> http_number(std::string_view text, int base) {
    text = without_http_space(text);
    std::size_t number = 0;
    const auto [rest, error] = std::from_chars(text.begin(), text.end(), number, base);
    return error == std::errc{} && rest == text.end() ? std::optional{number} : std::nullopt;
}

}  // namespace

void HttpReader::read(std::string_view bytes) {
    while (!bytes.empty() && state_ == State::incomplete) {
        if (part_ == Part::body) {
            read_body(bytes);
            continue;
        }
        const std::size_t end = bytes.find('\n');
        line_ += bytes.substr(0, end);
        if (end == std::string_view::npos) return;
        bytes.remove_prefix(end + 1);
        read_line(without_http_space(line_));
        line_.clear();
    }
}

void HttpReader::note_close() {
    if (state_ != State::incomplete) return;
    if (part_ == Part::status) state_ = State::no_http;
    if (part_ == Part::body && !left_) state_ = State::complete;
}

void HttpReader::read_body(std::string_view& bytes) {
    const std::string_view taken = bytes.substr(0, left_.value_or(bytes.size()));
    response_.body += taken;
    bytes.remove_prefix(taken.size());
    if (left_) *left_ -= taken.size();
    if (left_ != 0U) return;
    part_ = Part::chunk_end;
    if (!is_chunked_) state_ = State::complete;
}

void HttpReader::read_line(std::string_view line) {
    switch (part_) {
        case Part::status: return read_status(line);
        case Part::fields: return line.empty() ? end_head() : read_field(line);
        case Part::chunk_size:
            left_ = http_number(line.substr(0, line.find(';')), 16);
            if (!left_) state_ = State::malformed;
            return begin_body();
        case Part::chunk_end:
            if (!line.empty()) state_ = State::malformed;
            part_ = Part::chunk_size;
            return;
        case Part::body: return;
    }
}

void HttpReader::read_status(std::string_view line) {
    constexpr std::size_t version_size = std::string_view{"HTTP/1.1 "}.size();
    const bool has_version = line.starts_with("HTTP/1.") && line.size() > version_size;
    const std::size_t status = has_version ? http_number(line.substr(version_size, 4), 10).value_or(0) : 0;
    if (status < 100 || status > 999) state_ = State::no_http;
    response_.status = static_cast<unsigned>(status);
    part_ = Part::fields;
    left_.reset();
    is_chunked_ = false;
}

void HttpReader::read_field(std::string_view line) {
    const std::size_t colon = line.find(':');
    if (colon == std::string_view::npos) return;
    const std::string_view name = line.substr(0, colon);
    const std::string_view value = line.substr(colon + 1);
    if (is_http_word(name, "content-length")) {
        const auto length = http_number(value, 10);
        if (!length || (left_ && left_ != length)) state_ = State::malformed;
        left_ = length;
    } else if (is_http_word(name, "transfer-encoding")) {
        is_chunked_ = is_http_word(value, "chunked");
        if (!is_chunked_) state_ = State::malformed;  // The request has offered no other.
    }
}

void HttpReader::end_head() {
    if (response_.status < 200) {
        part_ = Part::status;  // The real response follows.
    } else if (response_.status == 204 || response_.status == 304) {
        state_ = State::complete;  // These have no body.
    } else if (is_chunked_) {
        part_ = Part::chunk_size;
    } else {
        begin_body();
    }
}

// The connection is not used again, so the fields after the last chunk stay unread.
void HttpReader::begin_body() {
    part_ = Part::body;
    if (left_ == 0U) state_ = State::complete;
}

}  // namespace bellwether::cli
