// Adds nodes to a configuration file and removes them. The file and the secret keys change together or not at all.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "node/config/config.hpp"
#include "node/os/descriptor.hpp"
#include "tools/cli/keys/keyed_mesh.hpp"
#include "tools/cli/keys/new_secrets.hpp"

namespace bellwether::cli {

// All functions throw Failure.
class MemberEdit {
public:
    explicit MemberEdit(const std::filesystem::path& file);

    [[nodiscard]] const node::Config& before() const { return original_.config(); }
    [[nodiscard]] const node::Config& after() const { return config_; }

    // Takes [NAME=]HOST[:PORT] and returns the name. The name of an observer makes that one a voter.
    std::string add(const std::string& host, node::Role role, std::optional<std::uint16_t> priority);
    // A voter only becomes an observer, because the others must hear it until they have taken it off their list.
    void remove(const std::string& name, bool is_lost);

    void write();

private:
    void take(std::string text);
    [[nodiscard]] std::string make_key(const std::string& name);
    void give_ports_for_workers();

    node::Descriptor lock_;  // Two calls at once would give out the same id.
    KeyedMesh original_;
    std::string text_;
    node::Config config_;
    NewSecrets secrets_;
};

}  // namespace bellwether::cli
