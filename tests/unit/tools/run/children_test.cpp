#include "tools/run/children.hpp"

#include <gtest/gtest.h>

#include <csignal>
#include <set>
#include <vector>

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/os/descriptor.hpp"
#include "tests/support/children.hpp"
#include "tests/support/patience.hpp"
#include "tools/run/reaper.hpp"

namespace bellwether::run {
namespace {

// Runs in a child process, which ends all of its own children like the guardian does: this process has children that
// must stay.
template <class Life>
int status_of_child(const Life& life) {
    const pid_t child = ::fork();
    if (child == 0) ::_exit(life() ? 0 : 1);
    int status = 0;
    EXPECT_EQ(::waitpid(child, &status, 0), child);
    return status;
}

// Starts several generations of processes, each in a session of its own and ignoring signals.
[[noreturn]] void start_a_dynasty(int generations) {
    std::signal(SIGTERM, SIG_IGN);
    ::setsid();
    for (int born = 0; born < generations && ::fork() == 0; ++born) ::setsid();
    for (;;) ::pause();
}

pid_t only_child_of(pid_t parent) {
    std::vector<pid_t> children;
    while (children.empty()) children = tests::children_of(parent);
    return children.front();
}

TEST(KillingChildrenInRealTime, FindsThoseWhoBecomeChildrenOnTheWay) {
    EXPECT_EQ(status_of_child([] {
                  adopt_orphans();
                  const pid_t first = ::fork();
                  if (first < 0) return false;
                  if (first == 0) start_a_dynasty(3);
                  // All children exist before the first one is killed.
                  const pid_t last = only_child_of(only_child_of(only_child_of(first)));
                  std::set<pid_t> killed;
                  kill_children(
                      [&](pid_t pid, int status) {
                          if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) killed.insert(pid);
                      },
                      [](pid_t) {});
                  return killed.size() == 4 && killed.contains(first) && killed.contains(last);
              }),
              0);
}

TEST(AReaperInRealTime, KillsWhatALostGuardianLeavesAndNothingElse) {
    EXPECT_EQ(status_of_child([] {
                  const auto fork_dynasty = [](int generations) {
                      const pid_t first = ::fork();
                      if (first < 0) ::_exit(1);
                      if (first == 0) start_a_dynasty(generations);
                      return first;
                  };
                  const pid_t inherited = fork_dynasty(0);
                  Reaper reaper;
                  const pid_t neighbour = fork_dynasty(0);
                  const pid_t lost = fork_dynasty(2);
                  for (const pid_t guardian : {neighbour, lost}) reaper.add_guardian(guardian);
                  const pid_t last = only_child_of(only_child_of(lost));
                  reaper.abolish(lost);
                  while (reaper.strays() != Reaper::Strays::none) reaper.tend();
                  const bool is_right = ::kill(last, 0) != 0 && own_children().size() == 2;
                  for (const pid_t spared : {inherited, neighbour}) ::kill(spared, SIGKILL);
                  return is_right;
              }),
              0);
}

TEST(KillingChildrenInRealTime, EndsAtOnceWhereThereAreNone) {
    EXPECT_EQ(status_of_child([] {
                  bool any = false;
                  kill_children([&](pid_t, int) { any = true; }, [](pid_t) {});
                  return !any;
              }),
              0);
}

// Like a command that has become root by a setuid program, while `run` belongs to another user.
TEST(KillingChildrenInRealTime, OneThatMayNotBeKilledIsWaitedForWithoutHasteAndSaidOnce) {
    if (::geteuid() != 0) GTEST_SKIP() << "only root may have a child of another user";
    EXPECT_EQ(status_of_child([] {
                  const node::Descriptor was_said{::eventfd(0, EFD_CLOEXEC)};
                  const pid_t child = ::fork();
                  if (child == 0) {
                      pollfd item{.fd = was_said.get(), .events = POLLIN, .revents = 0};
                      (void)::poll(&item, 1, tests::patience_ms);
                      ::_exit(::poll(nullptr, 0, 1000));
                  }
                  if (::setresuid(65534, 65534, 65534) != 0) return false;
                  pid_t last = 0;
                  std::vector<pid_t> said;
                  kill_children([&](pid_t pid, int status) { last = status == 0 ? pid : 0; },
                                [&](pid_t pid) {
                                    said.push_back(pid);
                                    ::eventfd_write(was_said.get(), 1);
                                });
                  rusage used{};
                  ::getrusage(RUSAGE_SELF, &used);
                  // This many searches are normal; 1,000 would be a busy wait.
                  return last == child && said == std::vector{child} && used.ru_nvcsw < 50;
              }),
              0);
}

}  // namespace
}  // namespace bellwether::run
