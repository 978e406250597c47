#include "tools/run/check_process.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <string>
#include <string_view>
#include <system_error>

#include "node/health/check_run.hpp"
#include "node/health/health_watch.hpp"
#include "tools/run/say.hpp"

namespace bellwether::run {

using protocol::Condition;
using protocol::Health;

namespace {

// The life of the process. `run` sends nothing, so its end of the socket is readable when `run` has ended.
void watch(const node::HealthCheck& check, int channel) {
    constexpr int own = STDERR_FILENO + 1;
    if (channel != own) ::dup2(channel, own);
    node::close_from(own + 1);  // Else the guardian would not notice that `run` has ended.
    node::adopt_orphans_of_checks();
    node::watch_health(check, Health::unsure, own, [](const Condition& condition) {
        const std::string packet = static_cast<char>(condition.health) + condition.text;
        (void)::send(own, packet.data(), packet.size(), MSG_NOSIGNAL);
    });
}

}  // namespace

void hide_check(const std::string& check, std::span<char*> arguments) {
    std::string_view before;
    for (char* argument : arguments) {
        const std::string_view word{argument};
        if (word == "--") break;
        if ((before == "--check" && word == check) || word == "--check=" + check) {
            std::fill_n(argument + word.size() - check.size(), check.size(), '.');
        }
        before = word;
    }
    if (!check.contains("pgrep") || check.contains('[')) return;
    std::ifstream parent{"/proc/" + std::to_string(::getppid()) + "/cmdline"};
    for (std::string word; std::getline(parent, word, '\0');) {
        if (!word.contains(check)) continue;
        return say(
            "warning: the program that started `run` has the check among its arguments, where pgrep -f finds it: "
            "write the pattern as in [n]ginx");
    }
}

CheckProcess::CheckProcess(const node::HealthCheck& check)
    : child_{node::Child::fork([&](node::Descriptor channel) { watch(check, channel.release()); })} {}

std::optional<Condition> CheckProcess::next() {
    if (is_dead()) return std::nullopt;
    std::array<char, 1 + protocol::max_check_text> packet{};
    const auto size = ::recv(child_.channel.get(), packet.data(), packet.size(), MSG_DONTWAIT);
    if (size > 0) {
        condition_ = {.health = static_cast<Health>(packet.front()),
                      .text = std::string{packet.data() + 1, static_cast<std::size_t>(size) - 1}};
        has_passed_ |= condition_.health == Health::passes;
        return condition_;
    }
    if (size == 0 || (errno != EAGAIN && errno != EINTR)) child_.channel = node::Descriptor{};
    return std::nullopt;
}

}  // namespace bellwether::run
