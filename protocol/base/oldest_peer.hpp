// Which versions of the daemon a node still hears (15.3).
#pragma once

#include <string>
#include <string_view>

namespace bellwether::protocol {

// The minor release before this one. tools/cut_release.sh sets it.
inline constexpr std::string_view oldest_peer = "0.16.0";

// `version` is that of a heartbeat. One without a number is too old.
[[nodiscard]] bool is_too_old(std::string_view version);

// "a (version 0.9.0)"
[[nodiscard]] std::string with_version(std::string_view host, std::string_view version);

// "this version works only with VERSION or later"
[[nodiscard]] std::string why_it_is_too_old();

// The two ways out for a mesh that has such a voter.
[[nodiscard]] std::string remedy_for_old_voters();

}  // namespace bellwether::protocol
