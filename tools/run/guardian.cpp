#include "tools/run/guardian.hpp"

#include <cerrno>
#include <csignal>
#include <set>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/clock.hpp"
#include "node/os/child.hpp"
#include "tools/run/children.hpp"
#include "tools/run/guardian_process.hpp"

namespace bellwether::run {

namespace {

// All of this process: one for each shard that it owns.
std::set<pid_t>& guardians() {
    static std::set<pid_t> pids;
    return pids;
}

// Another guardian would not notice the end of `run` as long as this one had its channel. What `run` has inherited
// stays open for the command.
void close_descriptors_of_run(int but) {
    for (int fd = STDERR_FILENO + 1; fd < most_descriptors; ++fd) {
        if (fd != but && ::fcntl(fd, F_GETFD) == FD_CLOEXEC) ::close(fd);
    }
}

}  // namespace

Guardian::Guardian(const Program& program) {
    adopt_orphans();
    // The name contains the time, because a cgroup may be left over from an earlier process with the same pid, if that
    // was killed together with its guardian.
    const std::string name = std::to_string(::getpid()) + '-' + std::to_string(protocol::ns_of(client::now()));
    cgroup_ = Cgroup::make("bellwether-run-" + name);
    means_ = cgroup_ ? "cgroup " + cgroup_->path().string()
                     : "its process group, and by adopting processes that leave the group";
    node::Child child = node::Child::fork([&](node::Descriptor channel) {
        close_descriptors_of_run(channel.get());
        GuardianProcess{std::move(channel), program, std::move(cgroup_)}.run();
    });
    pid_ = child.pid;
    guardians().insert(pid_);
    channel_ = std::move(child.channel);
}

Guardian::~Guardian() {
    guardians().erase(pid_);
    channel_ = node::Descriptor{};
    if (!dead_) ::kill(pid_, SIGCONT);
    while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
}

void Guardian::go(Start start, protocol::Time deadline) {
    send({.kind = Order::Kind::go, .value = deadline.time_since_epoch().count(), .start = start});
}

void Guardian::send(const Order& order) {
    // If the socket is full, the guardian has been stopped for long, and will act on its last deadline soon.
    if (::send(channel_.get(), &order, sizeof order, MSG_NOSIGNAL | MSG_DONTWAIT) < 0 && errno != EAGAIN) dead_ = true;
}

std::optional<Report> Guardian::next_report() {
    Report report;
    const auto size = ::recv(channel_.get(), &report, sizeof report, MSG_DONTWAIT);
    if (size == sizeof report) return report;
    if (size == 0 || (size < 0 && errno != EAGAIN && errno != EINTR)) dead_ = true;
    return std::nullopt;
}

void Guardian::replace(std::optional<pid_t> command) {
    dead_ = true;
    if (cgroup_) cgroup_->kill();
    if (command) ::kill(-*command, SIGKILL);
    guardians().erase(pid_);
    guardians().empty() ? kill_children([](pid_t, int) {}) : kill_children_but(guardians());
}

void Guardian::reap_orphans() { run::reap_orphans(guardians()); }

}  // namespace bellwether::run
