#include "tools/cli/options/daemon_options.hpp"

#include <cstdio>
#include <cstdlib>
#include <utility>
#include <variant>

#include "client/control.hpp"
#include "client/locate.hpp"
#include "node/config/join_variable.hpp"
#include "protocol/workers/names.hpp"
#include "tools/cli/exit_status.hpp"

namespace bellwether::cli {

void add_daemon_options(CLI::App& app, DaemonOptions& options) {
    const std::string group = "Choosing the daemon (not needed if only one runs on this host)";
    app.add_option("--run-dir", options.run_dir,
                   "Run directory of the node, which contains control.sock, or a parent directory; if several nodes "
                   "are below it, --node chooses one")
        ->envname("BELLWETHER_RUN_DIR")
        ->type_name("DIR")
        ->group(group);
    app.add_option("--config", options.config, "Configuration file of the mesh, with --node; or that of the workers")
        ->type_name("FILE")
        ->group(group);
    app.add_option("--node", options.node, "Name of the node or worker")->type_name("NAME")->group(group);
}

protocol::ElectionName parse_election(const std::string& option, const std::string& text) {
    if (const auto name = protocol::ElectionName::parse(text)) return *name;
    if (option == "ELECTION" && text.find_first_of(":/.") != std::string::npos) {
        const bool is_address = text.contains(':');
        throw CLI::ValidationError{option, "\"" + text + "\" is no valid name of an election; " +
                                               (is_address ? "`bellwether status --url http://HOST:PORT` asks a voter"
                                                           : "for the file of a mesh, use --config FILE")};
    }
    throw CLI::ValidationError{option,
                               "\"" + text + "\" is no valid name: use 1 to 64 of the characters a-z A-Z 0-9 _ -"};
}

void add_election_option(CLI::App& app, protocol::ElectionName& election) {
    const auto take = [&election](const std::string& text) { election = parse_election("--election", text); };
    app.add_option_function<std::string>("--election", take, "Name of the election")
        ->type_name("NAME")
        ->default_str("\"default\"");
}

void add_election_options(CLI::App& app, ElectionOptions& options) {
    add_daemon_options(app, options.daemon);
    add_election_option(app, options.election);
}

CLI::Option* add_election_argument(CLI::App& app, protocol::ElectionName& election) {
    const auto take = [&election](const std::string& text) { election = parse_election("ELECTION", text); };
    return app.add_option_function<std::string>("ELECTION", take, "The same as --election")
        ->type_name("")
        ->excludes("--election");
}

bool names_election(const CLI::App& app) { return app.count("--election") + app.count("ELECTION") > 0; }

node::Config load_config(const std::string& file) {
    auto loaded = node::load(file);
    if (!loaded) {
        for (const auto& error : loaded.error()) std::fprintf(stderr, "%s\n", node::to_line(file, error).c_str());
        throw Failure{exit_bad_call, ""};
    }
    return *std::move(loaded);
}

void require_mesh(const node::Config& config) {
    if (!config.is_for_workers) return;
    throw Failure{
        exit_bad_call,
        config.file.string() + " is the file of the workers: name the file of the mesh, which has [[node]] tables"};
}

bool may_run(const node::Config& config, const std::string& name) {
    return config.is_for_workers ? protocol::is_worker_name(name) && !name.starts_with('.')
                                 : config.find(name) != nullptr;
}

std::string has_no_node(const node::Config& config, const std::string& name) {
    if (config.is_for_workers) {
        return "is for workers, and " + node::quote(name) +
               " is no name of one: use 1 to 63 of [a-zA-Z0-9._-], with no dot at the start";
    }
    std::string names;
    for (const node::NodeConfig& each : config.nodes) names += (names.empty() ? "" : ", ") + each.name;
    return "has no node " + node::quote(name) + "; it has " + names;
}

namespace {

void check_node(const node::Config& config, const std::string& name, bool any) {
    if (name.empty() && (any || config.is_for_workers)) return;
    if (name.empty()) throw Failure{exit_bad_call, "--config needs --node here: name the node whose daemon you mean"};
    if (!may_run(config, name)) {
        throw Failure{exit_bad_call, config.file.string() + " " + has_no_node(config, name)};
    }
}

// The variable may have been exported long ago, for another node.
std::string origin_of(const std::string& run_dir) {
    const char* variable = std::getenv("BELLWETHER_RUN_DIR");
    return variable != nullptr && !run_dir.empty() && run_dir == variable ? ", which BELLWETHER_RUN_DIR names" : "";
}

// The run directory may be that of another node on this host, beside which the wanted one has its own. Empty if not.
std::filesystem::path node_beside(const DaemonOptions& options) {
    if (options.run_dir.empty() || options.node.empty()) return {};
    for (const std::filesystem::path& other : client::nodes_below(options.run_dir)) {
        std::filesystem::path beside = other.parent_path() / options.node;
        if (!client::why_not_reachable(beside)) return beside;
    }
    return {};
}

std::string way_to_node(const DaemonOptions& options) {
    if (options.run_dir.empty() || options.node.empty()) return "";
    if (const std::filesystem::path beside = node_beside(options); !beside.empty())
        return "; to ask " + options.node + ", add --run-dir " + beside.string();
    return "; run this on the host of " + options.node + ", or name its directory with --run-dir if it runs here";
}

std::filesystem::path locate(const DaemonOptions& options, bool any) {
    client::Wanted wanted{.run_dir = {}, .cluster = {}, .node = {}, .any = any};
    if (!options.run_dir.empty()) wanted.run_dir = options.run_dir;
    if (!options.node.empty()) wanted.node = options.node;
    if (!options.config.empty()) {
        const node::Config config = load_config(options.config);
        check_node(config, options.node, any);
        wanted.cluster = config.cluster;
    }
    auto located = client::locate(wanted);
    if (const auto* missing = std::get_if<client::NotFound>(&located)) {
        using Why = client::NotFound::Why;
        if (missing->why == Why::forbidden) throw NoAccess{missing->text};
        if (missing->why == Why::ambiguous) throw Failure{exit_bad_call, missing->text};
        // With a wrong name, a worker may run all the same: `docker exec` gets the variable, too.
        const bool lacks_worker = node::has_join_variable() && !wanted.node && !wanted.cluster;
        const std::string text = missing->text + origin_of(options.run_dir) + way_to_node(options);
        throw Failure{exit_no_daemon, lacks_worker ? text + "; " + node::join_needs_with_worker : text};
    }
    // With a cluster and a node, the answer is where that daemon would run, whether it does or not.
    std::filesystem::path found = std::get<std::filesystem::path>(std::move(located));
    if (wanted.cluster && client::why_not_reachable(found) &&
        node_beside(options).parent_path().filename() == *wanted.cluster) {
        throw Failure{exit_no_daemon,
                      "no node " + options.node + " at or below " + places_searched(options) + way_to_node(options)};
    }
    return found;
}

}  // namespace

std::filesystem::path locate_daemon(const DaemonOptions& options) { return locate(options, false); }

std::filesystem::path locate_any_daemon(const DaemonOptions& options) { return locate(options, true); }

std::string places_searched(const DaemonOptions& options) {
    if (!options.run_dir.empty()) return options.run_dir + origin_of(options.run_dir);
    std::string places;
    for (const std::filesystem::path& base : client::default_run_bases()) {
        places += (places.empty() ? "" : ", ") + base.string();
    }
    return places;
}

}  // namespace bellwether::cli
