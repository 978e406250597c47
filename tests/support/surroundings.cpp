#include "tests/support/surroundings.hpp"

#include <algorithm>
#include <cctype>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <gtest/gtest.h>

#include "node/os/descriptor.hpp"

namespace bellwether::tests {
namespace {

// The path of a socket has at most 107 bytes, and the deepest one takes about 80 of them below the base.
constexpr std::size_t longest_base = 24;

bool is_short_and_plain(std::string_view path) {
    const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '/' || c == '-' || c == '_'; };
    return path.size() <= longest_base && std::ranges::all_of(path, is_plain);
}

bool others_may_enter(const std::filesystem::path& directory) {
    struct stat found{};
    if (::stat(directory.c_str(), &found) != 0 || (found.st_mode & S_IXOTH) == 0) return false;
    return !directory.has_relative_path() || others_may_enter(directory.parent_path());
}

bool allows_programs(const std::filesystem::path& directory) {
    struct statvfs mounted{};
    return ::statvfs(directory.c_str(), &mounted) == 0 && (mounted.f_flag & ST_NOEXEC) == 0;
}

std::filesystem::path choose_temporary_base() {
    const char* wanted = std::getenv("TMPDIR");
    std::vector<std::filesystem::path> suitable;
    for (const char* name : {wanted == nullptr ? "/tmp" : wanted, "/tmp", "/var/tmp", "/dev/shm"}) {
        std::error_code is_missing;
        const std::filesystem::path base = std::filesystem::canonical(name, is_missing);
        if (is_missing || ::access(base.c_str(), W_OK) != 0) continue;
        if (is_short_and_plain(base.native()) && others_may_enter(base)) suitable.push_back(base);
    }
    if (suitable.empty()) throw std::runtime_error{"set TMPDIR to a short path that all users may enter"};
    const auto best = std::ranges::find_if(suitable, allows_programs);
    return best == suitable.end() ? suitable.front() : *best;
}

void drop_variables() {
    for (const char* name : {"BELLWETHER_RUN_DIR", "BELLWETHER_URL", "BELLWETHER_CRASH_AT", "NOTIFY_SOCKET",
                             "WATCHDOG_PID", "WATCHDOG_USEC", "JOURNAL_STREAM", "SUDO_USER", "LANGUAGE", "BASH_ENV"}) {
        ::unsetenv(name);
    }
    std::vector<std::string> of_daemons;
    for (char** variable = environ; *variable != nullptr; ++variable) {
        const std::string_view text{*variable};
        if (text.starts_with("BELLWETHERD_")) of_daemons.emplace_back(text.substr(0, text.find('=')));
    }
    for (const std::string& name : of_daemons) ::unsetenv(name.c_str());
}

// `nohup` ignores SIGHUP, and a shell ignores SIGINT and SIGQUIT in a background job. Children would inherit that.
void stop_ignoring_signals() {
    for (const int signal : {SIGHUP, SIGINT, SIGQUIT, SIGPIPE, SIGCHLD, SIGTSTP, SIGTTIN, SIGTTOU}) {
        (void)std::signal(signal, SIG_DFL);
    }
}

class UsualSurroundings : public ::testing::Environment {
public:
    void SetUp() override {
        ::umask(022);
        ::setenv("LC_ALL", "C", 1);
        ::setenv("TMPDIR", temporary_base().c_str(), 1);
        drop_variables();
        stop_ignoring_signals();
    }
};

[[maybe_unused]] const auto* const usual_surroundings = ::testing::AddGlobalTestEnvironment(new UsualSurroundings);

}  // namespace

const std::filesystem::path& temporary_base() {
    static const std::filesystem::path base = choose_temporary_base();
    return base;
}

bool may_execute_temporary_files() { return allows_programs(temporary_base()); }

bool may_open(std::size_t descriptors) {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return false;
    limit.rlim_cur = limit.rlim_max;
    return ::setrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur >= descriptors;
}

bool is_root_for(const char* part) {
    if (::geteuid() != 0) std::printf("SKIPPED %s: it needs root\n", part);
    return ::geteuid() == 0;
}

bool has_ipv6() {
    const node::Descriptor probe{::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    sockaddr_in6 address{};
    address.sin6_family = AF_INET6;
    address.sin6_addr = in6addr_loopback;
    return probe && ::bind(probe.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

}  // namespace bellwether::tests
