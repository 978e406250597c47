#include "tools/cli/setup/new_host.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <optional>
#include <string_view>
#include <system_error>

#include "node/config/values.hpp"

namespace bellwether::cli {

namespace {

bool is_localhost(const std::string& address) { return address == "localhost" || address == "127.0.0.1"; }

// Names for several nodes on one host, which cannot be named after the host.
std::string call_sign(std::size_t index) {
    constexpr std::array<std::string_view, 9> signs{"alpha",   "bravo", "charlie", "delta", "echo",
                                                    "foxtrot", "golf",  "hotel",   "india"};
    return index < signs.size() ? std::string{signs.at(index)} : "node" + std::to_string(index + 1);
}

std::optional<std::uint32_t> parse_port(std::string_view text) {
    std::uint32_t port{};
    const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), port);
    const bool is_good = error == std::errc{} && rest == text.data() + text.size() && port > 0 && port < 65535;
    return is_good ? std::optional{port} : std::nullopt;
}

std::string endpoint(const std::string& address, std::uint32_t port) {
    const bool v6 = address.contains(':');
    return "tcp://" + (v6 ? "[" + address + "]" : address) + ":" + std::to_string(port);
}

}  // namespace

std::string node_name(const std::string& address) {
    std::string name = node::is_address(address) ? address : address.substr(0, address.find('.'));
    std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; }, '-');
    return name;
}

// CLI11 removes the outer brackets of "[fd00::1],[fd00::2]", so a single bracket is accepted, too.
node::Parsed<Host> parse_host(const std::string& text, std::size_t index) {
    const std::size_t equals = text.find('=');
    std::string address = equals == std::string::npos ? text : text.substr(equals + 1);
    if (address.starts_with('[')) address.erase(0, 1);
    const std::size_t bracket = address.find(']');
    const std::size_t colon =
        node::is_address(address) ? std::string::npos : address.find(':', bracket == std::string::npos ? 0 : bracket);
    const auto port = colon == std::string::npos ? 0U : parse_port(std::string_view{address}.substr(colon + 1));
    if (!port) return node::refused(node::quote(text) + ": the port after the colon must be a number from 1 to 65534");
    address.resize(std::min({address.size(), bracket, colon}));
    if (!node::parse_endpoint(endpoint(address, 1))) {
        return node::refused(node::quote(text) + " names no host: write names or addresses, with commas between them");
    }
    if (equals != std::string::npos) return Host{text.substr(0, equals), address, *port};
    if (address.ends_with(".toml") || address.ends_with(".conf") || address.ends_with(".cfg")) {
        return node::refused(node::quote(text) + " names a file, not a host: with `init` write `> " + text +
                             "`, and with `member` write `--mesh " + text + "`");
    }
    if (is_localhost(address)) return Host{call_sign(index), "127.0.0.1", *port};
    return Host{node_name(address), address, *port};
}

std::vector<std::string> node_lines(const Host& host, std::size_t id, std::size_t priority) {
    std::vector<std::string> lines{"name = " + node::quote(host.name), "id = " + std::to_string(id),
                                   "priority = " + std::to_string(priority),
                                   "heartbeat = \"" + endpoint(host.address, host.port) + '"',
                                   "vote = \"" + endpoint(host.address, host.port + 1) + '"'};
    if (!node::is_loopback(host.address) && !node::is_address(host.address)) {
        lines.emplace_back(
            R"(bind = "0.0.0.0"  # Listens on all IPv4 addresses. If its name has only IPv6 ones, write "::".)");
    }
    return lines;
}

}  // namespace bellwether::cli
