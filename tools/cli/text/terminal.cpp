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

bool print_line(std::string_view line) { return print_shown(node::printable_lines(line) + '\n'); }

bool print_value(std::string_view value) {
    const bool is_terminal = ::isatty(STDOUT_FILENO) != 0;
    return print_shown((is_terminal ? node::without_controls(value, "\n\t") : std::string{value}) + '\n');
}

void complain(std::string_view lines) { std::fprintf(stderr, "%s\n", node::printable_lines(lines).c_str()); }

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
    struct sigaction action{};
    action.sa_handler = note_interrupt;
    // Without SA_RESTART, so that the signal interrupts a wait.
    sigaction(SIGINT, &action, nullptr);
    sigaction(SIGTERM, &action, nullptr);
}

bool interrupted() { return interrupt_seen != 0; }

}  // namespace bellwether::cli
