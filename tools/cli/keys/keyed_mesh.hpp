// A configuration whose keys are to be changed. It is read, edited, and written back only if the result is valid.
#pragma once

#include <filesystem>
#include <string>

#include "node/config/config.hpp"
#include "tools/cli/setup/config_edit.hpp"

namespace bellwether::cli {

class KeyedMesh {
public:
    // Keys may be missing in the file. If it has other errors, prints them and throws Failure.
    explicit KeyedMesh(const std::filesystem::path& file);

    [[nodiscard]] const std::filesystem::path& file() const { return config_.file; }
    [[nodiscard]] const node::Config& config() const { return config_; }
    [[nodiscard]] const std::string& text() const { return text_; }
    // Throws Failure if there is no node of this name.
    [[nodiscard]] const node::NodeConfig& find(const std::string& name) const;
    // The same, but "workers" may stand for the workers of the mesh, which have keys as a node has.
    [[nodiscard]] node::NodeConfig key_holder(const std::string& name) const;

    // What write() would make of the configuration. Throws as that does.
    [[nodiscard]] node::Config after(const ConfigEdit& edit) const;
    // Returns whether the file has changed. Throws Failure, and writes nothing, if the result would not be valid.
    bool write(const ConfigEdit& edit);

private:
    std::string text_;
    node::Config config_;
};

}  // namespace bellwether::cli
