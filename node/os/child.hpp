// Starts child processes. Each gets a process group of its own, so that the keys of a terminal do not reach it, and one
// signal reaches all that it starts. The caller reaps it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "node/os/descriptor.hpp"

namespace bellwether::node {

struct Child {
    struct Program {
        std::vector<std::string> words;  // The first one is looked for in PATH, unless it has a slash.
        std::vector<std::string> variables{};  // NAME=VALUE adds to the environment of this process; NAME removes.
        int input = -1;  // For standard input; -1: /dev/null.
        int output = -1;  // For standard output and standard error; -1: those of this process.
        bool dies_with_thread = true;  // The kernel kills it when the thread that started it ends.
    };

    // Executes the program with none of our other descriptors and signal settings. Throws std::system_error, which
    // names the program.
    [[nodiscard]] static Child execute(const Program& program);
    // Runs `life` in a copy of this process, with the other end of `channel`. It must need no lock that another thread
    // may hold. Throws std::system_error.
    [[nodiscard]] static Child fork(const std::function<void(Descriptor channel)>& life);

    pid_t pid{};
    Descriptor channel;  // Carries packets. The child reads its end when this is closed.
};

// For a child: the kernel kills it when the thread that forked it ends. False if `parent` has ended already.
[[nodiscard]] bool die_with(pid_t parent);
// For a child: closes all descriptors from this one on.
void close_from(int first);

// The words as execve() takes them. They must outlive the result.
[[nodiscard]] std::vector<char*> pointers_to(const std::vector<std::string>& words);

}  // namespace bellwether::node
