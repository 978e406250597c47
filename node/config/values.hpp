// Values that people write as text in the configuration and on the command line: durations and endpoints.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/config/config_error.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::node {

inline constexpr std::uint32_t max_group_id = 0xFFFF'FFFE;  // For chown(), the next one means no group.

inline constexpr std::string_view too_long_a_duration = "is too long";  // The refusal of more than 292 years.

// Accepts "0", and numbers with units, the largest unit first: "50ms", "1.5s", "1m30s", "5min", "1h 30min".
[[nodiscard]] Parsed<protocol::Duration> parse_duration(std::string_view text);

// The period of a scheduled job: a duration, or seconds without a unit. Nothing if it breaks jobs::period_rule.
[[nodiscard]] std::optional<std::chrono::seconds> parse_period(std::string_view text);

// Uses the largest unit that gives a whole number. parse_duration() accepts the result.
[[nodiscard]] std::string to_text(protocol::Duration duration);

struct Endpoint {
    std::string host;  // An IPv4 or IPv6 address, the latter without brackets and in its shortest form, or a host name
                       // in lower case.
    std::uint16_t port{};

    [[nodiscard]] bool is_ipv6() const { return host.contains(':'); }
    // As ZeroMQ expects it: "tcp://10.0.0.1:7101", "tcp://[::1]:7101".
    [[nodiscard]] std::string str() const;
    friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

// Accepts an endpoint that other hosts can connect to: no wildcard and no port 0.
[[nodiscard]] Parsed<Endpoint> parse_endpoint(std::string_view text);

// Accepts an endpoint on loopback. An empty text means none.
[[nodiscard]] Parsed<std::optional<Endpoint>> parse_local_endpoint(std::string_view text);

// Accepts an address to listen on, including "0.0.0.0" and "::", with a port or without one (0). ZeroMQ cannot listen
// on a host name.
[[nodiscard]] Parsed<Endpoint> parse_bind(std::string_view text);

// The same with a port.
[[nodiscard]] Parsed<Endpoint> parse_http(std::string_view text);

// Accepts a host as HTTP clients name it, or "*". Returns it in lower case and without a final dot.
[[nodiscard]] Parsed<std::string> parse_host_name(std::string_view text);

// Whether `host` is an IPv4 or IPv6 address and not a host name.
[[nodiscard]] bool is_address(std::string_view host);

// Whether only this host can connect to `host`. Of all host names only localhost counts, because others may resolve to
// any address.
[[nodiscard]] bool is_loopback(std::string_view host);

}  // namespace bellwether::node
