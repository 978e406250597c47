#include "tools/run/reaper.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>

#include "client/clock.hpp"
#include "tools/run/children.hpp"

namespace bellwether::run {

namespace {

constexpr std::chrono::milliseconds first_pause_of_search{1};
constexpr std::chrono::milliseconds longest_pause_of_search{100};

}  // namespace

Reaper::Reaper() {
    adopt_orphans();
    if (!has_living_children()) return;
    for (const pid_t child : own_children()) spare(child);
}

Reaper::~Reaper() {
    for (const pid_t guardian : guardians_) {
        while (::waitpid(guardian, nullptr, 0) < 0 && errno == EINTR) {
        }
    }
}

void Reaper::abolish(pid_t guardian) {
    if (guardians_.erase(guardian) != 0) ::kill(guardian, SIGKILL);
    strays_ = Strays::out_of_reach;
    search_at_ = protocol::long_ago;
    pause_ = first_pause_of_search;
}

void Reaper::tend() {
    for (pid_t dead = 0; (dead = ::waitpid(-1, nullptr, WNOHANG)) > 0;) {
        spared_.erase(dead);
        guardians_.erase(dead);
        pause_ = first_pause_of_search;
    }
    if (client::now() >= search_at_) kill_strays();
}

void Reaper::kill_strays() {
    strays_ = Strays::none;
    for (const pid_t child : own_children()) {
        if (spared_.contains(child) || is_guardian(child)) continue;
        strays_ = std::max(strays_, ::kill(child, SIGKILL) == 0 ? Strays::killed : Strays::out_of_reach);
    }
    search_at_ = strays_ == Strays::none ? protocol::never : client::now() + pause_;
    pause_ = std::min<protocol::Duration>(2 * pause_, longest_pause_of_search);
}

}  // namespace bellwether::run
