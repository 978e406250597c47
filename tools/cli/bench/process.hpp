// A program that runs beside this one, and never outlives it.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

namespace bellwether::bench {

// Start it on the main thread: the kernel kills it when the thread that started it ends.
class Process {
public:
    // `words` are the path of the program and its arguments. What it prints is appended to `log`. Throws
    // std::system_error.
    Process(const std::vector<std::string>& words, const std::filesystem::path& log);
    ~Process() { kill(); }
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;

    [[nodiscard]] pid_t pid() const { return pid_; }
    void send(int signal) const;
    // Returns false if it still runs after that time. Interrupted by signals.
    [[nodiscard]] bool has_ended(std::chrono::milliseconds within = {}) const;
    void kill();  // With SIGKILL; returns when it has ended.

private:
    pid_t pid_{};
};

}  // namespace bellwether::bench
