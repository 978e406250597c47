#include "tools/cli/setup/workers_file.hpp"

#include <algorithm>
#include <system_error>
#include <utility>
#include <variant>

#include "node/config/document.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/setup/config_edit.hpp"

namespace bellwether::cli {

namespace {

using node::Config;
using node::NodeConfig;

constexpr std::string_view workers_file_comment =
    R"(# All workers share this file: `bellwetherd workers.toml`. They also need workers.secret in the folder of the keys.
# You may add [local], [http] and [health]. The voters supply all other settings.
# `bellwether keygen --mesh FILE --workers` brings the [[voter]] tables up to date, and keeps the rest.
)";

// As the file of the mesh has it, so that a relative path also holds on the workers.
std::string secret_key_dir_in(std::string_view mesh_text) {
    const auto document = node::parse_document(mesh_text);
    const node::Entry* security = document.value().find("security");
    const node::Entry* entry =
        security == nullptr ? nullptr : std::get<node::Table>(security->value.data).find("secret_key_dir");
    if (entry == nullptr) return node::Security{}.secret_key_dir.string();
    std::string escaped;
    for (const char c : std::get<std::string>(entry->value.data)) {
        if (c == '"' || c == '\\') escaped += '\\';
        escaped += c;
    }
    return escaped;
}

bool is_for_workers_of(const Config& workers, const Config& mesh) {
    return workers.is_for_workers && workers.cluster == mesh.cluster;
}

bool has_voters_of(const Config& workers, const Config& mesh) {
    return std::ranges::equal(workers.voters(), mesh.voters(), [](const NodeConfig* a, const NodeConfig* b) {
        return voter_lines(*a) == voter_lines(*b);
    });
}

Config old_workers(const Config& mesh, const std::string& text) {
    const std::filesystem::path file = workers_file_of(mesh);
    auto parsed = node::parse(text, file, node::ephemeral_ports(), node::Keys::to_come);
    if (!parsed) {
        throw Failure{exit_bad_call, node::to_line(file, parsed.error().front()) +
                                         "; correct that file, or move it away to get a new one"};
    }
    if (!is_for_workers_of(*parsed, mesh)) {
        throw Failure{exit_no, file.string() + " is not the file of the workers of " + node::quote(mesh.cluster) +
                                   ", and is kept: rename it, or give each mesh a folder of its own"};
    }
    return *std::move(parsed);
}

bool is_toml(const std::string& text) { return node::parse_document(text).has_value(); }

}  // namespace

std::filesystem::path workers_file_of(const Config& mesh) { return mesh.file.parent_path() / "workers.toml"; }

std::string new_workers_text(const Config& mesh, std::string_view mesh_text) {
    std::string text{workers_file_comment};
    text +=
        "cluster = \"" + mesh.cluster + "\"\n\n[security]\nsecret_key_dir = \"" + secret_key_dir_in(mesh_text) + "\"\n";
    for (const NodeConfig* voter : mesh.voters()) {
        text += "\n[[voter]]\n";
        for (const std::string& line : voter_lines(*voter)) text += line + '\n';
    }
    return text;
}

std::string updated_workers_text(const Config& mesh, const std::string& text) {
    const Config old = old_workers(mesh, text);
    const auto give_up = [&] {
        return Failure{exit_no, old.file.string() + " cannot be edited automatically: move it away to get a new one"};
    };
    std::string updated = text;
    const auto take = [&](std::string next) {
        if (!is_toml(next)) throw give_up();
        updated = std::move(next);
    };
    for (const NodeConfig* voter : mesh.voters()) {
        const NodeConfig* known = old.find(voter->name);
        take(known == nullptr ? with_node(updated, voter_lines(*voter)) : with_voter(updated, *known, *voter));
    }
    for (const NodeConfig& known : old.nodes) {
        const NodeConfig* node = mesh.find(known.name);
        if (node == nullptr || !node->is_voter()) take(without_voter(updated, known.name));
    }
    const auto result = node::parse(updated, old.file);
    if (!result || !has_voters_of(*result, mesh)) throw give_up();
    return updated;
}

bool is_workers_file_outdated(const Config& mesh) {
    // Reading a pipe could block.
    if (std::error_code ignored; !std::filesystem::is_regular_file(workers_file_of(mesh), ignored)) return false;
    const auto workers = node::load(workers_file_of(mesh));
    return workers && is_for_workers_of(*workers, mesh) && !has_voters_of(*workers, mesh);
}

std::string step_to_update_workers(const Config& mesh) {
    return "run `bellwether keygen --mesh " + mesh.file.string() + " --workers`, and give new workers the new " +
           workers_file_of(mesh).string();
}

}  // namespace bellwether::cli
