// One GET of HTTP/1.1, with a deadline and a limit on its size. It knows no TLS, redirect or `http_proxy`.
#pragma once

#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>

#include "node/config/values.hpp"
#include "tools/cli/source/http_reader.hpp"

namespace bellwether::cli {

// One of the addresses of a URL.
struct HttpPort {
    node::Endpoint url;
    std::string address{};

    // "http://10.0.0.1:7180", or "http://bellwether:7180 (10.0.0.1)"
    [[nodiscard]] std::string str() const;
};

// Its text is a sentence that begins with the URL.
struct HttpError : std::runtime_error {
    HttpError(const HttpPort& port, const std::string& predicate, unsigned http_status = 0)
        : std::runtime_error{port.str() + " " + predicate}, status{http_status} {}
    unsigned status;  // Of a daemon that has refused the request; otherwise 0.
};

// Waits for the name server as long as the system does. Throws HttpError if the host has no address.
[[nodiscard]] std::vector<HttpPort> ports_of(const node::Endpoint& url);

// Throws HttpError unless the server has sent its whole answer within `timeout`.
[[nodiscard]] HttpResponse http_get(const HttpPort& port, const std::string& path, std::chrono::milliseconds timeout);

}  // namespace bellwether::cli
