#include "protocol/base/oldest_peer.hpp"

#include <array>
#include <charconv>

#include "protocol/base/advice.hpp"

namespace bellwether::protocol {

namespace {

std::array<unsigned, 2> major_and_minor(std::string_view version) {
    std::array<unsigned, 2> numbers{};
    const char* end = version.data() + version.size();
    const char* dot = std::from_chars(version.data(), end, numbers[0]).ptr;
    if (dot != end) std::from_chars(dot + 1, end, numbers[1]);
    return numbers;
}

}  // namespace

bool is_too_old(std::string_view version) { return major_and_minor(version) < major_and_minor(oldest_peer); }

std::string with_version(std::string_view host, std::string_view version) {
    return std::string{host} + (version.empty() ? " (no version)" : " (version " + std::string{version} + ")");
}

std::string why_it_is_too_old() { return "this version works only with " + std::string{oldest_peer} + " or later"; }

std::string remedy_for_old_voters() {
    return "bring all hosts to " + std::string{oldest_peer} +
           " first, the newer ones too, one release at a time, and upgrade from there. Or stop all daemons, which "
           "stops all work, and start them with the new version. See " +
           manual::too_old;
}

}  // namespace bellwether::protocol
