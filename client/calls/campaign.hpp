// Checks the name and the options of a call, and makes the campaign that asks the daemon for them.
#pragma once

#include <chrono>
#include <expected>
#include <string_view>

#include "client/bellwether.hpp"
#include "protocol/messages/session_messages.hpp"

namespace bellwether::calls {

using Campaign = protocol::session::Campaign;

[[nodiscard]] std::expected<Campaign, Error> campaign_of_service(std::string_view name, const Options& options);
[[nodiscard]] std::expected<Campaign, Error> campaign_of_lock(std::string_view name, const Options& options);
[[nodiscard]] std::expected<Campaign, Error> campaign_of_job(std::string_view name, std::chrono::seconds per,
                                                             const Options& options);
[[nodiscard]] std::expected<Campaign, Error> campaign_of_set(std::string_view name, int count, const Options& options);

}  // namespace bellwether::calls
