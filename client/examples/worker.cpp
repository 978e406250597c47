// A worker that acts only while its host leads: the main thread handles events, and another thread does the work and
// passes the token on with each action. `worker RUN_DIR ELECTION COMMAND...` runs the command with the token as its
// last argument, every 100 ms while this host leads.
#include <chrono>
#include <csignal>
#include <cstdio>
#include <functional>
#include <future>
#include <string>
#include <variant>
#include <vector>

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <bellwether/client/session.hpp>

using namespace std::chrono_literals;
namespace client = bellwether::client;
namespace protocol = bellwether::protocol;

namespace {

volatile std::sig_atomic_t is_asked_to_end = 0;

// The resource must refuse a token that is smaller than one it has seen. Then a pause right here does no harm.
void act(protocol::Token token, std::vector<std::string> command) {
    command.push_back(std::to_string(token.value));
    std::vector<char*> words;
    for (std::string& word : command) words.push_back(word.data());
    words.push_back(nullptr);
    pid_t pid = 0;
    if (::posix_spawnp(&pid, words.front(), nullptr, nullptr, words.data(), environ) != 0) return;
    ::waitpid(pid, nullptr, 0);
}

// Runs one action at a time, and starts none when this process may not act.
void work(const client::Guard& guard, const std::vector<std::string>& command, const std::future<void>& stopped) {
    do {
        if (const protocol::Token token = guard.token(); token.value != 0) act(token, command);
    } while (stopped.wait_for(100ms) == std::future_status::timeout);
}

}  // namespace

int main(int argc, char** argv) {
    const auto election = protocol::ElectionName::parse(argc > 3 ? argv[2] : "");
    if (!election) {
        std::fprintf(stderr, "usage: worker RUN_DIR ELECTION COMMAND...\n");
        return 2;
    }
    const std::vector<std::string> command{argv + 3, argv + argc};
    zmq::context_t context;
    // Each action is a process that the daemon does not know and that may outlive this one. `forks` says so: if this
    // process dies, the daemon waits for the end of the lease.
    client::Session session{context, argv[1], {.election = *election, .forks = true}};
    std::promise<void> stop;
    std::future<void> worker;
    const auto stop_work = [&] {
        if (!worker.valid()) return;
        stop.set_value();
        // The daemon would end a silent session, and let the next host begin beside the last action.
        while (worker.wait_for(0s) != std::future_status::ready) (void)session.next(20ms);
        worker.get();
    };
    // The session resigns at the end of main(). Dying of a signal would count as a crash.
    for (const int signal : {SIGTERM, SIGINT}) (void)std::signal(signal, [](int) { is_asked_to_end = 1; });
    while (!session.is_over() && is_asked_to_end == 0) {
        const auto event = session.next(1s);
        if (!event) continue;
        if (const auto* granted = std::get_if<client::Granted>(&*event)) {
            std::printf("leading with token %llu\n", static_cast<unsigned long long>(granted->token.value));
            if (!worker.valid()) {  // Otherwise the guard passes the new token on.
                stop = {};
                worker = std::async(std::launch::async, work, session.guard(), std::cref(command), stop.get_future());
            }
        } else if (std::holds_alternative<client::Revoke>(*event)) {
            stop_work();
            session.revoked();  // Only after the last action has ended.
            std::printf("asked to stop\n");
        } else if (std::holds_alternative<client::Lost>(*event)) {
            stop_work();
            session.revoked();  // Gives back a token that was granted meanwhile.
            std::printf("lost\n");
        } else if (const auto* refused = std::get_if<client::Refused>(&*event)) {
            std::fprintf(stderr, "%s\n", refused->text.c_str());
        }
        std::fflush(stdout);
    }
    stop_work();
    return is_asked_to_end != 0 ? 0 : 1;
}
