// Turns SIGTERM and SIGINT into a stop token.
#include <semaphore.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <mutex>
#include <stop_token>

#include "client/bellwether.hpp"
#include "client/calls/keeper.hpp"
#include "client/calls/threads.hpp"

namespace bellwether {

namespace {

// That of a parent has callbacks of threads that do not exist in a child of fork(), so each process has its own. It is
// never destroyed, because a signal may come beside exit().
struct Listener {
    const pid_t pid = ::getpid();
    sem_t signalled{};
    std::stop_source source;
};

std::atomic<Listener*> listener;
std::array<struct sigaction, 2> earlier_actions{};

struct sigaction& earlier_action(int signal) { return earlier_actions[signal == SIGINT ? 1 : 0]; }

// A handler must not call request_stop(), so a thread does that.
void at_signal(int signal, siginfo_t* info, void* context) {
    const int error = errno;
    const struct sigaction& earlier = earlier_action(signal);
    if (Listener& own = *listener; own.pid != ::getpid()) {
        // A child gets what it would have got without this handler.
        ::sigaction(signal, &earlier, nullptr);
        (void)::raise(signal);
    } else {
        ::sem_post(&own.signalled);
        if (earlier.sa_handler != SIG_DFL)
            (earlier.sa_flags & SA_SIGINFO) != 0 ? earlier.sa_sigaction(signal, info, context)
                                                 : earlier.sa_handler(signal);
    }
    errno = error;
}

void handle(int signal) {
    struct sigaction action{};
    ::sigaction(signal, nullptr, &action);
    if (action.sa_handler == SIG_IGN || action.sa_sigaction == at_signal) return;
    earlier_action(signal) = action;
    action.sa_flags =
        SA_SIGINFO | (action.sa_handler == SIG_DFL ? SA_RESTART : action.sa_flags & (SA_RESTART | SA_ONSTACK));
    action.sa_sigaction = at_signal;
    ::sigaction(signal, &action, nullptr);
}

}  // namespace

std::stop_token stop_at_signals() {
    const calls::Locked locked{calls::Keeper::of_process().mutex()};  // A child of fork() has one of its own.
    if (Listener* known = listener; known != nullptr && known->pid == ::getpid()) return known->source.get_token();
    auto* fresh = new Listener;
    ::sem_init(&fresh->signalled, 0, 0);
    calls::thread_without_signals([fresh] {
        while (::sem_wait(&fresh->signalled) != 0) continue;
        fresh->source.request_stop();
    }).detach();
    listener = fresh;
    handle(SIGTERM);
    handle(SIGINT);
    return fresh->source.get_token();
}

}  // namespace bellwether
