#include "node/os/service_manager.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <utility>

#include "node/os/descriptor_passing.hpp"
#include "node/os/unix_address.hpp"

namespace bellwether::node {

namespace {

std::string_view environment_value(const char* name) {
    const char* value = std::getenv(name);
    return value == nullptr ? std::string_view{} : value;
}

// Nothing unless the whole text is a number.
std::optional<std::uint64_t> whole_number(std::string_view text) {
    std::uint64_t number = 0;
    const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc{} && rest == text.data() + text.size() ? std::optional{number} : std::nullopt;
}

}  // namespace

std::string request_for_time(protocol::Duration time) {
    return "EXTEND_TIMEOUT_USEC=" + std::to_string(time / std::chrono::microseconds{1});
}

bool names_this_process(const char* variable) {
    return whole_number(environment_value(variable)) == static_cast<std::uint64_t>(::getpid());
}

ServiceManager::ServiceManager() : ServiceManager{std::string{environment_value("NOTIFY_SOCKET")}} { read_watchdog(); }

ServiceManager::ServiceManager(std::string address) : address_{std::move(address)} {
    if (!address_.empty()) socket_ = Descriptor{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
}

void ServiceManager::read_watchdog() {
    constexpr std::uint64_t shortest = 1000;
    constexpr std::uint64_t longest = std::chrono::microseconds{std::chrono::years{1}}.count();
    const std::string interval{environment_value("WATCHDOG_USEC")};
    const std::string pid{environment_value("WATCHDOG_PID")};
    const auto microseconds = whole_number(interval);
    if (interval.empty() || microseconds == 0U) return;
    if (!microseconds || *microseconds < shortest || *microseconds > longest) {
        why_not_fed_ = "WATCHDOG_USEC is \"" + interval +
                       "\", but must be a number of microseconds from 1 ms to a year, such as 10000000 for 10 s";
    } else if (!pid.empty() && !whole_number(pid)) {
        why_not_fed_ = "WATCHDOG_PID is \"" + pid + "\", but must be the number of a process";
    } else if (!pid.empty() && whole_number(pid) != 0U && !names_this_process("WATCHDOG_PID")) {
        why_not_fed_ = "WATCHDOG_PID names process " + pid +
                       ", not this one; if that is the start script of the unit, let it start this program with exec";
    } else {
        watchdog_ = std::chrono::microseconds{*microseconds};
        if (address_.empty()) why_not_fed_ = "WATCHDOG_USEC is set, but NOTIFY_SOCKET is not";
    }
}

std::optional<std::string> ServiceManager::warning() const {
    if (why_not_fed_.empty()) return std::nullopt;
    return "cannot feed the watchdog of the unit: " + why_not_fed_;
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
