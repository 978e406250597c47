#include "client/calls/voice.hpp"

#include <poll.h>
#include <unistd.h>

#include <cstdio>
#include <new>

namespace bellwether::calls {

namespace {

constexpr int status_of_stuck = 121;  // As of `bellwether run`.
constexpr int last_word_ms = 500;  // A standard error that blocks holds up the exit so long.

}  // namespace

void Voice::say(const std::string& text) const noexcept try {
    if (log_) return log_(line(text));
    (void)std::fputs((line(text) + '\n').c_str(), stderr);
} catch (const std::bad_alloc&) {
    // The work matters more than the line.
}

void Voice::say(Locked& locked, const std::string& text) const {
    const Unlocked unlocked{locked};
    say(text);
}

void Voice::say(Locked& locked, const std::string& text, const std::exception_ptr& error) const {
    const Unlocked unlocked{locked};
    try {
        std::rethrow_exception(error);
    } catch (const std::exception& known) {
        say(text + ": " + known.what());
    } catch (...) {
        say(text);
    }
}

void Voice::exit_as_stuck(const std::string& text) const noexcept {
    try {
        thread_without_signals([last = line("ending the process: " + text) + '\n'] {
            [[maybe_unused]] const auto written = ::write(STDERR_FILENO, last.data(), last.size());
            ::_exit(status_of_stuck);
        }).detach();
        ::poll(nullptr, 0, last_word_ms);
    } catch (const std::exception&) {
        // The exit status says it, too.
    }
    ::_exit(status_of_stuck);
}

}  // namespace bellwether::calls
