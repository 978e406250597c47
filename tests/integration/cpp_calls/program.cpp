// The program of ../cpp_calls_test.py: `program CALL NAME WORK`. It prints how its call has ended.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <iostream>
#include <latch>
#include <map>
#include <stdexcept>
#include <string>
#include <syncstream>
#include <thread>
#include <vector>

#include <bellwether/bellwether.hpp>

using namespace std::chrono_literals;
using bellwether::Leadership;

namespace {

void say(const std::string& line) { std::osyncstream{std::cout} << line << std::endl; }

void run(std::string program, std::string argument) {
    const std::array<char*, 3> words{program.data(), argument.data(), nullptr};
    if (pid_t pid = 0; ::posix_spawn(&pid, words[0], nullptr, nullptr, words.data(), environ) == 0)
        ::waitpid(pid, nullptr, 0);
}

void until_go() {
    while (!std::filesystem::exists("go")) std::this_thread::sleep_for(20ms);
}

void works(const Leadership& lead) {
    while (lead.wait(1h)) continue;
    say("ends");
}

// It writes even after a no, as a step does that freezes after its check.
void books(const Leadership& lead) {
    if (std::filesystem::exists("booked")) return works(lead);
    until_go();
    say(lead.may_act() ? "may act" : "may not act");
    run("./book", std::to_string(lead.token()));
    works(lead);
}

// The work blocks on its stop token, while another thread asks the guard.
void blocks(const Leadership& lead) {
    const std::jthread asker{[lead] {
        while (lead.may_act()) std::this_thread::sleep_for(20ms);
        say("hears no");
    }};
    std::latch told{1};
    const std::stop_callback at_end{lead.stop_token(), [&] { told.count_down(); }};
    told.wait();
    say("ends");
}

// The kernel kills the process at any system call but those of the clock and of the exit.
void asks_without_the_kernel(const Leadership& lead) {
    std::array<sock_filter, 5> rules{{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                                      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clock_gettime, 2, 0),
                                      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_exit_group, 1, 0),
                                      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
                                      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)}};
    const sock_fprog filter{.len = rules.size(), .filter = rules.data()};
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0)
        ::_exit(2);
    for (const auto end = std::chrono::steady_clock::now() + 1s; std::chrono::steady_clock::now() < end;) {
        if (!lead.may_act()) ::_exit(1);
    }
    ::_exit(0);
}

void forks(const Leadership& /*lead*/) {
    const pid_t child = ::fork();
    if (child == 0) ::_exit(bellwether::lock("of-child", [](auto& held) { return held.may_act(); }) == true ? 0 : 1);
    int status = 1;
    ::waitpid(child, &status, 0);
    say(status == 0 ? "the child has had its lock" : "the child has failed");
}

const std::map<std::string, void (*)(const Leadership&)> all_work{
    {"returns", [](const Leadership&) {}},
    {"works", works},
    {"waits", [](const Leadership&) { until_go(); }},
    {"throws",
     [](const Leadership&) {
         std::async(std::launch::async, [] { until_go(), throw std::runtime_error{"disk full"}; }).get();
     }},
    {"books", books},
    {"blocks", blocks},
    {"crashes", [](const Leadership&) { ::kill(::getpid(), SIGKILL); }},
    {"asks", asks_without_the_kernel},
    {"forks", forks},
};

std::expected<void, bellwether::Error> call(const std::string& kind, const std::string& name, const std::string& how) {
    const auto work = [&](const Leadership& lead) {
        say("begins");
        all_work.at(how)(lead);
    };
    bellwether::Options options{.stop = bellwether::stop_at_signals()};
    if (const char* seconds = std::getenv("STUCK_AFTER")) options.stuck_after = std::atoi(seconds) * 1s;
    if (const char* seconds = std::getenv("TIMEOUT")) options.timeout = std::atoi(seconds) * 1s;
    if (kind == "lead") return bellwether::lead(name, work, options);
    if (kind == "lock") return bellwether::lock(name, work, options);
    if (kind == "once") return bellwether::once(name, 24h, work, options).transform([](auto) {});
    return bellwether::lead_shards(name, std::stoi(kind), work, options);
}

}  // namespace

// Each of several names gets a thread.
int main(int count, char** words) try {
    std::vector<std::future<std::expected<void, bellwether::Error>>> calls;
    for (int name = 2; name < count - 1; ++name)
        calls.push_back(std::async(std::launch::async, call, words[1], words[name], words[count - 1]));
    for (auto& each : calls) {
        const auto result = each.get();
        const bool is_interrupted = !result && result.error().kind == bellwether::Error::Kind::interrupted;
        say(result
                ? "done"
                : (is_interrupted ? "interrupted: " : "error (" + result.error().reason + "): ") + result.error().text);
    }
} catch (const std::runtime_error& error) {
    say(std::string{"thrown: "} + error.what());
    return 1;
}
