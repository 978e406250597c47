#include "tools/run/guardian.hpp"

#include <cerrno>
#include <csignal>
#include <utility>

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "client/clock.hpp"
#include "node/os/child.hpp"
#include "tools/run/guardian_process.hpp"

namespace bellwether::run {

namespace {

// Another guardian would not notice the end of `run` as long as this one had its channel. What `run` has inherited
// stays open for the command.
void close_descriptors_of_run(int but) {
    for (int fd = STDERR_FILENO + 1; fd < most_descriptors; ++fd) {
        if (fd != but && ::fcntl(fd, F_GETFD) == FD_CLOEXEC) ::close(fd);
    }
}

}  // namespace

Guardian::Guardian(const Program& program, Reaper& reaper) : reaper_{reaper} {
    // The name contains the time, because a cgroup may be left over from an earlier process with the same pid, if that
    // was killed together with its guardian.
    const std::string name = std::to_string(::getpid()) + '-' + std::to_string(protocol::ns_of(client::now()));
    cgroup_ = Cgroup::make("bellwether-run-" + name);
    if (cgroup_) means_ = "cgroup " + cgroup_->path().string();
    if (program.reports) notify_socket_ = std::make_unique<NotifySocket>();
    node::Child child = node::Child::fork([&](node::Descriptor channel) {
        close_descriptors_of_run(channel.get());
        GuardianProcess{std::move(channel), deadline_, program, std::move(cgroup_), std::move(notify_socket_)}.run();
    });
    deadline_.keep_from_later_forks();
    pid_ = child.pid;
    reaper_.add_guardian(pid_);
    channel_ = std::move(child.channel);
}

Guardian::~Guardian() {
    channel_ = node::Descriptor{};
    if (reaper_.is_guardian(pid_)) ::kill(pid_, SIGCONT);
}

void Guardian::go(Start start, protocol::Time deadline) {
    extend(deadline);
    send({.kind = Order::Kind::go, .start = start});
}

void Guardian::send(const Order& order) {
    // If the socket is full, the guardian has been stopped for long, and `run` soon does its work.
    if (::send(channel_.get(), &order, sizeof order, MSG_NOSIGNAL | MSG_DONTWAIT) < 0 && errno != EAGAIN) dead_ = true;
}

std::optional<Report> Guardian::next_report() {
    Report report;
    const auto receive = [&] { return ::recv(channel_.get(), &report, sizeof report, MSG_DONTWAIT); };
    auto size = receive();
    // If the guardian has exited with an unread order, this error comes before its last reports.
    if (size < 0 && errno == ECONNRESET) size = receive();
    if (size == sizeof report) return report;
    if (size == 0 || (size < 0 && errno != EAGAIN && errno != EINTR)) dead_ = true;
    return std::nullopt;
}

void Guardian::abolish(std::optional<pid_t> command) {
    dead_ = true;
    channel_ = node::Descriptor{};
    if (cgroup_) cgroup_->kill();
    if (command) ::kill(-*command, SIGKILL);
    reaper_.abolish(pid_);
}

}  // namespace bellwether::run
