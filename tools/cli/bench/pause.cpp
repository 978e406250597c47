#include "tools/cli/bench/pause.hpp"

#include <poll.h>

#include <algorithm>
#include <csignal>

#include "client/clock.hpp"
#include "tools/cli/text/terminal.hpp"

namespace bellwether::bench {

void catch_all_interrupts() {
    cli::catch_interrupts();
    struct sigaction interrupt{};
    struct sigaction hangup{};
    ::sigaction(SIGINT, nullptr, &interrupt);
    ::sigaction(SIGHUP, nullptr, &hangup);
    // nohup ignores it, and that stays so.
    if (hangup.sa_handler == SIG_DFL) ::sigaction(SIGHUP, &interrupt, nullptr);
}

void throw_if_interrupted() {
    if (cli::interrupted()) throw Interrupted{};
}

void pause_for(std::chrono::nanoseconds span) {
    constexpr std::chrono::milliseconds longest{100};  // The signal may interrupt another thread.
    for (const protocol::Time end = client::now() + span;;) {
        throw_if_interrupted();
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - client::now());
        if (left.count() <= 0) return;
        (void)::poll(nullptr, 0, static_cast<int>(std::min(left, longest).count()));
    }
}

}  // namespace bellwether::bench
