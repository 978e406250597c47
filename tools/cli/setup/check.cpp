// bellwether check: lists the errors of a configuration before a daemon is started with it.
#include <sys/stat.h>
#include <sys/types.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <future>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include <nlohmann/json.hpp>

#include "client/access.hpp"
#include "client/locate.hpp"
#include "node/config/config.hpp"
#include "node/config/host_names.hpp"
#include "node/config/known_ids.hpp"
#include "node/config/other_cluster.hpp"
#include "node/config/secret.hpp"
#include "node/config/setup.hpp"
#include "node/os/read_error.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/findings.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/keys/new_secrets.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/setup/heartbeat_size.hpp"
#include "tools/cli/setup/running_mesh.hpp"
#include "tools/cli/setup/workers_file.hpp"
#include "tools/cli/setup/write_time.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/terminal.hpp"

namespace bellwether::cli {

namespace {

using nlohmann::ordered_json;

struct CheckOptions {
    std::string file;
    // Its secret key must be on this host. If empty, all secret keys that are on this host are checked.
    std::string node;
    std::string state_dir = "/var/lib/bellwether";
    std::string run_dir;
    bool json = false;
};

// A closed output does not change the result of the check.
void print(std::string_view line) { static_cast<void>(print_line(line)); }

// The secret keys on this host.
struct Secrets {
    std::vector<std::string> good;  // Names of the nodes whose secret key is correct.
    // The user that must start the chosen node, because the secret key belongs to that user.
    std::optional<uid_t> user;
    node::ConfigErrors errors;
};

void print_json(const ordered_json& object) { static_cast<void>(print_value(json_line(object))); }

ordered_json to_json(const node::ConfigErrors& errors) {
    ordered_json list = ordered_json::array();
    for (const node::ConfigError& error : errors) {
        list.push_back({{"line", error.line}, {"column", error.column}, {"text", error.text}});
    }
    return list;
}

ordered_json to_json(const node::NodeConfig& node) {
    ordered_json object{{"name", node.name},   {"id", node.id.value},  {"role", to_string(node.role)},
                        {"priority", nullptr}, {"heartbeat", nullptr}, {"vote", nullptr}};
    // Observers have no priority and no endpoints, and the file of the workers names only the third.
    if (node.is_voter() && node.has_address()) {
        object["priority"] = node.priority.value;
        object["heartbeat"] = node.heartbeat.str();
        object["vote"] = node.vote.str();
    }
    if (node.is_voter() && node.workers.port != 0) object["workers"] = node.workers.str();
    return object;
}

ordered_json to_json(const node::Config& config, const Secrets& secrets) {
    ordered_json nodes = ordered_json::array();
    for (const node::NodeConfig& node : config.nodes) {
        nodes.push_back(to_json(node));
    }
    ordered_json object{{"cluster", config.cluster},
                        {"voters", config.voters().size()},
                        {"quorum", config.quorum()},
                        {"nodes", std::move(nodes)},
                        {"security", to_string(config.security.mode)},
                        {"secrets", secrets.good},
                        {"user", secrets.user ? ordered_json(*secrets.user) : ordered_json(nullptr)},
                        {"warnings", to_json(config.warnings)}};
    if (!config.is_for_workers)
        object["lease_ms"] = std::chrono::ceil<std::chrono::milliseconds>(config.params.lease).count();
    if (config.workers) object["max_workers"] = config.workers->max;
    if (config.is_for_workers) object["for_workers"] = true;
    return object;
}

std::string summary_of_security(const node::Config& config, const Secrets& secrets) {
    if (config.security.mode == node::SecurityMode::off) return "";
    std::string names;
    for (const std::string& name : secrets.good) names += (names.empty() ? "" : ", ") + name;
    const std::string mode =
        config.security.mode == node::SecurityMode::enforce
            ? "; all connections are encrypted"
            : "; security.mode \"" + std::string{to_string(config.security.mode)} + "\" still allows plain text";
    const std::string keys = secrets.good.size() == 1 ? "the secret key of " : "the secret keys of ";
    return mode + "; this host has " + (names.empty() ? "no secret key" : keys + names) +
           (secrets.user ? "; start the daemon as user " + client::user_name(*secrets.user) : "");
}

std::string summary(const node::Config& config, const Secrets& secrets) {
    const auto voters = config.voters();
    if (config.is_for_workers) {
        return config.cluster + ": the file of its workers, with " + protocol::amount(voters.size(), "voter") +
               summary_of_security(config, secrets);
    }
    const auto witnesses = std::ranges::count_if(voters, [](const auto* v) { return v->priority.value == 0; });
    std::string text = config.cluster + ": " + protocol::amount(voters.size(), "voter");
    if (witnesses > 0) {
        text += " (" + std::to_string(witnesses) + " of them may not lead)";
    }
    if (const std::size_t observers = config.nodes.size() - voters.size(); observers > 0) {
        text += ", " + protocol::amount(observers, "observer");
    }
    if (config.workers) text += ", up to " + protocol::amount(config.workers->max, "worker");
    return text + ", quorum " + std::to_string(config.quorum()) + ", survives " +
           protocol::amount(config.survivable_failures(), "failure") + summary_of_security(config, secrets);
}

// A secret key that this user cannot see counts as missing.
bool is_here(const std::filesystem::path& secret) {
    std::error_code error;
    return std::filesystem::exists(std::filesystem::symlink_status(secret, error));
}

// Checks the secret keys that are on this host; each key should be on one host only. The key of `node` must be here.
Secrets look_at_secrets(const node::Config& config, const std::string& node) {
    Secrets secrets;
    for (const node::NodeConfig& each : config.nodes) {
        const std::filesystem::path file = node::secret_file(config, each);
        if (each.public_keys.empty() || (each.name != node && !is_here(file))) continue;
        const uid_t owner = expected_owner(file);
        const auto pair = node::read_key_pair_of(config, each, owner);
        pair ? secrets.good.push_back(each.name) : node::report(secrets.errors, {}, pair.error());
        if (each.name == node) secrets.user = owner;
    }
    return secrets;
}

// The same for the key of the workers. Their own file does not have its public key.
void look_at_secret_of_workers(const node::Config& config, bool is_needed, Secrets& secrets) {
    const std::filesystem::path file = node::workers_secret_file(config);
    if (!is_needed && !is_here(file)) return;
    const uid_t owner = expected_owner(file);
    const std::string name{node::workers_key_name};
    const auto pair = config.workers ? node::read_key_pair_of(
                                           config, {.name = name, .public_keys = config.workers->public_keys}, owner)
                                     : node::read_key_pair(file, owner);
    pair ? secrets.good.push_back(name) : node::report(secrets.errors, {}, pair.error());
    if (is_needed) secrets.user = owner;
}

// A user with write access to the directory could remove a secret key, though not replace it by one with the right
// owner.
void warn_of_open_directory(node::Config& config) {
    const std::filesystem::path& directory = config.security.secret_key_dir;
    struct stat status{};
    if (config.security.mode == node::SecurityMode::off || ::stat(directory.c_str(), &status) != 0) return;
    if (!S_ISDIR(status.st_mode) || (status.st_mode & 0022U) == 0) return;
    node::report(config.warnings, {},
                 "security.secret_key_dir: " + directory.string() +
                     " is writable by other users, who could replace or remove a secret key: set its mode to 0700");
}

// Does nothing if there is no state directory on this host, or if this user may not write to it.
void warn_of_disk(node::Config& config, const std::string& directory) {
    using std::chrono::milliseconds;
    const auto time = time_of_write(directory);
    if (!time) {
        const std::error_code why = time.error();
        if (why != std::errc::no_space_on_device && why != std::errc::read_only_file_system) return;
        return node::report(config.warnings, {},
                            "cannot write to the state directory " + directory + ": " + why.message() +
                                ": a daemon with its state there does not start");
    }
    const auto lease = std::chrono::duration_cast<milliseconds>(config.params.lease);
    if (*time < lease) return;
    const auto ms = [](auto span) {
        return std::to_string(std::chrono::duration_cast<milliseconds>(span).count()) + " ms";
    };
    node::report(config.warnings, {},
                 "timing.lease: a write in " + directory + " takes " + ms(*time) +
                     ", which is not shorter than the lease of " + ms(lease) +
                     ", so votes of this host come too late; use a faster disk, or a lease of " + ms(3 * *time));
}

void warn_of_large_heartbeats(node::Config& config) {
    if (const std::string sentence = protocol::about_packets(heartbeat_size(config)); !sentence.empty()) {
        node::report(config.warnings, {}, sentence);
    }
}

// A lookup cannot be interrupted, so each has a thread. A name server that does not answer then costs only a second.
void warn_of_ipv6_names(node::Config& config) {
    std::vector<std::future<std::string>> answers;
    for (const node::NodeConfig& each : config.nodes) {
        for (const std::string& name : node::names_that_need_ipv4(each)) {
            std::packaged_task<std::string()> lookup{
                [each, name] { return node::warning_of_ipv6(each, name, node::addresses_of_name(name)); }};
            std::future<std::string> answer = lookup.get_future();
            try {
                std::thread{std::move(lookup)}.detach();
            } catch (const std::system_error&) {
                continue;  // A host without a free thread can still check the file.
            }
            answers.push_back(std::move(answer));
        }
    }
    const auto give_up_at = std::chrono::steady_clock::now() + std::chrono::seconds{1};
    for (std::future<std::string>& answer : answers) {
        if (answer.wait_until(give_up_at) != std::future_status::ready) continue;
        if (const std::string warning = answer.get(); !warning.empty()) node::report(config.warnings, {}, warning);
    }
}

void warn_of_workers_file(node::Config& config) {
    if (!config.workers || !is_workers_file_outdated(config)) return;
    node::report(
        config.warnings, {},
        workers_file_of(config).string() + " does not have the voters of this file: " + step_to_update_workers(config));
}

void print_each(const std::string& file, const node::ConfigErrors& errors, const char* kind) {
    for (const node::ConfigError& error : errors) {
        std::cerr << node::to_line(file, {error.line, error.column, kind + error.text}) << '\n';
    }
}

int refuse(const CheckOptions& options, const node::ConfigErrors& errors) {
    if (options.json) {
        print_json({{"mistakes", to_json(errors)}});
    } else {
        print_each(options.file, errors, "");
    }
    return exit_bad_call;
}

// These messages already contain the name of their file.
int refuse(const CheckOptions& options, const Secrets& secrets) {
    if (options.json) {
        print_json({{"mistakes", to_json(secrets.errors)}});
    } else {
        for (const node::ConfigError& error : secrets.errors) complain(error.text);
    }
    return exit_bad_call;
}

int accept(const CheckOptions& options, const node::Config& config, const Secrets& secrets) {
    if (options.json) {
        print_json(to_json(config, secrets));
    } else {
        print_each(options.file, config.warnings, "warning: ");
        print(summary(config, secrets));
    }
    return exit_done;
}

// Any user may check a file, but only the user of the daemon and root can read the state.
node::KnownIds readable_ids(const std::filesystem::path& state) {
    try {
        return node::KnownIds::read(state);
    } catch (const node::ReadError& failure) {
        if (node::is_failure_of_host(failure.error())) throw;
        return {};
    }
}

// What a daemon of this mesh would refuse the file for, if one runs on this host or has its state here.
node::ConfigErrors dangers_here(const node::Config& config, const CheckOptions& options,
                                const std::optional<node::PresentMesh>& mesh) {
    for (const node::NodeConfig& each : config.nodes) {
        const auto known = readable_ids(std::filesystem::path{options.state_dir} / config.cluster / each.name);
        if (const auto objection = known.objection(config, each)) return {{0, 0, *objection}};
        if (const auto objection = node::objection_to_new_cluster(options.state_dir, config, each))
            return {{0, 0, *objection}};
    }
    node::ConfigErrors errors;
    for (const std::string& danger : mesh ? node::dangers_of(config, *mesh) : std::vector<std::string>{}) {
        node::report(errors, {}, danger);
    }
    return errors;
}

// The daemon runs as the owner of its state. If its sockets have the group now, it can give them that group again.
std::optional<node::ConfigError> group_obstacle_here(const node::Config& config, const CheckOptions& options) {
    const auto gid = node::find_group(config.local.group);
    struct stat found{};
    for (const auto& directory :
         options.run_dir.empty() ? client::nodes_here() : client::nodes_below(options.run_dir)) {
        const bool is_of_mesh = directory.parent_path().filename() == config.cluster;
        if (is_of_mesh && ::stat(directory.c_str(), &found) == 0 && found.st_gid == gid) return std::nullopt;
    }
    for (const node::NodeConfig& each : config.nodes) {
        const auto state = std::filesystem::path{options.state_dir} / config.cluster / each.name;
        if (::stat(state.c_str(), &found) != 0 || (!options.node.empty() && options.node != each.name)) continue;
        if (auto obstacle = node::group_obstacle(config, found.st_uid)) return obstacle;
    }
    return std::nullopt;
}

// As when an installer asks before it restarts the daemon.
bool is_user_of_node(const node::Config& config, const CheckOptions& options) {
    struct stat found{};
    const auto state = std::filesystem::path{options.state_dir} / config.cluster / options.node;
    return !options.node.empty() && ::stat(state.c_str(), &found) == 0 && found.st_uid == ::geteuid();
}

// A worker has no state, and takes the voters and the timing from the mesh.
int check_for_workers(const CheckOptions& options, const node::Config& config) {
    Secrets secrets;
    look_at_secret_of_workers(config, !options.node.empty(), secrets);
    return secrets.errors.empty() ? accept(options, config, secrets) : refuse(options, secrets);
}

int run_check(const CheckOptions& options) {
    auto loaded = node::load(options.file);
    if (!loaded) return refuse(options, loaded.error());
    auto& config = *loaded;
    if (!config.collisions.empty()) return refuse(options, config.collisions);
    // Problems of this host are only warnings, because the file may be meant for other hosts or users.
    node::ConfigErrors here = node::errors_on_this_host(config);
    if (auto obstacle = group_obstacle_here(config, options)) here.push_back(std::move(*obstacle));
    if (!here.empty() && is_user_of_node(config, options)) return refuse(options, here);
    config.warnings.append_range(here);
    config.warnings.append_range(config.advice);
    warn_of_open_directory(config);
    if (!options.node.empty() && !may_run(config, options.node)) {
        return refuse(options, node::ConfigErrors{{0, 0, has_no_node(config, options.node)}});
    }
    if (config.is_for_workers) return check_for_workers(options, config);
    warn_of_disk(config, options.state_dir);
    warn_of_large_heartbeats(config);
    warn_of_ipv6_names(config);
    warn_of_workers_file(config);
    const auto mesh = running_mesh(config, options.run_dir);
    if (const auto warning = mesh ? node::warning_of_two_meshes(config, *mesh) : std::nullopt)
        node::report(config.warnings, {}, *warning);
    node::sort_by_place(config.warnings);
    if (const node::ConfigErrors dangers = dangers_here(config, options, mesh); !dangers.empty()) {
        return refuse(options, dangers);
    }
    Secrets secrets = look_at_secrets(config, options.node);
    if (config.workers && options.node.empty()) look_at_secret_of_workers(config, /*is_needed=*/false, secrets);
    return secrets.errors.empty() ? accept(options, config, secrets) : refuse(options, secrets);
}

}  // namespace

void add_check(CLI::App& app, int& exit_status) {
    const auto options = std::make_shared<CheckOptions>();
    CLI::App* check = app.add_subcommand("check", "Check a configuration file and list its errors");
    check->add_option("--config,--mesh,CONFIG", options->file, "Configuration file of the mesh, or of its workers")
        ->required();
    check->add_option("--node", options->node, "Node or worker that will run on this host: its secret key must be here")
        ->type_name("NAME");
    check
        ->add_option("--state-dir", options->state_dir,
                     "State directory of the daemon: refuse ids that contradict it; warn if a disk write there fails, "
                     "or takes as long as a lease")
        ->type_name("DIR");
    check
        ->add_option("--run-dir", options->run_dir,
                     "Run directory of a daemon of this mesh: refuse a file that would cut the mesh from itself; "
                     "default: any daemon on this host")
        ->type_name("DIR");
    check->add_flag("--json", options->json, "Print one JSON object instead of text");
    check->footer(
        "Also checks the secret keys on this host: whether only their owner may read them, and whether each fits the "
        "public key of its node.\n"
        "Exit status: 0 if there are no errors, 2 if there are. Warnings do not count as errors.\n"
        "\n"
        "Example:\n"
        "  bellwether check mesh.toml && scp mesh.toml host2:/etc/bellwether/");
    check->callback([options, &exit_status] { exit_status = run_check(*options); });
}

}  // namespace bellwether::cli
