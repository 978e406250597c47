#include "node/config/values.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "protocol/base/slot.hpp"

namespace bellwether::node {

namespace {

struct Unit {
    std::string_view name;
    std::int64_t ns;
};
// Those that are written. Days are not, because nodes compare texts such as "24h".
constexpr std::array<Unit, 6> units{{{"h", 3'600'000'000'000},
                                     {"m", 60'000'000'000},
                                     {"s", 1'000'000'000},
                                     {"ms", 1'000'000},
                                     {"us", 1'000},
                                     {"ns", 1}}};

const Unit& largest_whole(protocol::Duration duration) {
    // Zero is a whole number in every unit; "0s" reads best.
    const std::int64_t ns = duration.count() == 0 ? units[2].ns : duration.count();
    return *std::ranges::find_if(units, [&](const Unit& unit) { return ns % unit.ns == 0; });
}

// The names of Go and of systemd, and their plurals. Months and years have no fixed length.
std::optional<std::int64_t> ns_of_unit(std::string_view name) {
    using namespace std::chrono;
    static const std::array<std::pair<nanoseconds, std::vector<std::string_view>>, 8> spellings{{
        {weeks{1}, {"w", "week", "weeks"}},
        {days{1}, {"d", "day", "days"}},
        {1h, {"h", "hr", "hrs", "hour", "hours"}},
        {1min, {"m", "min", "mins", "minute", "minutes"}},
        {1s, {"s", "sec", "secs", "second", "seconds"}},
        {1ms, {"ms", "msec"}},
        {1us, {"us", "usec", "\u00b5s", "\u03bcs"}},
        {1ns, {"ns", "nsec"}},
    }};
    for (const auto& [length, names] : spellings) {
        if (std::ranges::contains(names, name)) return length.count();
    }
    return std::nullopt;
}

constexpr std::string_view decimal_digits = "0123456789";

// Removes the text before `end`, which may be npos, and returns it.
std::string_view take_until(std::string_view& text, std::size_t end) {
    const std::string_view taken = text.substr(0, end);
    text.remove_prefix(taken.size());
    return taken;
}

// One part of a duration, such as "1.5s" or "30 min".
struct DurationPart {
    std::string_view whole;
    std::string_view fraction;
    std::string_view unit;

    // Removes it from the text, with the blanks before the next one.
    static DurationPart take_from(std::string_view& text) {
        DurationPart part;
        part.whole = take_until(text, text.find_first_not_of(decimal_digits));
        if (text.starts_with('.')) {
            part.fraction = take_until(text, text.find_first_not_of(decimal_digits, 1)).substr(1);
        }
        take_until(text, text.find_first_not_of(' '));
        part.unit = take_until(text, text.find_first_of(" .0123456789"));
        take_until(text, text.find_first_not_of(' '));
        return part;
    }

    [[nodiscard]] bool has_number() const { return !whole.empty() || !fraction.empty(); }

    // Rounds down. Nothing if it is above `most`.
    [[nodiscard]] std::optional<std::int64_t> ns(std::int64_t of_unit, std::int64_t most) const {
        std::int64_t count = 0;
        const auto error = std::from_chars(whole.data(), whole.data() + whole.size(), count).ec;
        std::int64_t rest = 0;
        for (std::size_t place = fraction.size(); place-- > 0;) rest = (rest + (fraction[place] - '0') * of_unit) / 10;
        if (error == std::errc::result_out_of_range || rest > most || count > (most - rest) / of_unit) return {};
        return count * of_unit + rest;
    }
};

}  // namespace

Parsed<protocol::Duration> parse_duration(std::string_view text) {
    constexpr std::int64_t most = std::numeric_limits<std::int64_t>::max();
    if (text == "0") return protocol::Duration{};
    std::int64_t sum = 0;
    std::int64_t unit_before = most;
    std::string_view rest = text;
    do {
        const DurationPart part = DurationPart::take_from(rest);
        if (part.has_number() && part.unit.empty() && rest.empty()) {
            if (unit_before != most) return refused("has no unit after its last number, as in \"1m30s\"");
            return refused("has no unit: write \"" + std::string{text} + "ms\" or \"" + std::string{text} + "s\"");
        }
        const auto unit = ns_of_unit(part.unit);
        if (!part.has_number() || !unit || *unit >= unit_before) {
            return refused(R"(is not a duration such as "50ms", "1.5s" or "1m30s" (ns, us, ms, s, m, h, d, w))");
        }
        const auto ns = part.ns(*unit, most - sum);
        if (!ns) return refused(std::string{too_long_a_duration});
        sum += *ns;
        unit_before = *unit;
    } while (!rest.empty());
    return protocol::Duration{sum};
}

std::optional<std::chrono::seconds> parse_period(std::string_view text) {
    const bool has_unit = text.find_first_not_of(decimal_digits) != std::string_view::npos;
    const auto duration = parse_duration(std::string{text} + (has_unit ? "" : "s"));
    if (!duration) return std::nullopt;
    const auto period = std::chrono::floor<std::chrono::seconds>(*duration);
    return period == *duration && protocol::jobs::is_period(period) ? std::optional{period} : std::nullopt;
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
    const bool numeric = std::ranges::all_of(last_label, [](char c) { return c >= '0' && c <= '9'; });
    return !numeric && std::ranges::all_of(host, is_host_name_character);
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

Parsed<Endpoint> parse_endpoint_or_wildcard(std::string_view text) {
    if (!text.starts_with(scheme)) {
        return refused("does not begin with tcp://, as in \"tcp://10.0.0.1:7101\"");
    }
    const std::string_view address = text.substr(scheme.size());
    const std::size_t colon = address.rfind(':');
    if (colon == std::string_view::npos || address.ends_with(']')) {
        return refused("has no port, as in \"tcp://10.0.0.1:7101\"");
    }
    const std::string_view port_text = address.substr(colon + 1);
    if (const std::size_t slash = port_text.find('/'); slash != std::string_view::npos) {
        return refused("continues after the port: remove " + quote(port_text.substr(slash)));
    }
    auto host = parse_host_or_wildcard(address.substr(0, colon));
    if (!host) {
        return refused("has no IPv4 address, IPv6 address in brackets or host name before the port");
    }
    const auto port = parse_port(port_text);
    if (!port) {
        return refused("needs a port from 1 to 65535");
    }
    return Endpoint{std::move(*host), *port};
}

}  // namespace

std::string Endpoint::str() const {
    return std::string{scheme} + (is_ipv6() ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

Parsed<Endpoint> parse_endpoint(std::string_view text) {
    auto endpoint = parse_endpoint_or_wildcard(text);
    if (endpoint && is_wildcard(endpoint->host)) {
        return refused("is not an address to connect to: write the one that peers use, and add bind = \"0.0.0.0\"");
    }
    return endpoint;
}

Parsed<std::optional<Endpoint>> parse_local_endpoint(std::string_view text) {
    if (text.empty()) return std::nullopt;
    auto endpoint = parse_endpoint_or_wildcard(text);
    if (endpoint && !is_loopback(endpoint->host)) {
        return refused("is not loopback: this topic is for programs of the same host, as in \"tcp://127.0.0.1:7199\"");
    }
    return endpoint;
}

Parsed<Endpoint> parse_http(std::string_view text) {
    auto endpoint = parse_bind(text);
    if (!endpoint) {
        const auto written = parse_port(text.substr(text.rfind(':') + 1));
        const std::string port = written && *written < 65535 ? std::to_string(*written) : "7180";
        return refused("is not an IP address with a port from 1 to 65534: write \"127.0.0.1:" + port +
                       "\" for this host only, or \"0.0.0.0:" + port + "\" for all");
    }
    if (endpoint->port == 0) return refused("has no port, as in \"127.0.0.1:7180\"");
    return endpoint;
}

Parsed<Endpoint> parse_bind(std::string_view text) {
    if (auto address = canonical(AF_INET6, text)) {
        return Endpoint{std::move(*address), 0};
    }
    const std::size_t colon = text.ends_with(']') ? std::string_view::npos : text.rfind(':');
    const auto host = parse_host(text.substr(0, colon));
    if (!host || !is_address(*host)) {
        return refused("is not an address to listen on, such as \"0.0.0.0\", \"[::]\" or \"0.0.0.0:7101\"");
    }
    if (colon == std::string_view::npos) {
        return Endpoint{*host, 0};
    }
    const auto port = parse_port(text.substr(colon + 1));
    if (!port || *port == 65535) {
        return refused("needs a port from 1 to 65534");
    }
    return Endpoint{*host, *port};
}

Parsed<std::string> parse_host_name(std::string_view text) {
    if (text == "*") return std::string{text};
    if (text.ends_with('.')) text.remove_suffix(1);
    if (auto host = parse_host(text)) return std::move(*host);
    return refused("is not a host name: write a whole name without a port, as in \"db.example.org\", or \"*\" for any");
}

bool is_address(std::string_view host) { return canonical(AF_INET, host) || canonical(AF_INET6, host); }

bool is_loopback(std::string_view host) {
    return host == "localhost" || host == "::1" || (canonical(AF_INET, host) && host.starts_with("127."));
}

}  // namespace bellwether::node
