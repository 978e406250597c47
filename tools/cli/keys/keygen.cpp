// bellwether keygen: creates the keys of one node or of a whole mesh, and replaces them step by step.
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "node/config/config.hpp"
#include "node/config/secret.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/keys/keyed_mesh.hpp"
#include "tools/cli/keys/keygen_steps.hpp"
#include "tools/cli/keys/keygen_workers.hpp"
#include "tools/cli/keys/new_secrets.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

using nlohmann::ordered_json;

struct KeygenOptions {
    std::string out;
    std::string mesh;
    std::string mode;  // Empty if not given.
    std::vector<std::string> new_key;
    std::vector<std::string> use_new_key;
    std::vector<std::string> drop_old_key;
    bool workers = false;
    bool json = false;
};

const std::map<std::string, node::SecurityMode> modes{{"accept", node::SecurityMode::accept},
                                                      {"serve", node::SecurityMode::serve},
                                                      {"enforce", node::SecurityMode::enforce}};

// The keys have been written by now, and a public key is shown only once. So if standard output cannot be written,
// print the report on stderr.
void put_line(const std::string& line, bool is_json = false) {
    try {
        static_cast<void>(is_json ? print_value(line) : print_line(line));
    } catch (const Failure& failure) {
        run::say_once(std::string{failure.what()} + "; the work itself is done, and its report follows here:");
        run::say(line);
    }
}

ordered_json to_json(const KeyedMesh& mesh, const KeygenReport& report) {
    ordered_json nodes = ordered_json::array();
    for (const NodeReport& node : report.nodes) {
        nodes.push_back({{"name", node.name},
                         {"changed", node.is_changed},
                         {"public_keys", mesh.key_holder(node.name).public_keys},
                         {"text", node.what}});
    }
    return {{"config", mesh.file().string()},
            {"changed", report.is_changed},
            {"mode", to_string(mesh.config().security.mode)},
            {"nodes", std::move(nodes)}};
}

void print_report(const KeyedMesh& mesh, const KeygenReport& report, bool json) {
    if (json) {
        put_line(json_line(to_json(mesh, report)), /*is_json=*/true);
        return;
    }
    for (const NodeReport& node : report.nodes) put_line(node.name + ": " + node.what);
    const std::string mode = node::quote(to_string(mesh.config().security.mode));
    put_line(mesh.file().string() + ": security.mode is " + mode + (report.is_changed ? "" : "; nothing was changed"));
    if (report.is_changed) put_line("next: " + report.next);
}

void print_report(const KeyedMesh& mesh, const WorkersReport& report, bool json) {
    if (json) {
        ordered_json object = to_json(mesh, report.keys);
        object["workers_file"] = report.file.string();
        object["next"] = report.next;
        put_line(json_line(object), /*is_json=*/true);
        return;
    }
    for (const NodeReport& node : report.keys.nodes) put_line(node.name + ": " + node.what);
    put_line(report.file.string() + ": " + report.what);
    put_line(report.keys.is_changed ? "next:" : "nothing was changed");
    for (std::size_t i = 0; i < report.next.size(); ++i) put_line("  " + std::to_string(i + 1) + ". " + report.next[i]);
}

KeygenReport take_step(KeyedMesh& mesh, const KeygenOptions& options) {
    if (!options.new_key.empty()) return add_new_keys(mesh, options.new_key);
    if (!options.use_new_key.empty()) return use_new_keys(mesh, options.use_new_key);
    if (!options.drop_old_key.empty()) return drop_old_keys(mesh, options.drop_old_key);
    return make_missing_keys(mesh, options.mode.empty() ? std::nullopt : std::optional{modes.at(options.mode)});
}

int make_pair(const KeygenOptions& options) {
    const std::string public_key = create_secret(options.out);
    put_line(
        options.json ? json_line(ordered_json{{"public_key", public_key}, {"secret_file", options.out}}) : public_key,
        options.json);
    return exit_done;
}

int run_keygen(const KeygenOptions& options) {
    if (options.mesh.empty() && options.out.empty()) {
        throw Failure{exit_bad_call, "use --mesh CONFIG for the keys of a mesh, or --out FILE for one key pair"};
    }
    if (options.mesh.empty()) return make_pair(options);
    if (options.workers && !options.mode.empty() && options.mode != "enforce") {
        throw Failure{exit_bad_call,
                      "--workers needs the mode enforce: take the step --mode " + options.mode + " without it"};
    }
    KeyedMesh mesh{options.mesh};
    if (options.workers) {
        print_report(mesh, prepare_workers(mesh, /*may_enforce=*/!options.mode.empty()), options.json);
    } else {
        print_report(mesh, take_step(mesh, options), options.json);
    }
    return exit_done;
}

// Adds the three steps of a key rotation, of which one can be used at a time.
void add_steps(CLI::App& keygen, CLI::Option& mesh, CLI::Option& mode, CLI::Option& workers, KeygenOptions& options) {
    CLI::App* steps = keygen.add_option_group("Rotation, one step at a time");
    const auto add = [&](const char* flag, std::vector<std::string>& names, const char* what) {
        CLI::Option* step = steps->add_option(flag, names, what);
        step->delimiter(',')->type_name("NAME,...")->needs(&mesh)->excludes(&mode, &workers);
    };
    add("--new-key", options.new_key, "Step 1: add a second public key of these nodes to the configuration");
    add("--use-new-key", options.use_new_key,
        "Step 2, on the host that has the new secret: replace the old secret with it. Drain a distant voter first, "
        "and undrain it when its links are up again");
    add("--drop-old-key", options.drop_old_key,
        "Step 3: remove the old public keys of these nodes from the configuration");
    steps->require_option(0, 1);
}

void add_options(CLI::App& keygen, KeygenOptions& options) {
    CLI::Option* out = keygen.add_option(
        "--out", options.out,
        "In place of CONFIG: create one key pair, write the secret to this file, and print the public key");
    CLI::Option* mesh =
        keygen.add_option("--mesh,--config,CONFIG", options.mesh,
                          "Create the key pairs that this configuration lacks, and write the public keys into it");
    out->type_name("FILE")->excludes(mesh);
    mesh->type_name("CONFIG");
    CLI::Option* mode = keygen.add_option("--mode", options.mode,
                                          "Set security.mode to accept, serve or enforce (default: enforce if it was "
                                          "off). A mesh that runs without keys needs all three, in this order");
    mode->check(CLI::IsMember(modes).description(""))->type_name("MODE")->needs(mesh);
    CLI::Option* workers = keygen.add_flag(
        "--workers", options.workers,
        "Also let the mesh serve workers: make their key, choose a port for each voter, and write workers.toml "
        "beside CONFIG, or bring it up to date");
    workers->needs(mesh);
    add_steps(keygen, *mesh, *mode, *workers, options);
    keygen.add_flag("--json", options.json, "Print one JSON object instead of text");
}

}  // namespace

void add_keygen(CLI::App& app, int& exit_status) {
    const auto options = std::make_shared<KeygenOptions>();
    CLI::App* keygen = app.add_subcommand("keygen", "Create the keys with which nodes authenticate each other");
    add_options(*keygen, *options);
    keygen->footer(
        "Secrets are written to secret_key_dir of the configuration as NAME.secret, with mode 0600. No secret is "
        "overwritten, and existing keys stay, so a repeated call changes nothing. docs/security.md has the steps for "
        "replacing a key; the key of the workers has the name `workers` there.\n"
        "A container that starts `with-worker` can take the files of a worker from the secret variable "
        "BELLWETHER_JOIN. Set it to the output of `tar -chf - workers.toml keys/workers.secret | gzip | base64 -w0`.\n"
        "Exit status: 0 done, 1 failed and nothing was changed, 2 wrong arguments or an error in the configuration.\n"
        "\n"
        "Examples:\n"
        "  bellwether keygen --mesh mesh.toml\n"
        "  bellwether keygen --mesh mesh.toml --workers\n"
        "  bellwether keygen --mesh mesh.toml --new-key alpha\n"
        "  bellwether keygen --out alpha.secret");
    keygen->callback([options, &exit_status] { exit_status = run_keygen(*options); });
}

}  // namespace bellwether::cli
