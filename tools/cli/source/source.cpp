#include "tools/cli/source/source.hpp"

namespace bellwether::cli {

std::variant<protocol::Frame, client::NoReply> Source::ask(const protocol::ControlRequest& request,
                                                           std::chrono::milliseconds timeout) const {
    const auto* voter = std::get_if<RemoteVoter>(&daemon_);
    if (voter == nullptr) return client::ask(std::get<std::filesystem::path>(daemon_), request, timeout);
    try {
        return voter->ask(request, timeout);
    } catch (const HttpError& error) {
        return client::NoReply{client::NoReply::Why::no_daemon, error.what()};
    }
}

std::string Source::place() const {
    const auto* voter = std::get_if<RemoteVoter>(&daemon_);
    return voter == nullptr ? std::get<std::filesystem::path>(daemon_).string() : voter->port.str();
}

}  // namespace bellwether::cli
