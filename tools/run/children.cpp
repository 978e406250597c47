#include "tools/run/children.hpp"

#include <dirent.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <ctime>
#include <fstream>
#include <memory>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "client/clock.hpp"
#include "protocol/base/time.hpp"
#include "tools/run/pace.hpp"
#include "tools/run/process_groups.hpp"

namespace bellwether::run {

namespace {

using namespace std::chrono_literals;
using protocol::Duration;

// The pause between two searches for new children. It ends when a child does, and grows while none ends.
constexpr Duration shortest_pause = 5ms;
constexpr Duration longest_pause = 100ms;
constexpr Duration time_of_a_turn = 2ms;  // That a thread in the queue of a processor takes.

pid_t number_in(std::string_view text) {
    pid_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc{} ? number : 0;
}

// Reaps all children that have ended, and returns their number.
std::size_t reap_the_dead(const std::function<void(pid_t, int)>& reaped, bool& none_left) {
    for (std::size_t count = 0;; ++count) {
        int status = 0;
        const pid_t pid = ::waitpid(-1, &status, WNOHANG);
        none_left = pid < 0 && errno == ECHILD;
        if (pid <= 0) return count;
        reaped(pid, status);
    }
}

// Waits for this long, or until a child has ended.
void wait_for_a_death(Duration span) {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGCHLD);
    ::sigprocmask(SIG_BLOCK, &set, nullptr);
    const timespec time{.tv_sec = 0, .tv_nsec = span.count()};
    ::sigtimedwait(&set, nullptr, &time);
}

}  // namespace

void adopt_orphans() {
    if (::prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) {
        throw std::system_error(errno, std::generic_category(), "cannot adopt the orphans of the command");
    }
}

// waitid() knows our children. Asking it costs a tenth of reading the parent of each process from /proc, which matters
// when hundreds of guardians search at the same moment.
//
// `hidepid` may leave a child out of the listing of /proc. The file `children` names that one, but not each kernel has
// it.
std::vector<pid_t> own_children() {
    std::set<pid_t> children;
    const auto add_if_child = [&](pid_t pid) {
        siginfo_t ignored{};
        if (pid > 0 && ::waitid(P_PID, static_cast<id_t>(pid), &ignored, WEXITED | WNOHANG | WNOWAIT) == 0)
            children.insert(pid);
    };
    for (const pid_t pid : children_named_by_proc()) add_if_child(pid);
    if (const std::unique_ptr<DIR, int (*)(DIR*)> proc{::opendir("/proc"), ::closedir}) {
        while (const dirent* entry = ::readdir(proc.get())) add_if_child(number_in(entry->d_name));
    }
    return {std::from_range, children};
}

// Without WEXITED, Linux does not count the children that have ended, and fails with ECHILD if there are no others.
bool has_living_children() {
    siginfo_t ignored{};
    return ::waitid(P_ALL, 0, &ignored, WSTOPPED | WNOHANG | WNOWAIT) == 0;
}

// The text looks like "1234 (a name) with) S 1 ...": the parent is the second word after the last parenthesis.
std::optional<pid_t> parent_of(pid_t pid) {
    std::ifstream file{"/proc/" + std::to_string(pid) + "/stat"};
    std::string text;
    std::getline(file, text, '\0');
    const auto end_of_name = text.rfind(')');
    if (end_of_name == std::string::npos || end_of_name + 4 >= text.size()) return std::nullopt;
    return number_in(std::string_view{text}.substr(end_of_name + 4));
}

bool is_own_descendant(pid_t pid) {
    for (auto ancestor = parent_of(pid); ancestor; ancestor = parent_of(*ancestor)) {
        if (*ancestor == ::getpid()) return true;
    }
    return false;
}

// When hundreds of commands are killed together, the searches of the first guardians would delay the kills of the last.
void reap_killed_group(pid_t group, const std::function<void(pid_t, int)>& reaped) {
    const protocol::Time begin = client::now();
    for (Duration patience = shortest_pause;;) {
        int status = 0;
        const pid_t pid = ::waitpid(-group, &status, WNOHANG);
        if (pid < 0) return;
        if (pid > 0) {
            reaped(pid, status);
            continue;
        }
        const Duration waited = client::now() - begin;
        if (waited >= patience) patience = runnable_threads() * time_of_a_turn;
        if (waited >= patience) return;
        wait_for_a_death(std::min(patience - waited, longest_pause));
    }
}

void kill_children(const std::function<void(pid_t, int)>& reaped, const std::function<void(pid_t)>& out_of_reach) {
    bool has_said = false;
    bool none_left = false;
    (void)reap_the_dead(reaped, none_left);
    for (Duration pause = shortest_pause; !none_left;) {
        for (const pid_t child : own_children()) {
            if (::kill(child, SIGKILL) != 0 && errno == EPERM && !std::exchange(has_said, true)) out_of_reach(child);
        }
        wait_for_a_death(pause);
        pause = reap_the_dead(reaped, none_left) > 0 ? shortest_pause : std::min(2 * pause, longest_pause);
    }
}

}  // namespace bellwether::run
