// The daemon that answers all questions of a reading command: one of this host, or a voter behind a URL.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <string>
#include <utility>
#include <variant>

#include "client/control.hpp"
#include "tools/cli/source/remote_voter.hpp"

namespace bellwether::cli {

class Source {
public:
    explicit Source(std::filesystem::path run_dir) : daemon_{std::move(run_dir)} {}
    explicit Source(RemoteVoter voter) : daemon_{std::move(voter)} {}

    // As client::ask().
    [[nodiscard]] std::expected<protocol::Frame, client::NoReply> ask(const protocol::ControlRequest& request,
                                                                      std::chrono::milliseconds timeout) const;

    // The run directory or the URL.
    [[nodiscard]] std::string place() const;

private:
    std::variant<std::filesystem::path, RemoteVoter> daemon_;
};

}  // namespace bellwether::cli
