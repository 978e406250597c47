// Shared by the subcommands whose order holds for the whole mesh, and names a service, a set, a shard or a job.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "protocol/messages/local_messages.hpp"
#include "protocol/status/status.hpp"
#include "tools/cli/options/daemon_options.hpp"

namespace bellwether::cli {

struct MeshOrderOptions {
    DaemonOptions daemon;
    std::vector<protocol::ElectionName> names;
    bool json{};
};

// Adds NAME, the options that choose a daemon, and --json. Returns NAME, which may be given several times.
CLI::Option* add_mesh_order_options(CLI::App& app, MeshOrderOptions& options);

// Each function throws Failure if the daemon is not reached, or does not answer.
class MeshOrder {
public:
    explicit MeshOrder(const MeshOrderOptions& options);

    [[nodiscard]] protocol::Status status() const;
    [[nodiscard]] protocol::ControlReply ask(protocol::ControlRequest request) const;
    // Asks for many names at a time, and makes each request just before it is sent. The replies are in their order.
    using RequestFor = std::function<protocol::ControlRequest(const protocol::ElectionName&)>;
    [[nodiscard]] std::vector<protocol::ControlReply> ask_for_each(const RequestFor& request_for) const;
    [[nodiscard]] int report(const protocol::ControlReply& reply) const;  // Returns the exit status.
    // With the nearest name; nothing if the mesh, its history or the file knows this one.
    [[nodiscard]] std::optional<protocol::ControlReply> refusal_of_unknown(const protocol::Status& status,
                                                                           const protocol::ElectionName& name) const;

private:
    MeshOrderOptions options_;
    std::filesystem::path run_dir_;
};

// The person at the keyboard, also behind sudo. It is only a label.
[[nodiscard]] std::string name_of_user();

}  // namespace bellwether::cli
