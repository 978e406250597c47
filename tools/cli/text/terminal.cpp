#include "tools/cli/text/terminal.hpp"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <string>

#include <poll.h>
#include <unistd.h>

#include "node/config/config_error.hpp"
#include "tools/cli/exit_status.hpp"

namespace bellwether::cli {

namespace {

volatile std::sig_atomic_t interrupt_seen = 0;

void note_interrupt(int /*signal*/) { interrupt_seen = 1; }

}  // namespace

bool print_line(std::string_view line) {
    // Text from other hosts, such as metadata, must not send control sequences to a terminal. A program gets it
    // unchanged.
    return print_shown((::isatty(STDOUT_FILENO) != 0 ? node::printable_lines(line) : std::string{line}) + '\n');
}

bool print_shown(std::string_view text) {
    errno = 0;
    std::fwrite(text.data(), 1, text.size(), stdout);
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return true;
    if (errno == EPIPE) return false;
    throw Failure{exit_no, std::string{"cannot write to standard output: "} + std::strerror(errno)};
}

bool is_output_closed() {
    pollfd output{.fd = STDOUT_FILENO, .events = 0, .revents = 0};
    return ::poll(&output, 1, 0) > 0 && (output.revents & POLLERR) != 0;
}

void catch_interrupts() {
    struct sigaction action {};
    action.sa_handler = note_interrupt;
    // Without SA_RESTART, so that the signal interrupts a wait.
    sigaction(SIGINT, &action, nullptr);
    sigaction(SIGTERM, &action, nullptr);
}

bool interrupted() { return interrupt_seen != 0; }

}  // namespace bellwether::cli
