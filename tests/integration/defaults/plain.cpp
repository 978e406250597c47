// The program for C++. __init__.py describes it. The service and the lock are those that docs/client.md prints. The job
// works on the thread of its session, so it is silent during each step.
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <string>
#include <thread>

#include <bellwether/client/session.hpp>

using namespace bellwether;
using namespace std::chrono_literals;

void lead(const std::filesystem::path& run_dir);
bool migrate_under_lock(const std::filesystem::path& run_dir);

namespace {

const std::string host = std::getenv("HOST");
std::jthread worker;

void note(const char* event) {
    std::cout << std::chrono::system_clock::now().time_since_epoch() / 1ms << ' ' << host << ' ' << event << std::endl;
}

void step() {
    note("begins");
    std::this_thread::sleep_for(400ms);
    if (std::filesystem::remove("blocks")) std::this_thread::sleep_for(1s * std::atoi(std::getenv("BLOCKS")));
    while (std::filesystem::exists("slow")) std::this_thread::sleep_for(100ms);
    note("ends");
}

bool is_whole() { return std::filesystem::exists("done") && std::ofstream{host + ".whole"}; }

bool run_job(const std::filesystem::path& run_dir) {
    zmq::context_t context;
    const auto name = *protocol::ElectionName::parse(std::getenv("ELECTION"));
    client::Session session{context, run_dir, {.election = name, .once = client::once_per(24h)}};
    const client::Guard guard = session.guard();
    while (!session.is_over() && !guard.may_act()) (void)session.next(1s);
    session.started();
    while (guard.may_act()) {
        step();
        while (session.next(0ms)) continue;
        if (is_whole()) {
            session.ended(0);
            return true;
        }
    }
    return false;
}

}  // namespace

void start_work(client::Guard guard) {
    worker = std::jthread{[guard](const std::stop_token& stop) {
        while (guard.may_act() && !stop.stop_requested()) step();
    }};
}

void stop_work() { worker = {}; }  // It asks the thread to stop, because SIGTERM leaves the guard true.

void migrate(client::Guard guard) {
    while (guard.may_act()) {
        step();
        if (is_whole()) return;
    }
}

int main() {
    const std::string shape = std::getenv("SHAPE");
    const std::filesystem::path run_dir = std::getenv("BELLWETHER_RUN_DIR");
    if (shape == "job") return run_job(run_dir) ? 0 : 1;
    if (shape == "lock") return migrate_under_lock(run_dir) ? 0 : 1;
    lead(run_dir);
}
