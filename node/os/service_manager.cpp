#include "node/os/service_manager.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <cstdint>
#include <cstdlib>

#include "node/os/descriptor_passing.hpp"
#include "node/os/unix_address.hpp"

namespace bellwether::node {

namespace {

std::string_view environment_value(const char* name) {
    const char* value = std::getenv(name);
    return value == nullptr ? std::string_view{} : value;
}

std::int64_t environment_number(const char* name) {
    std::int64_t number = 0;
    const std::string_view text = environment_value(name);
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

std::optional<protocol::Duration> watchdog_of_environment() {
    const std::int64_t pid = environment_number("WATCHDOG_PID");
    const std::chrono::microseconds interval{environment_number("WATCHDOG_USEC")};
    if (interval.count() <= 0 || interval > std::chrono::years{1} || (pid != 0 && pid != ::getpid())) return {};
    return interval;
}

}  // namespace

ServiceManager::ServiceManager() : address_{environment_value("NOTIFY_SOCKET")}, watchdog_{watchdog_of_environment()} {
    if (!address_.empty()) socket_ = Descriptor{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
}

bool ServiceManager::tell(std::string_view words) const {
    const UnixAddress to{address_};
    return listens() && ::sendto(socket_.get(), words.data(), words.size(), MSG_NOSIGNAL, to.get(), to.size()) >= 0;
}

// As sd_notify_barrier(3): the manager closes the descriptor that comes with the message.
void ServiceManager::wait_until_read(std::chrono::milliseconds patience) const {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return;
    const Descriptor kept{ends[0]};
    Descriptor sent{ends[1]};
    const UnixAddress to{address_};
    send_with_descriptor(socket_.get(), "BARRIER=1", sent.get(), &to);
    sent = Descriptor{};
    pollfd item{.fd = kept.get(), .events = POLLIN, .revents = 0};
    (void)::poll(&item, 1, static_cast<int>(patience.count()));
}

}  // namespace bellwether::node
