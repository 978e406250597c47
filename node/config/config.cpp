#include "node/config/config.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <memory>
#include <sstream>
#include <system_error>
#include <utility>

#include <strings.h>

#include "node/config/document.hpp"
#include "node/config/key_table.hpp"
#include "node/config/listeners.hpp"
#include "node/config/rules.hpp"
#include "node/config/sections.hpp"
#include "node/config/values.hpp"

namespace bellwether::node {

namespace {

// " preempt=true preempt_delay=2s"
std::string compared_values(const auto& keys, const auto& settings) {
    std::string text;
    for (const auto& key : keys) {
        if (key.is_compared()) text.append(" ").append(key.name).append("=").append(key.value.text(settings));
    }
    return text;
}

// Expands "~" as a shell does, unless a directory with this name exists.
std::filesystem::path directory_meant(const std::filesystem::path& base, const std::string& text) {
    const char* home = std::getenv("HOME");
    std::error_code ignored;
    if ((text != "~" && !text.starts_with("~/")) || home == nullptr || std::filesystem::exists(base / "~", ignored)) {
        return base / text;
    }
    return home + text.substr(1);
}

// If a file lacks one of these words, its author needs an example more than a list of errors. It may not even be TOML.
bool has_usual_shape(std::string_view text) {
    const auto has_word = [&](std::string_view word) { return text.contains(word); };
    constexpr std::array words{"cluster", "[[node]]", "heartbeat", "vote", "tcp://"};
    return has_word("[[voter]]") || std::ranges::all_of(words, has_word);
}

ConfigError error_of_system(const char* what, int error) {
    return {.text = std::string{what} + std::strerror(error), .system_error = error};
}

}  // namespace

std::string_view to_string(Role role) { return role == Role::voter ? "voter" : "observer"; }

std::string_view to_string(SecurityMode mode) {
    constexpr std::array<std::string_view, 4> words{"off", "accept", "serve", "enforce"};
    return words.at(static_cast<std::size_t>(mode));
}

Endpoint NodeConfig::listener(const Endpoint& endpoint) const {
    // ZeroMQ cannot listen on a host name. Every name other than localhost comes with a `bind`.
    if (!bind) return {endpoint.host == "localhost" ? "127.0.0.1" : endpoint.host, endpoint.port};
    if (bind->port == 0) return {bind->host, endpoint.port};
    const int offset = endpoint == heartbeat ? 0 : endpoint == vote ? 1 : 2;
    return {bind->host, static_cast<std::uint16_t>(bind->port + offset)};
}

protocol::Priority NodeConfig::priority_in(const protocol::ElectionName& election) const {
    const auto own = priorities.find(election);
    return own == priorities.end() ? priority : own->second;
}

protocol::ElectionSettings Config::unnamed_election() const {
    protocol::ElectionSettings settings = election;
    settings.candidate = protocol::Candidacy::session;
    settings.required = false;
    return settings;
}

protocol::ElectionSettings Config::settings_of(const protocol::ElectionName& name) const {
    if (name == protocol::ElectionName{}) {
        return election;
    }
    const auto named = elections.find(name);
    return named == elections.end() ? unnamed_election() : named->second;
}

const NodeConfig* Config::find(std::string_view name) const {
    const auto node = std::ranges::find_if(nodes, [&](const NodeConfig& n) { return n.name == name; });
    return node == nodes.end() ? nullptr : &*node;
}

const NodeConfig* Config::find_for_host(std::string_view host_name) const {
    // The name of a node has no dots, so only the first label of the host name can match.
    const std::string name{host_name.substr(0, host_name.find('.'))};
    if (const NodeConfig* same = find(name)) return same;
    // Host names do not depend on upper and lower case.
    const auto node = std::ranges::find_if(
        nodes, [&](const NodeConfig& n) { return ::strcasecmp(n.name.c_str(), name.c_str()) == 0; });
    return node == nodes.end() ? nullptr : &*node;
}

std::vector<const NodeConfig*> Config::voters() const {
    std::vector<const NodeConfig*> voters;
    for (const NodeConfig& node : nodes) {
        if (node.is_voter()) {
            voters.push_back(&node);
        }
    }
    std::ranges::sort(voters, [](const auto* a, const auto* b) { return a->id < b->id; });
    return voters;
}

std::vector<const NodeConfig*> Config::all_nodes() const {
    std::vector<const NodeConfig*> all;
    for (const auto* list : {&nodes, &departing}) {
        for (const NodeConfig& node : *list) all.push_back(&node);
    }
    return all;
}

// Nodes of all versions compare the hash of this text, so a file must always give the same bytes.
std::string Config::safety_settings() const {
    std::ostringstream out;
    for (const MeshTable& table : mesh_tables()) {
        if (table.name == "health") continue;  // Has one line, at the end.
        for (const auto& key : table.keys) {
            if (key.is_compared()) out << key.name << ' ' << key.value.text(*this) << '\n';
        }
    }
    for (const NodeConfig* voter : voters()) {
        out << "voter " << voter->id.value << compared_values(node_keys(), *voter) << '\n';
    }
    out << "election default" << compared_values(election_keys(), election) << '\n';
    for (const auto& [name, settings] : elections) {
        out << "election " << name.view() << compared_values(election_keys(), settings) << '\n';
    }
    for (const NodeConfig* voter : voters()) {
        for (const auto& [name, priority] : voter->priorities) {
            out << "priority of " << voter->name << " in " << name.view() << ' ' << priority.value << '\n';
        }
    }
    if (health.is_set()) out << "health" << compared_values(mesh_keys("health"), *this) << '\n';
    return out.str();
}

std::uint64_t Config::safety_hash() const { return protocol::fingerprint(safety_settings()); }

std::optional<PortRange> ephemeral_ports() {
    std::ifstream file{"/proc/sys/net/ipv4/ip_local_port_range"};
    PortRange range;
    return file >> range.first >> range.last ? std::optional{range} : std::nullopt;
}

std::expected<Config, ConfigErrors> parse(std::string_view text, const std::filesystem::path& file,
                                          std::optional<PortRange> ephemeral, Keys keys) {
    const auto document = parse_document(text);
    if (!document) {
        return std::unexpected{ConfigErrors{document.error()}};
    }
    ConfigErrors errors;
    Draft draft = read_sections(*document, errors);
    check_rules(draft, keys, errors);
    if (!errors.empty()) {
        sort_by_place(errors);
        return std::unexpected{std::move(errors)};
    }
    Collisions collisions = collisions_in(draft);
    if (!draft.config.is_for_workers) {
        draft.config.warnings = warnings_about(draft, ephemeral);
        draft.config.advice = advice_about(draft);
    }
    Config config = std::move(draft.config);
    config.collisions = std::move(collisions.certain);
    config.advice.append_range(collisions.possible);
    config.file = file;
    config.security.secret_key_dir = directory_meant(file.parent_path(), config.security.secret_key_dir.string());
    return config;
}

std::expected<std::string, ConfigError> read_file(const std::filesystem::path& file) {
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> stream{std::fopen(file.c_str(), "rb"), &std::fclose};
    if (!stream) {
        return std::unexpected{error_of_system("cannot be opened: ", errno)};
    }
    std::string text;
    std::array<char, 4096> block{};
    for (std::size_t got = block.size(); got == block.size() && text.size() <= max_file_bytes;) {
        got = std::fread(block.data(), 1, block.size(), stream.get());
        text.append(block.data(), got);
    }
    if (std::ferror(stream.get()) != 0) {
        return std::unexpected{error_of_system("cannot be read: ", errno)};
    }
    if (text.size() > max_file_bytes) {
        return std::unexpected{ConfigError{0, 0, "is larger than 4 MiB, too large for a configuration"}};
    }
    return text;
}

std::expected<Config, ConfigErrors> load(const std::filesystem::path& file) {
    const auto text = read_file(file);
    if (!text) {
        return std::unexpected{ConfigErrors{text.error()}};
    }
    auto parsed = parse(*text, file);
    if (!parsed && !has_usual_shape(*text)) {
        parsed.error().back().text += "; `bellwether init --hosts a,b,c` prints an example of a whole file";
    }
    return parsed;
}

}  // namespace bellwether::node
