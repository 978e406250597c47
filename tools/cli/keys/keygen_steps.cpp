#include "tools/cli/keys/keygen_steps.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "node/config/difference.hpp"
#include "node/config/secret.hpp"
#include "protocol/base/advice.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/keys/new_secrets.hpp"
#include "tools/cli/setup/whole_file.hpp"
#include "tools/cli/setup/workers_file.hpp"

namespace bellwether::cli {

namespace {

using node::NodeConfig;
using std::filesystem::path;

path secret_of(const KeyedMesh& mesh, const NodeConfig& node) { return node::secret_file(mesh.config(), node); }

path next_secret_of(const KeyedMesh& mesh, const NodeConfig& node) { return secret_of(mesh, node).string() + ".next"; }

// A broken symbolic link counts as a file, too.
bool is_there(const path& file) {
    std::error_code error;
    const auto status = std::filesystem::symlink_status(file, error);
    if (std::filesystem::status_known(status)) return std::filesystem::exists(status);
    throw Failure{exit_no, file.string() + ": cannot be looked for: " + error.message() +
                               ": run this as the owner of the secrets, or as root"};
}

std::string public_key_in(const path& secret) {
    auto pair = node::read_key_pair(secret, expected_owner(secret));
    if (!pair) throw Failure{exit_no, pair.error()};
    return pair->public_key;
}

// Returns nothing if the secret key is not on this host.
std::optional<std::string> public_key_here(const path& secret) {
    return is_there(secret) ? std::optional{public_key_in(secret)} : std::nullopt;
}

bool lists(const NodeConfig& node, const std::string& key) { return std::ranges::contains(node.public_keys, key); }

NodeReport report_of_listed(const KeyedMesh& mesh, const NodeConfig& node) {
    const path secret = secret_of(mesh, node);
    const auto here = public_key_here(secret);
    if (!here) return {node.name, "has a key; there is no " + secret.string() + ", so it is left alone"};
    if (!lists(node, *here)) {
        throw Failure{exit_no, secret.string() + ": its public key is " + node::quote(*here) +
                                   ", which is no public_key of " + node.name + " in " + mesh.file().string() +
                                   ": add it there, or move the file away"};
    }
    return {node.name, "has a key, its secret is " + secret.string()};
}

// If a secret key exists already, an earlier call was interrupted before it wrote the public key.
NodeReport give_key(const KeyedMesh& mesh, const NodeConfig& node, NewSecrets& secrets, ConfigEdit& edit) {
    const path secret = secret_of(mesh, node);
    if (const auto here = public_key_here(secret)) {
        edit.public_keys[node.name] = {*here};
        return {node.name, "its secret was in " + secret.string() + ", its public key is written now", true};
    }
    edit.public_keys[node.name] = {secrets.create(secret)};
    return {node.name, "new key, its secret is " + secret.string(), true};
}

// Turns security on if it is off, and otherwise keeps the mode, unless the user wants another one.
std::optional<node::SecurityMode> mode_to_write(const KeyedMesh& mesh, std::optional<node::SecurityMode> wanted) {
    const node::SecurityMode now = mesh.config().security.mode;
    const auto then = wanted.value_or(now == node::SecurityMode::off ? node::SecurityMode::enforce : now);
    return then == now ? std::nullopt : std::optional{then};
}

// Returns the keys of a node with one more at the end.
std::vector<std::string> with(const NodeConfig& node, const std::string& key) {
    std::vector<std::string> keys = node.public_keys;
    keys.push_back(key);
    return keys;
}

void require_key(const KeyedMesh& mesh, const NodeConfig& node) {
    if (!node.public_keys.empty()) return;
    throw Failure{exit_no, node.name + " has no key yet: `bellwether keygen --mesh " + mesh.file().string() +
                               "` makes its first one"};
}

NodeReport add_new_key(const KeyedMesh& mesh, const NodeConfig& node, NewSecrets& secrets, ConfigEdit& edit) {
    require_key(mesh, node);
    const path secret = next_secret_of(mesh, node);
    const auto here = public_key_here(secret);
    if (here && lists(node, *here)) return {node.name, "has a new key already, its secret is " + secret.string()};
    if (!here && node.public_keys.size() > 1) return {node.name, "has a new key already beside an old one"};
    edit.public_keys[node.name] = with(node, here ? *here : secrets.create(secret));
    return {node.name, "new key beside the old one, its secret is " + secret.string(), true};
}

// Throws unless the node's new secret key is on this host, or is already in use.
void require_new_key(const KeyedMesh& mesh, const NodeConfig& node) {
    require_key(mesh, node);
    const path next = next_secret_of(mesh, node);
    const auto waiting = public_key_here(next);
    if (waiting && !lists(node, *waiting)) {
        throw Failure{exit_no, next.string() + ": its public key is " + node::quote(*waiting) +
                                   ", which is no public_key of " + node.name + " in " + mesh.file().string() +
                                   ": the other nodes would refuse it; add it there first"};
    }
    if (!waiting && public_key_here(secret_of(mesh, node)) != node.public_keys.back()) {
        throw Failure{exit_no, "there is no " + next.string() +
                                   ": take this step after --new-key, on the host that has the secret of " + node.name +
                                   "; only if that file is lost, and its host does not use the new key yet, remove the "
                                   "last public_key of " +
                                   node.name + " from " + mesh.file().string() + " and start again with --new-key"};
    }
}

// If root runs this on the host of a service, the service's user must still be able to read the new key.
void keep_owner(const KeyedMesh& mesh, const NodeConfig& node) {
    const path next = next_secret_of(mesh, node);
    if (is_there(next)) belong_like(next, secret_of(mesh, node));
}

NodeReport use_new_key(const KeyedMesh& mesh, const NodeConfig& node) {
    const path next = next_secret_of(mesh, node);
    const path secret = secret_of(mesh, node);
    if (!is_there(next)) return {node.name, "uses its newest key"};
    rename_file(next, secret);
    return {node.name, "its new secret is " + secret.string() + " now, the old one is gone", true};
}

NodeReport drop_old_key(const KeyedMesh& mesh, const NodeConfig& node, ConfigEdit& edit) {
    if (node.public_keys.size() < 2) return {node.name, "has no second key"};
    const std::string& newest = node.public_keys.back();
    const auto here = public_key_here(secret_of(mesh, node));
    if (is_there(next_secret_of(mesh, node)) || (here && *here != newest)) {
        throw Failure{exit_no, node.name + " does not use its newest key yet, according to " +
                                   secret_of(mesh, node).parent_path().string() + ": first run --use-new-key " +
                                   node.name};
    }
    edit.public_keys[node.name] = {newest};
    const std::string unseen =
        "; the secret of " + node.name + " is not on this host, so make sure that its host already uses the new key";
    return {node.name, "only its newest key is left, " + newest + (here ? "" : unseen), true};
}

const std::string bring = "copy it to every host and run `bellwether reload` there; ";

std::string with_commas(const std::vector<std::string>& names) {
    std::string all;
    for (const std::string& name : names) all += (all.empty() ? "" : ",") + name;
    return all;
}

bool is_for_workers(const KeyedMesh& mesh, const std::vector<std::string>& names) {
    return mesh.config().workers && names == std::vector{std::string{node::workers_key_name}};
}

}  // namespace

NodeReport provide_key(const KeyedMesh& mesh, const NodeConfig& node, NewSecrets& secrets, ConfigEdit& edit) {
    return node.public_keys.empty() ? give_key(mesh, node, secrets, edit) : report_of_listed(mesh, node);
}

KeygenReport make_missing_keys(KeyedMesh& mesh, std::optional<node::SecurityMode> mode) {
    KeygenReport report;
    ConfigEdit edit;
    NewSecrets secrets;
    secrets.make_directory(mesh.config().security.secret_key_dir);
    for (const NodeConfig& node : mesh.config().nodes) report.nodes.push_back(provide_key(mesh, node, secrets, edit));
    edit.mode = mode_to_write(mesh, mode);
    const bool splits_mesh = edit.mode && !node::can_talk(mesh.config().security.mode, *edit.mode);
    report.is_changed = mesh.write(edit);
    secrets.keep();
    const bool has_new_keys = !edit.public_keys.empty();
    report.next = has_new_keys
                      ? "copy " + mesh.file().string() +
                            " to every host, and each secret only to the host of its node, with mode 0600 and owned "
                            "by the user of the daemon"
                      : bring + "that says how to restart the daemons";
    if (splits_mesh) {
        report.next +=
            std::string{". If the mesh runs already, restarts in turn would split it: see "} + protocol::manual::modes;
    }
    return report;
}

KeygenReport add_new_keys(KeyedMesh& mesh, const std::vector<std::string>& names) {
    KeygenReport report;
    ConfigEdit edit;
    NewSecrets secrets;
    secrets.make_directory(mesh.config().security.secret_key_dir);
    for (const std::string& name : names) {
        report.nodes.push_back(add_new_key(mesh, mesh.key_holder(name), secrets, edit));
    }
    report.is_changed = mesh.write(edit);
    secrets.keep();
    report.next =
        bring +
        "then, on the host that has the old secret (move the new one there if it is another host), run --use-new-key " +
        with_commas(names);
    if (is_for_workers(mesh, names)) {
        report.next = bring + "then run --use-new-key workers here";
    } else if (mesh.config().workers) {
        report.next += "; before that, " + step_to_update_workers(mesh.config());
    }
    if (!is_for_workers(mesh, names)) {
        report.next +=
            ". If a voter is distant from the others, as in another region, run `bellwether drain` there before "
            "--use-new-key: the new key closes its links, which can kill its work";
    }
    return report;
}

KeygenReport use_new_keys(const KeyedMesh& mesh, const std::vector<std::string>& names) {
    KeygenReport report;
    // Check the secret keys of all nodes before the first one is replaced, because an old key cannot be restored.
    for (const std::string& name : names) require_new_key(mesh, mesh.key_holder(name));
    for (const std::string& name : names) keep_owner(mesh, mesh.key_holder(name));
    for (const std::string& name : names) {
        report.nodes.push_back(use_new_key(mesh, mesh.key_holder(name)));
        report.is_changed = report.is_changed || report.nodes.back().is_changed;
    }
    report.next =
        "run `bellwether reload` on that host, and before that `bellwether drain` if it is a distant voter; let "
        "two leases pass, wait for all links with `bellwether status --wait 2m`, undrain it, and run --drop-old-key " +
        with_commas(names);
    if (is_for_workers(mesh, names)) {
        report.next =
            "give " + node::workers_secret_file(mesh.config()).string() +
            " to all workers, and reload them, or drain and replace them. Drain a distant worker before "
            "its reload, too. When `bellwether workers` shows none with the old key, run --drop-old-key workers";
    }
    return report;
}

KeygenReport drop_old_keys(KeyedMesh& mesh, const std::vector<std::string>& names) {
    KeygenReport report;
    ConfigEdit edit;
    for (const std::string& name : names) {
        report.nodes.push_back(drop_old_key(mesh, mesh.key_holder(name), edit));
    }
    report.is_changed = mesh.write(edit);
    report.next = bring + "after that the old key is refused";
    if (mesh.config().workers && !is_for_workers(mesh, names))
        report.next += "; " + step_to_update_workers(mesh.config());
    return report;
}

}  // namespace bellwether::cli
