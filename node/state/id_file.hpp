// Keeps the ids that a node has seen in its state directory, so that a start refuses what a reload would refuse.
#pragma once

#include <filesystem>
#include <vector>

#include "node/config/config.hpp"
#include "node/config/known_ids.hpp"

namespace bellwether::node {

class IdFile {
public:
    // Only reads. Throws WrongCall if the configuration contradicts the file, unless the operator renumbers on purpose.
    // Throws ReadError if the file cannot be read.
    IdFile(std::filesystem::path state, const Config& config, const NodeConfig& self, bool may_renumber);

    [[nodiscard]] const std::vector<NodeConfig>& nodes() const { return known_.nodes; }

    // Waits for the disk if there is news. Only logs a failure: the state file decides whether a disk is fit for use.
    void remember(const Config& config, const NodeConfig& self);

private:
    std::filesystem::path state_;
    KnownIds known_;
};

}  // namespace bellwether::node
