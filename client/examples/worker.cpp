// A service that passes the token on with each action. `worker RUN_DIR ELECTION COMMAND...` runs the command with the
// token as its last argument, every 100 ms while this host leads.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <vector>

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <bellwether/bellwether.hpp>

using namespace std::chrono_literals;

namespace {

// The resource must refuse a token that is smaller than one it has seen. Then a pause right here does no harm.
void act(std::uint64_t token, std::vector<std::string> command) {
    command.push_back(std::to_string(token));
    std::vector<char*> words;
    words.reserve(command.size() + 1);
    for (std::string& word : command) words.push_back(word.data());
    words.push_back(nullptr);
    pid_t pid = 0;
    if (::posix_spawnp(&pid, words.front(), nullptr, nullptr, words.data(), environ) != 0) return;
    ::waitpid(pid, nullptr, 0);
}

}  // namespace

int main(int argc, char** argv) {
    if (argc < 4) {
        std::cerr << "usage: worker RUN_DIR ELECTION COMMAND...\n";
        return 2;
    }
    const std::vector<std::string> command{argv + 3, argv + argc};
    const auto work = [&](bellwether::Leadership& lead) {
        std::cout << "leading with token " << lead.token() << std::endl;
        for (; lead.may_act(); lead.wait(100ms)) act(lead.token(), command);
        std::cout << "asked to stop: " << lead.reason() << std::endl;
    };
    // Each action is a process that the daemon does not know and that may outlive this one. `forks` says so: if this
    // process dies, the daemon waits for the end of the lease.
    const auto led =
        bellwether::lead(argv[2], work, {.forks = true, .run_dir = argv[1], .stop = bellwether::stop_at_signals()});
    if (!led) std::cerr << led.error().text << '\n';
    return led ? 0 : 1;
}
