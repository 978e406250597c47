#include "node/config/values.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <limits>
#include <optional>

namespace bellwether::node {

namespace {

struct Unit {
    std::string_view name;
    std::int64_t ns;
};
constexpr std::array<Unit, 6> units{{{"h", 3'600'000'000'000},
                                     {"m", 60'000'000'000},
                                     {"s", 1'000'000'000},
                                     {"ms", 1'000'000},
                                     {"us", 1'000},
                                     {"ns", 1}}};

const Unit& largest_whole(protocol::Duration duration) {
    // Zero is a whole number in every unit; "0s" reads best.
    const std::int64_t ns = duration.count() == 0 ? units[2].ns : duration.count();
    return *std::find_if(units.begin(), units.end(), [&](const Unit& unit) { return ns % unit.ns == 0; });
}

}  // namespace

std::variant<protocol::Duration, Refusal> parse_duration(std::string_view text) {
    std::int64_t number{};
    const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error == std::errc::result_out_of_range) {
        return Refusal{"is too long"};
    }
    if (error != std::errc{} || number < 0) {
        return Refusal{"is not a whole number and a unit, as in \"50ms\" (ns, us, ms, s, m, h, d)"};
    }
    const std::string_view name = text.substr(static_cast<std::size_t>(rest - text.data()));
    if (name.empty()) {
        return Refusal{"has no unit: write \"" + std::string{text} + "ms\" or \"" + std::string{text} + "s\""};
    }
    constexpr Unit day{"d", 24 * units.front().ns};  // Never written, because nodes compare texts such as "24h".
    const auto* unit = std::find_if(units.begin(), units.end(), [&](const Unit& u) { return u.name == name; });
    if (name == day.name) unit = &day;
    if (unit == units.end()) {
        return Refusal{"is not a whole number and one unit of ns, us, ms, s, m, h, d, as in \"50ms\""};
    }
    if (number > std::numeric_limits<std::int64_t>::max() / unit->ns) {
        return Refusal{"is too long"};
    }
    return protocol::Duration{number * unit->ns};
}

std::string to_text(protocol::Duration duration) {
    const Unit& unit = largest_whole(duration);
    return std::to_string(duration.count() / unit.ns).append(unit.name);
}

namespace {

constexpr std::string_view scheme = "tcp://";
constexpr std::size_t longest_host_name = 253;

std::optional<std::string> canonical(int family, std::string_view host) {
    std::array<unsigned char, sizeof(in6_addr)> address{};
    if (inet_pton(family, std::string{host}.c_str(), address.data()) != 1) {
        return std::nullopt;
    }
    std::array<char, INET6_ADDRSTRLEN> text{};
    return inet_ntop(family, address.data(), text.data(), text.size());
}

bool is_host_name_character(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.' ||
           c == '_';
}

// A name whose last label is a number is probably a mistyped address. A final dot marks a fully qualified name.
bool is_host_name(std::string_view host) {
    if (host.ends_with('.')) host.remove_suffix(1);
    if (host.empty() || host.size() > longest_host_name || host.front() == '.' || host.front() == '-') {
        return false;
    }
    const std::string_view last_label =
        host.substr(host.rfind('.') == std::string_view::npos ? 0 : host.rfind('.') + 1);
    const bool numeric = std::all_of(last_label.begin(), last_label.end(), [](char c) { return c >= '0' && c <= '9'; });
    return !numeric && std::all_of(host.begin(), host.end(), is_host_name_character);
}

// Host names do not depend on upper and lower case.
std::string in_lower_case(std::string_view name) {
    std::string lower{name};
    for (char& c : lower) {
        c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    return lower;
}

std::optional<std::uint16_t> parse_port(std::string_view text) {
    std::uint16_t port{};
    const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), port);
    const bool good = error == std::errc{} && rest == text.data() + text.size() && port != 0;
    return good ? std::optional{port} : std::nullopt;
}

std::optional<std::string> parse_host(std::string_view text) {
    if (text.size() > 2 && text.front() == '[' && text.back() == ']') {
        return canonical(AF_INET6, text.substr(1, text.size() - 2));
    }
    if (auto address = canonical(AF_INET, text)) {
        return address;
    }
    return is_host_name(text) ? std::optional{in_lower_case(text)} : std::nullopt;
}

bool is_wildcard(std::string_view host) { return host == "0.0.0.0" || host == "::"; }

// Also accepts "*", as ZeroMQ does.
std::optional<std::string> parse_host_or_wildcard(std::string_view text) {
    return text == "*" ? std::optional<std::string>{"0.0.0.0"} : parse_host(text);
}

std::variant<Endpoint, Refusal> parse_endpoint_or_wildcard(std::string_view text) {
    if (!text.starts_with(scheme)) {
        return Refusal{"does not begin with tcp://, as in \"tcp://10.0.0.1:7101\""};
    }
    const std::string_view address = text.substr(scheme.size());
    const std::size_t colon = address.rfind(':');
    if (colon == std::string_view::npos || address.ends_with(']')) {
        return Refusal{"has no port, as in \"tcp://10.0.0.1:7101\""};
    }
    const std::string_view port_text = address.substr(colon + 1);
    if (const std::size_t slash = port_text.find('/'); slash != std::string_view::npos) {
        return Refusal{"continues after the port: remove " + quote(port_text.substr(slash))};
    }
    auto host = parse_host_or_wildcard(address.substr(0, colon));
    if (!host) {
        return Refusal{"has no IPv4 address, IPv6 address in brackets or host name before the port"};
    }
    const auto port = parse_port(port_text);
    if (!port) {
        return Refusal{"needs a port from 1 to 65535"};
    }
    return Endpoint{std::move(*host), *port};
}

}  // namespace

std::string Endpoint::str() const {
    return std::string{scheme} + (is_ipv6() ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::variant<Endpoint, Refusal> parse_endpoint(std::string_view text) {
    auto endpoint = parse_endpoint_or_wildcard(text);
    if (const auto* good = std::get_if<Endpoint>(&endpoint); good != nullptr && is_wildcard(good->host)) {
        return Refusal{"is not an address to connect to: write the one that peers use, and add bind = \"0.0.0.0\""};
    }
    return endpoint;
}

std::variant<std::optional<Endpoint>, Refusal> parse_local_endpoint(std::string_view text) {
    if (text.empty()) return std::nullopt;
    auto endpoint = parse_endpoint_or_wildcard(text);
    if (auto* refusal = std::get_if<Refusal>(&endpoint)) return std::move(*refusal);
    if (!is_loopback(std::get<Endpoint>(endpoint).host)) {
        return Refusal{"is not loopback: this topic is for programs of the same host, as in \"tcp://127.0.0.1:7199\""};
    }
    return std::get<Endpoint>(std::move(endpoint));
}

std::variant<Endpoint, Refusal> parse_http(std::string_view text) {
    auto endpoint = parse_bind(text);
    const auto* good = std::get_if<Endpoint>(&endpoint);
    if (good == nullptr) {
        const auto written = parse_port(text.substr(text.rfind(':') + 1));
        const std::string port = written && *written < 65535 ? std::to_string(*written) : "7180";
        return Refusal{"is not an IP address with a port from 1 to 65534: write \"127.0.0.1:" + port +
                       "\" for this host only, or \"0.0.0.0:" + port + "\" for all"};
    }
    if (good->port == 0) return Refusal{"has no port, as in \"127.0.0.1:7180\""};
    return endpoint;
}

std::variant<Endpoint, Refusal> parse_bind(std::string_view text) {
    if (auto address = canonical(AF_INET6, text)) {
        return Endpoint{std::move(*address), 0};
    }
    const std::size_t colon = text.ends_with(']') ? std::string_view::npos : text.rfind(':');
    const auto host = parse_host(text.substr(0, colon));
    if (!host || !is_address(*host)) {
        return Refusal{"is not an address to listen on, such as \"0.0.0.0\", \"[::]\" or \"0.0.0.0:7101\""};
    }
    if (colon == std::string_view::npos) {
        return Endpoint{*host, 0};
    }
    const auto port = parse_port(text.substr(colon + 1));
    if (!port || *port == 65535) {
        return Refusal{"needs a port from 1 to 65534"};
    }
    return Endpoint{*host, *port};
}

std::variant<std::string, Refusal> parse_host_name(std::string_view text) {
    if (text == "*") return std::string{text};
    if (text.ends_with('.')) text.remove_suffix(1);
    if (auto host = parse_host(text)) return std::move(*host);
    return Refusal{"is not a host name: write a whole name without a port, as in \"db.example.org\", or \"*\" for any"};
}

bool is_address(std::string_view host) { return canonical(AF_INET, host) || canonical(AF_INET6, host); }

bool is_loopback(std::string_view host) {
    return host == "localhost" || host == "::1" || (canonical(AF_INET, host) && host.starts_with("127."));
}

}  // namespace bellwether::node
