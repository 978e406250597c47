// bellwether init: prints a first configuration for a list of hosts.
#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>
#include <vector>

#include "node/config/config.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/terminal.hpp"

namespace bellwether::cli {

namespace {

struct InitOptions {
    std::vector<std::string> hosts;
    std::string cluster = "demo";
    std::uint32_t base_port = 7101;
    std::uint32_t priority_step = 10;
};

struct Host {
    std::string name;
    std::string address;  // IPv6 addresses are stored without brackets.
    std::uint32_t port = 0;  // Port for heartbeats; votes use the next one.
};

bool is_localhost(const std::string& address) { return address == "localhost" || address == "127.0.0.1"; }

// Names for several nodes on one host, which cannot be named after the host.
std::string call_sign(std::size_t index) {
    constexpr std::array<std::string_view, 9> signs{"alpha",   "bravo", "charlie", "delta", "echo",
                                                    "foxtrot", "golf",  "hotel",   "india"};
    return index < signs.size() ? std::string{signs.at(index)} : "node" + std::to_string(index + 1);
}

// Returns the host name without its domain, or for an address its digits, such as "10-0-0-1".
std::string node_name(const std::string& address) {
    std::string name = node::is_address(address) ? address : address.substr(0, address.find('.'));
    std::replace_if(
        name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; }, '-');
    return name;
}

[[noreturn]] void refuse(const std::string& text) {
    std::cerr << "bellwether init: " << text << '\n';
    throw Failure{exit_bad_call, ""};
}

std::uint32_t parse_port(std::string_view text, const std::string& host) {
    std::uint32_t port{};
    const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), port);
    const bool is_good = error == std::errc{} && rest == text.data() + text.size() && port > 0 && port < 65535;
    if (!is_good) refuse(node::quote(host) + ": the port after the colon must be a number from 1 to 65534");
    return port;
}

std::string endpoint(const std::string& address, std::uint32_t port) {
    const bool v6 = address.find(':') != std::string::npos;
    return "tcp://" + (v6 ? "[" + address + "]" : address) + ":" + std::to_string(port);
}

// Parses [NAME=]ADDRESS[:PORT]. CLI11 removes the outer brackets of "[fd00::1],[fd00::2]", so a single bracket is
// accepted, too.
Host parse_host(const std::string& text, std::size_t index) {
    const std::size_t equals = text.find('=');
    std::string address = equals == std::string::npos ? text : text.substr(equals + 1);
    if (address.starts_with('[')) address.erase(0, 1);
    const std::size_t bracket = address.find(']');
    const std::size_t colon =
        node::is_address(address) ? std::string::npos : address.find(':', bracket == std::string::npos ? 0 : bracket);
    const std::uint32_t port =
        colon == std::string::npos ? 0 : parse_port(std::string_view{address}.substr(colon + 1), text);
    address.resize(std::min({address.size(), bracket, colon}));
    if (std::holds_alternative<node::Refusal>(node::parse_endpoint(endpoint(address, 1)))) {
        refuse(node::quote(text) + " names no host: write names or addresses, with commas between them");
    }
    if (equals != std::string::npos) return {text.substr(0, equals), address, port};
    if (is_localhost(address)) return {call_sign(index), "127.0.0.1", port};
    return {node_name(address), address, port};
}

// Suggests a name for a host whose first label is not unique, such as "eu=db.eu.example".
std::string named_apart(const Host& host) {
    const std::size_t dot = node::is_address(host.address) ? std::string::npos : host.address.find('.');
    return (dot == std::string::npos ? "NAME" : node_name(host.address.substr(dot + 1))) + "=" + host.address;
}

void require_differences(const std::vector<Host>& hosts) {
    std::map<std::string, const Host*> names;
    std::set<std::pair<std::string, std::uint32_t>> ports;
    for (const Host& host : hosts) {
        if (const auto [first, is_new] = names.try_emplace(host.name, &host); !is_new) {
            refuse("two nodes would have the name " + node::quote(host.name) + ": choose their names yourself, as in " +
                   named_apart(*first->second) + "," + named_apart(host));
        }
        for (const std::uint32_t port : {host.port, host.port + 1}) {
            if (ports.emplace(host.address, port).second) continue;
            refuse("two nodes would listen on port " + std::to_string(port) + " of " + host.address +
                   ": each node uses two ports, the given one and the next one");
        }
    }
}

// Nodes with the same address get different ports, two for each node.
std::vector<Host> parse_hosts(const InitOptions& options) {
    std::vector<Host> hosts;
    std::map<std::string, std::uint32_t> next_port;
    for (const std::string& each : options.hosts) {
        // Skip blanks after the commas of the list.
        const std::size_t begin = each.find_first_not_of(" \t");
        if (begin == std::string::npos) continue;
        Host host = parse_host(each.substr(begin, each.find_last_not_of(" \t") + 1 - begin), hosts.size());
        std::uint32_t& port = next_port.try_emplace(host.address, options.base_port).first->second;
        if (host.port == 0) host.port = port;
        port = host.port + 2;
        hosts.push_back(std::move(host));
    }
    if (hosts.empty()) refuse("no host: write them as in --hosts db1,db2,db3");
    require_differences(hosts);
    return hosts;
}

bool is_open(const Host& host) { return !node::is_loopback(host.address); }

void write_head(std::ostream& out, const InitOptions& options, const std::vector<Host>& hosts) {
    out << "# The mesh " << options.cluster << ": copy this file unchanged to every host, and start the daemon there:\n"
        << "#     bellwetherd mesh.toml --node NAME\n"
        << "# configs/reference.toml lists all settings.\n"
        << "# The available node with the highest priority leads. Do not change ids later: nodes know each other by "
           "them.\n"
        << "cluster = \"" << options.cluster << "\"\n";
    if (std::any_of(hosts.begin(), hosts.end(), is_open)) {
        out << "# The very first election waits for all voters, so hosts with empty disks cannot start a second mesh.\n"
            << "first_boot = \"all\"\n";
        out << "\n# Hosts that others can reach need keys: `bellwether keygen --mesh mesh.toml` creates them, and "
               "writes\n"
            << "# mode = \"enforce\" here. If all hosts of the network are trusted, allow_plaintext = true works "
               "without "
               "keys.\n"
            << "[security]\n";
    }
}

void write_node(std::ostream& out, const Host& host, std::size_t id, std::size_t priority) {
    out << "\n[[node]]\n"
        << "name = \"" << host.name << "\"\n"
        << "id = " << id << "\n"
        << "priority = " << priority << "\n"
        << "heartbeat = \"" << endpoint(host.address, host.port) << "\"\n"
        << "vote = \"" << endpoint(host.address, host.port + 1) << "\"\n";
    if (is_open(host) && !node::is_address(host.address)) {
        out << "bind = \"0.0.0.0\"  # Peers connect to the host name; the node listens on all addresses of its host.\n";
    }
}

std::string write_mesh(const InitOptions& options, const std::vector<Host>& hosts) {
    std::ostringstream out;
    write_head(out, options, hosts);
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        write_node(out, hosts[i], i + 1, (hosts.size() - i) * options.priority_step);
    }
    return out.str();
}

// Prints each error once and without line and column, because the user has not seen the generated text.
int refuse(const node::Mistakes& mistakes) {
    std::set<std::string> told;
    for (const node::Mistake& mistake : mistakes) {
        if (told.insert(mistake.text).second) {
            std::cerr << "bellwether init: " << mistake.text << '\n';
        }
    }
    return exit_bad_call;
}

int print(const std::string& text, const node::Config& config, bool has_open_hosts) {
    std::string_view lines = text;
    lines.remove_suffix(1);  // print_line() adds the last line break.
    static_cast<void>(print_line(lines));
    for (const node::Mistake& warning : config.warnings) {
        std::cerr << "bellwether init: warning: " << warning.text << '\n';
    }
    if (has_open_hosts) {
        std::cerr
            << "bellwether init: these hosts need keys before they can start: save this output to a file, for example "
               "mesh.toml, and run `bellwether keygen --mesh mesh.toml`\n";
    }
    return exit_done;
}

// The output is parsed like the daemon parses its configuration, except that keys may still be missing.
int run_init(const InitOptions& options) {
    const std::vector<Host> hosts = parse_hosts(options);
    const std::string text = write_mesh(options, hosts);
    const auto parsed = node::parse(text, "mesh.toml", node::ephemeral_ports(), node::Keys::to_come);
    if (const auto* mistakes = std::get_if<node::Mistakes>(&parsed)) return refuse(*mistakes);
    return print(text, std::get<node::Config>(parsed), std::any_of(hosts.begin(), hosts.end(), is_open));
}

}  // namespace

void add_init(CLI::App& app, int& exit_status) {
    const auto options = std::make_shared<InitOptions>();
    CLI::App* init = app.add_subcommand("init", "Print a configuration for a list of hosts, to start with");
    init->add_option("--hosts", options->hosts,
                     "List of nodes, each HOST, HOST:PORT or NAME=HOST; the first gets the highest priority")
        ->required()
        ->delimiter(',');
    init->add_option("--cluster", options->cluster, "Name of the mesh")->capture_default_str();
    init->add_option("--base-port", options->base_port, "First of the two ports that each node uses")
        ->check(CLI::Range(1, 65534))
        ->capture_default_str();
    init->add_option("--priority-step", options->priority_step,
                     "Difference between the priorities of one node and the next")
        ->check(CLI::Range(1, 1000))
        ->capture_default_str();
    init->footer(
        "Nodes with the same address get different ports, so you can try a mesh on one host.\n\n"
        "Examples:\n"
        "  bellwether init --hosts db1,db2,db3 --cluster billing > mesh.toml && bellwether keygen --mesh mesh.toml\n"
        "  bellwether init --hosts alpha=10.0.0.1,bravo=10.0.0.2,charlie=10.0.0.3 > mesh.toml\n"
        "  bellwether init --hosts localhost,localhost,localhost > mesh.toml");
    init->callback([options, &exit_status] { exit_status = run_init(*options); });
}

}  // namespace bellwether::cli
