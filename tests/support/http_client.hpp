// Speaks HTTP by hand over a Unix socket or to a port of loopback, so that a test may also say what is wrong.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "node/os/descriptor.hpp"

namespace bellwether::tests {

class HttpClient {
public:
    // Throw std::system_error if nothing listens there.
    explicit HttpClient(const std::filesystem::path& path);
    explicit HttpClient(std::uint16_t port);

    void say(std::string_view bytes) const;
    void ask(std::string_view method, std::string_view target, std::string_view body = "") const;
    // Reads until these words have come, the other side ends, or ten seconds have passed. Returns all that was read.
    std::string hear(std::string_view words);
    // The whole answer to one request.
    [[nodiscard]] std::string get(std::string_view target);
    [[nodiscard]] bool is_hung_up_on();
    void hang_up() { connection_ = {}; }

private:
    [[nodiscard]] bool read_more();

    node::Descriptor connection_;
    std::string heard_;
};

// 0 if there is none.
[[nodiscard]] unsigned status_in(std::string_view answer);

}  // namespace bellwether::tests
