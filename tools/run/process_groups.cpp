#include "tools/run/process_groups.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "client/clock.hpp"
#include "node/os/descriptor.hpp"

namespace bellwether::run {

namespace {

// Unlike the file `stat`, this one never makes its reader wait for a process that gets no processor.
bool add_children_of_thread(const std::string& thread, std::vector<pid_t>& family) {
    const node::Descriptor file{::open((thread + "/children").c_str(), O_RDONLY | O_CLOEXEC)};
    if (!file) return false;
    std::string text;
    std::array<char, 1024> part{};
    for (ssize_t size = 0; (size = ::read(file.get(), part.data(), part.size())) > 0;) {
        text.append(part.data(), static_cast<std::size_t>(size));
    }
    if (text.empty()) return true;
    std::istringstream words{text};
    for (pid_t child = 0; words >> child;) family.push_back(child);
    return true;
}

// This path is missing, too, if /proc is that of another pid namespace, whose numbers would name strangers.
bool add_own_children(std::vector<pid_t>& family) {
    return add_children_of_thread("/proc/self/task/" + std::to_string(::getpid()), family);
}

// Returns the number of its threads.
int add_children_of_process(const std::string& process, std::vector<pid_t>& family) {
    const std::string path = "/proc/" + process + "/task/";
    const std::unique_ptr<DIR, int (*)(DIR*)> threads{::opendir(path.c_str()), ::closedir};
    if (!threads) return 0;
    int count = 0;
    while (const dirent* thread = ::readdir(threads.get())) {
        if (thread->d_name[0] != '.' && add_children_of_thread(path + thread->d_name, family)) ++count;
    }
    return count;
}

// `hidepid` also hides a user's own processes that are not dumpable, such as a program with a file capability.
bool is_hidden(pid_t process) {
    if (::access(("/proc/" + std::to_string(process) + "/task").c_str(), F_OK) == 0) return false;
    return ::kill(process, 0) == 0 || errno == EPERM;
}

// A group has the number of the process that made it. If that has ended, only the group of `run` is known to be
// foreign.
bool is_of_strangers(pid_t group, const std::vector<pid_t>& family) {
    if (std::ranges::contains(family, group)) return false;
    return ::getpgid(group) >= 0 || group == ::getpgid(::getppid());
}

}  // namespace

std::optional<ProcessGroups> find_process_groups(protocol::Time until) {
    std::vector<pid_t> family;
    if (!add_own_children(family)) return std::nullopt;
    ProcessGroups found;
    for (std::size_t next = 0; next < family.size() && client::now() < until; ++next) {
        if (const pid_t group = ::getpgid(family[next]); group > 0) found.ids.insert(group);
        const int threads = add_children_of_process(std::to_string(family[next]), family);
        found.threads += threads;
        if (threads == 0 && is_hidden(family[next])) found.has_hidden_process = true;
    }
    std::erase_if(found.ids, [&](pid_t group) { return is_of_strangers(group, family); });
    return found;
}

std::set<pid_t> find_groups_of_children() {
    std::vector<pid_t> children;
    (void)add_own_children(children);
    std::set<pid_t> groups;
    for (const pid_t child : children) {
        if (const pid_t group = ::getpgid(child); group > 0 && !is_of_strangers(group, children)) groups.insert(group);
    }
    return groups;
}

std::vector<pid_t> children_named_by_proc() {
    std::vector<pid_t> children;
    (void)add_children_of_process("self", children);
    return children;
}

bool has_members(pid_t group) { return ::kill(-group, 0) == 0 || errno != ESRCH; }

}  // namespace bellwether::run
