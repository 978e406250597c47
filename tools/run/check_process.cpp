#include "tools/run/check_process.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <string>
#include <system_error>

#include "node/health/check_run.hpp"
#include "node/health/health_watch.hpp"

namespace bellwether::run {

using protocol::Condition;
using protocol::Health;

namespace {

// The life of the process. `run` sends nothing, so its end of the socket is readable when `run` has ended.
[[noreturn]] void watch(const node::HealthCheck& check, int channel) {
    ::setpgid(0, 0);  // Keys of the terminal are for `run`.
    constexpr int own = STDERR_FILENO + 1;
    if (channel != own) ::dup2(channel, own);
    ::close_range(own + 1, ~0U, 0);  // Else the guardian would not notice that `run` has ended.
    node::adopt_orphans_of_checks();
    node::watch_health(check, Health::unsure, own, [](const Condition& condition) {
        const std::string packet = static_cast<char>(condition.health) + condition.text;
        (void)::send(own, packet.data(), packet.size(), MSG_NOSIGNAL);
    });
    ::_exit(0);
}

}  // namespace

CheckProcess::CheckProcess(const node::HealthCheck& check) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        throw std::system_error(errno, std::generic_category(), "socketpair");
    }
    channel_ = node::Descriptor{ends[0]};
    const node::Descriptor its_end{ends[1]};
    const pid_t pid = ::fork();
    if (pid < 0) throw std::system_error(errno, std::generic_category(), "fork");
    if (pid == 0) watch(check, its_end.get());
}

std::optional<Condition> CheckProcess::next() {
    if (is_dead()) return std::nullopt;
    std::array<char, 1 + protocol::max_check_text> packet{};
    const auto size = ::recv(channel_.get(), packet.data(), packet.size(), MSG_DONTWAIT);
    if (size > 0) {
        condition_ = {.health = static_cast<Health>(packet.front()),
                      .text = std::string{packet.data() + 1, static_cast<std::size_t>(size) - 1}};
        return condition_;
    }
    if (size == 0 || (errno != EAGAIN && errno != EINTR)) channel_ = node::Descriptor{};
    return std::nullopt;
}

}  // namespace bellwether::run
