#include "tools/cli/source/source.hpp"

namespace bellwether::cli {

std::expected<protocol::Frame, client::NoReply> Source::ask(const protocol::ControlRequest& request,
                                                            std::chrono::milliseconds timeout) const {
    if (const auto* run_dir = std::get_if<std::filesystem::path>(&daemon_)) {
        auto answer = client::ask(*run_dir, request, timeout);
        if (auto* none = std::get_if<client::NoReply>(&answer)) return std::unexpected{std::move(*none)};
        return std::get<protocol::Frame>(std::move(answer));
    }
    try {
        return std::get<RemoteVoter>(daemon_).ask(request, timeout);
    } catch (const HttpError& error) {
        return std::unexpected{client::NoReply{client::NoReply::Why::no_daemon, error.what()}};
    }
}

std::string Source::place() const {
    const auto* voter = std::get_if<RemoteVoter>(&daemon_);
    return voter == nullptr ? std::get<std::filesystem::path>(daemon_).string() : voter->port.str();
}

}  // namespace bellwether::cli
