// The daemon as a process: its signals and its limits.
#pragma once

#include <optional>

#include "node/os/descriptor.hpp"

namespace bellwether::node {

// Opens /dev/null for standard input, output or error if one of them is closed. Otherwise the next file that is opened
// would get its number, and log lines or errors would be written into that file. Call this before any file is opened.
void open_standard_descriptors();

// Sets the umask and the log for failures of threads, raises the limit of descriptors, seeds rand() and limits malloc
// to one arena. Call this before the first thread starts. Throws std::system_error.
void prepare_process();

// Protects the memory of the process: no core dump, and no debugger except root's. Call this before a secret is read.
void close_memory();

// Makes SIGTERM, SIGINT, SIGQUIT, SIGHUP and SIGCONT available through a descriptor. Blocks them in this thread and in
// all threads that it starts later. Ignores other signals that would end the process without being the result of a
// fault, because log rotation, exporters and timers may send them to any daemon.
class Signals {
public:
    Signals();  // Throws std::system_error.
    ~Signals();
    Signals(const Signals&) = delete;
    Signals& operator=(const Signals&) = delete;

    [[nodiscard]] int fd() const { return descriptor_.get(); }
    [[nodiscard]] std::optional<int> take() const;  // The number of the next signal; nothing if there is none.

private:
    Descriptor descriptor_;
};

}  // namespace bellwether::node
