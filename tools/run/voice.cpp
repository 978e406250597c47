#include "tools/run/voice.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <string_view>
#include <utility>

#include "client/clock.hpp"
#include "protocol/base/wording.hpp"
#include "tools/run/say.hpp"

namespace bellwether::run {

namespace {

constexpr std::size_t most_unwritten = std::size_t{256} << 10U;
constexpr int patience_at_the_end_ms = 1000;

bool has_room(int wait_ms) {
    pollfd item{.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    return ::poll(&item, 1, wait_ms) > 0;
}

// A command may take the room between poll() and write(). O_NONBLOCK would change stderr for the commands, too, so a
// timer interrupts a write that blocks. It sends SIGCHLD, because the other signals belong to the commands. Returns the
// number of bytes that need no other try.
std::size_t write_briefly(std::string_view text) {
    sigevent event{};
    event.sigev_notify = SIGEV_SIGNAL;
    event.sigev_signo = SIGCHLD;
    timer_t timer{};
    const bool has_timer = ::timer_create(CLOCK_MONOTONIC, &event, &timer) == 0;
    struct sigaction interrupt{};
    struct sigaction before{};
    interrupt.sa_handler = [](int) {};
    ::sigaction(SIGCHLD, &interrupt, &before);
    const timespec moment{.tv_sec = 0, .tv_nsec = 2'000'000};
    const itimerspec ticking{.it_interval = moment, .it_value = moment};
    if (has_timer) ::timer_settime(timer, 0, &ticking, nullptr);
    const ssize_t written = ::write(STDERR_FILENO, text.data(), text.size());
    const bool may_succeed_later = errno == EINTR || errno == EAGAIN;
    if (has_timer) ::timer_delete(timer);
    ::sigaction(SIGCHLD, &before, nullptr);
    if (written >= 0) return static_cast<std::size_t>(written);
    return may_succeed_later ? 0 : text.size();
}

}  // namespace

Voice::~Voice() {
    while (!unwritten_.empty() && has_room(patience_at_the_end_ms)) flush();
}

void Voice::say(const std::string& text) {
    if (dropped_ > 0 || unwritten_.size() >= most_unwritten) {
        ++dropped_;
        return;
    }
    unwritten_ += line_of(text);
    flush();
}

void Voice::say_at_most_every(protocol::Duration span, const std::string& text) {
    const protocol::Time now = client::now();
    const auto [said, is_new] = said_at_.try_emplace(text, now);
    if (!is_new && now - said->second < span) return;
    said->second = now;
    say(text);
}

int Voice::fd() const { return unwritten_.empty() ? -1 : STDERR_FILENO; }

// One write for each line, so that the output of a command does not tear it.
void Voice::flush() {
    while (!unwritten_.empty() && has_room(0)) {
        const std::string_view line = std::string_view{unwritten_}.substr(0, unwritten_.find('\n') + 1);
        const std::size_t done = write_briefly(line);
        if (done == 0) return;
        unwritten_.erase(0, done);
        if (!unwritten_.empty() || dropped_ == 0) continue;
        unwritten_ =
            line_of(protocol::amount(std::exchange(dropped_, 0), "message") + " lost, because stderr was not read");
    }
}

}  // namespace bellwether::run
