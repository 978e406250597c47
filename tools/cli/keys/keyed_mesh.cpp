#include "tools/cli/keys/keyed_mesh.hpp"

#include <cstdio>
#include <utility>

#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/setup/whole_file.hpp"

namespace bellwether::cli {

namespace {

[[noreturn]] void refuse(const std::filesystem::path& file, const node::ConfigErrors& errors) {
    for (const node::ConfigError& error : errors) std::fprintf(stderr, "%s\n", node::to_line(file, error).c_str());
    throw Failure{exit_bad_call, ""};
}

node::Config parse(const std::string& text, const std::filesystem::path& file, node::Keys keys) {
    auto parsed = node::parse(text, file, node::ephemeral_ports(), keys);
    if (!parsed) refuse(file, parsed.error());
    return *std::move(parsed);
}

node::NodeConfig workers_of(const node::Config& config) {
    return {.name = std::string{node::workers_key_name},
            .public_keys = config.workers.value_or(node::Workers{}).public_keys};
}

// Checks that the edited configuration has the wanted mode, keys and endpoints.
bool says(const node::Config& config, const ConfigEdit& edit) {
    bool is_said = !edit.mode || config.security.mode == *edit.mode;
    for (const auto& [name, keys] : edit.public_keys) {
        const node::NodeConfig* node = config.find(name);
        is_said = is_said && (node != nullptr ? *node : workers_of(config)).public_keys == keys;
    }
    for (const auto& [name, endpoint] : edit.workers) is_said = is_said && config.find(name)->workers == endpoint;
    return is_said;
}

}  // namespace

KeyedMesh::KeyedMesh(const std::filesystem::path& file) {
    auto text = node::read_file(file);
    if (!text) refuse(file, {text.error()});
    text_ = *std::move(text);
    config_ = parse(text_, file, node::Keys::to_come);
    require_mesh(config_);
}

const node::NodeConfig& KeyedMesh::find(const std::string& name) const {
    const node::NodeConfig* found = config_.find(name);
    if (found == nullptr) throw Failure{exit_bad_call, file().string() + " " + has_no_node(config_, name)};
    return *found;
}

node::NodeConfig KeyedMesh::key_holder(const std::string& name) const {
    return config_.workers && name == node::workers_key_name ? workers_of(config_) : find(name);
}

node::Config KeyedMesh::after(const ConfigEdit& edit) const {
    node::Config config = parse(edited(text_, edit), file(), node::Keys::needed);
    if (!says(config, edit)) {
        throw Failure{exit_no, file().string() + " cannot be edited automatically: write mode and public_key by hand"};
    }
    return config;
}

bool KeyedMesh::write(const ConfigEdit& edit) {
    node::Config config = after(edit);
    const std::string text = edited(text_, edit);
    const bool is_different = text != text_;
    if (is_different) replace_file(file(), text);
    text_ = text;
    config_ = std::move(config);
    return is_different;
}

}  // namespace bellwether::cli
