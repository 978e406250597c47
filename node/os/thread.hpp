// What an exception means on a thread other than the main loop (docs/internals/architecture.md#exceptions). Work that
// only reads or reports fails alone. All other work ends the process, because it may have left state half changed.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <optional>
#include <string>
#include <thread>
#include <utility>

namespace bellwether::node {

// The process ends right after a line that `is_last`, so that line must not wait in a queue.
using FailureLog = void (*)(const std::string& line, bool is_last);

inline void print_failure(const std::string& line, bool /*is_last*/) { std::fputs((line + '\n').c_str(), stderr); }

// The tools share this code and have no logger. The daemon puts its own here.
inline std::atomic<FailureLog> failure_log{print_failure};

// Returns the result of `work`. If that throws, ends the process without destructors, which would wait for this thread.
auto do_or_exit(const char* thread, const auto& work) noexcept {
    try {
        return work();
    } catch (const std::exception& error) {
        failure_log.load()(
            std::string{"the thread \""} + thread + "\" has failed, so the daemon exits: " + error.what(), true);
        std::_Exit(EXIT_FAILURE);
    }
}

// Throws std::system_error if no thread can start.
[[nodiscard]] std::thread start_thread(const char* name, auto life) {
    return std::thread{[name, life = std::move(life)] { do_or_exit(name, life); }};
}

// Work that fails is usually tried again soon, so a thread logs the same failure only once a minute.
inline void log_lone_failure(const std::string& line) {
    thread_local std::string last_line;
    thread_local std::chrono::steady_clock::time_point quiet_until;
    const auto now = std::chrono::steady_clock::now();
    if (std::exchange(last_line, line) == line && now < quiet_until) return;
    quiet_until = now + std::chrono::minutes{1};
    failure_log.load()(line, false);
}

// Only for work that reads or reports. If it throws, logs and returns "WHAT has failed: ERROR". The caller must pass
// that failure on, or try again.
[[nodiscard]] std::optional<std::string> try_alone(const char* what, const auto& work) {
    try {
        work();
        return std::nullopt;
    } catch (const std::exception& error) {
        std::string failure = std::string{what} + " has failed: " + error.what();
        log_lone_failure(failure);
        return failure;
    }
}

}  // namespace bellwether::node
