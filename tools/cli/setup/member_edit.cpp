#include "tools/cli/setup/member_edit.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cstdio>
#include <sstream>
#include <utility>
#include <vector>

#include "node/config/difference.hpp"
#include "node/config/reader.hpp"
#include "node/config/secret.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/setup/config_edit.hpp"
#include "tools/cli/setup/new_host.hpp"
#include "tools/cli/setup/whole_file.hpp"
#include "tools/cli/setup/worker_ports.hpp"

namespace bellwether::cli {

namespace {

// The directory, because the file is replaced. Some file systems have no locks.
node::Descriptor lock_directory_of(const std::filesystem::path& file) {
    node::Descriptor directory{::open((file.parent_path() / ".").c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (directory) (void)::flock(directory.get(), LOCK_EX);
    return directory;
}

std::string note_of_removal(const node::NodeConfig& gone) {
    return "# id = " + std::to_string(gone.id.value) + " belonged to " + gone.name +
           ". Keep this line, so that `bellwether member add` does not use the id again.";
}

// Counts those notes, and nodes that were commented out.
std::size_t unused_id(const node::Config& config, const std::string& text) {
    constexpr unsigned last_id = 65535;
    unsigned highest = 0;
    for (const node::NodeConfig& each : config.nodes) highest = std::max<unsigned>(highest, each.id.value);
    std::istringstream lines{text};
    for (std::string line; std::getline(lines, line);) {
        unsigned id = 0;
        if (std::sscanf(line.c_str(), " %*[#] id = %6u", &id) == 1 && id <= last_id) highest = std::max(highest, id);
    }
    if (highest == last_id) throw Failure{exit_no, "the file has had the highest id, 65535: add the node by hand"};
    return highest + 1;
}

// Below all that may lead, so that a new host does not take over.
std::uint16_t lowest_priority(const node::Config& config) {
    int lowest = protocol::max_priority;
    for (const node::NodeConfig* voter : config.voters()) {
        if (voter->priority.value > 0) lowest = std::min<int>(lowest, voter->priority.value);
    }
    return static_cast<std::uint16_t>(std::max(1, lowest > 10 ? lowest - 10 : lowest - 1));
}

// That of the other hosts, or the next free one on a host that has nodes already.
std::uint32_t usual_port(const node::Config& config, const std::string& address) {
    std::uint32_t port = config.voters().front()->heartbeat.port;
    for (const node::NodeConfig& each : config.nodes) {
        if (each.vote.host == address || (node::is_loopback(each.vote.host) && node::is_loopback(address))) {
            port = std::max({port, each.heartbeat.port + 1U, each.vote.port + 1U, each.workers.port + 1U,
                             each.http ? each.http->port + 1U : 0U});
        }
    }
    return port;
}

Host host_to_add(const node::Config& config, const std::string& text, std::size_t id) {
    auto parsed = parse_host(text, id - 1);
    if (!parsed) throw Failure{exit_bad_call, parsed.error().why};
    Host host = *std::move(parsed);
    if (!node::is_name(host.name, node::max_node_name)) {
        throw Failure{exit_bad_call,
                      "the name " + node::quote(host.name) + " must be 1 to 32 of [a-zA-Z0-9_-]: write NAME=HOST"};
    }
    const bool is_on_one_host = std::ranges::all_of(
        config.voters(), [](const node::NodeConfig* voter) { return node::is_loopback(voter->vote.host); });
    if (is_on_one_host && host.address == host.name) host.address = "127.0.0.1";
    if (is_on_one_host != node::is_loopback(host.address)) {
        throw Failure{exit_bad_call, node::quote(text) + " and the other nodes could not reach each other, because " +
                                         (is_on_one_host ? "they are" : "it is") +
                                         " on loopback: use addresses of the network"};
    }
    if (host.port == 0) host.port = usual_port(config, host.address);
    return host;
}

}  // namespace

MemberEdit::MemberEdit(const std::filesystem::path& file)
    : lock_{lock_directory_of(file)}, original_{file}, text_{original_.text()}, config_{original_.config()} {}

std::string MemberEdit::add(const std::string& host, node::Role role, std::optional<std::uint16_t> priority) {
    if (const node::NodeConfig* old = config_.find(host);
        old != nullptr && !old->is_voter() && role == node::Role::voter && !priority) {
        take(with_role(text_, host, role));
        give_ports_for_workers();
        return host;
    }
    const std::size_t id = unused_id(config_, text_);
    const Host added = host_to_add(config_, host, id);
    if (config_.find(added.name) != nullptr) {
        throw Failure{exit_no, config_.file.string() + " has a node " + added.name +
                                   " already: edit its settings in the file, or choose another name with NAME=HOST"};
    }
    if (config_.workers && added.name == node::workers_key_name) {
        throw Failure{exit_no, "workers.secret is the key of the workers: choose another name with NAME=HOST"};
    }
    std::vector<std::string> lines = node_lines(added, id, priority.value_or(lowest_priority(config_)));
    if (role == node::Role::observer) lines.emplace_back("role = \"observer\"");
    if (config_.security.mode != node::SecurityMode::off)
        lines.push_back("public_key = " + node::quote(make_key(added.name)));
    take(with_node(text_, lines));
    give_ports_for_workers();
    return added.name;
}

void MemberEdit::give_ports_for_workers() {
    if (!config_.workers) return;
    take(edited(text_, {.mode = {}, .public_keys = {}, .workers = missing_ports(config_, node::ephemeral_ports())}));
}

std::string MemberEdit::make_key(const std::string& name) {
    const std::filesystem::path secret = node::secret_file(config_, {.name = name});
    if (std::filesystem::exists(secret)) {
        throw Failure{
            exit_no,
            secret.string() +
                " exists, and an earlier host may still have it: unless a node uses it, move it away, so that " + name +
                " gets a new key"};
    }
    secrets_.make_directory(config_.security.secret_key_dir);
    return secrets_.create(secret);
}

void MemberEdit::remove(const std::string& name, bool is_lost) {
    const node::NodeConfig& leaving = original_.find(name);
    if (config_.find(name) == nullptr) return;  // It was named twice.
    if (leaving.is_voter() && config_.voters() == std::vector{config_.find(name)}) {
        throw Failure{exit_no, name + " is the last voter: add another one first"};
    }
    if (leaving.is_voter() && !is_lost) return take(with_role(text_, name, node::Role::observer));
    const node::Config with_it = config_;
    take(without_node(text_, name, note_of_removal(leaving)));
    // TOML can be written in many ways, and a line may have held more than this node.
    if (node::differences(with_it, config_).size() != 1) {
        throw Failure{exit_no, config_.file.string() + " cannot be edited automatically: remove " + name + " by hand"};
    }
}

// ConfigErrors are told without their lines, because the user never sees this text.
void MemberEdit::take(std::string text) {
    auto parsed = node::parse(text, config_.file, node::ephemeral_ports(), node::Keys::to_come);
    if (!parsed) {
        throw Failure{exit_no,
                      config_.file.string() + " is unchanged, as it would be wrong: " + parsed.error().front().text};
    }
    config_ = *std::move(parsed);
    text_ = std::move(text);
}

void MemberEdit::write() {
    replace_file(config_.file, text_);
    secrets_.keep();
}

}  // namespace bellwether::cli
