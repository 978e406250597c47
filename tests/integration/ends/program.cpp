// The program for C++. __init__.py describes it.
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <thread>

#include <bellwether/bellwether.hpp>

using namespace std::chrono_literals;

namespace {

const std::string host = std::getenv("HOST");

bool has(const std::string& fault) {
    return std::filesystem::exists(host + '.' + fault) || std::filesystem::remove(host + '.' + fault + "-once");
}

int number(const char* variable) {
    const char* value = std::getenv(variable);
    return value == nullptr ? 0 : std::atoi(value);
}

void step(const bellwether::Leadership& lead, int shard) {
    std::ofstream{"journal", std::ios::app} << std::chrono::system_clock::now().time_since_epoch() / 1ms << ' ' << host
                                            << ' ' << shard << ' ' << lead.token() << ' ' << ::getpid() << '\n';
}

void work(const bellwether::Leadership& lead, int shard) {
    if (has("hangs")) {
        step(lead, shard);
        std::this_thread::sleep_for(1h);
    }
    std::this_thread::sleep_for(number("START_TAKES") * 1s);
    for (int steps = 0; lead.may_act(); std::this_thread::sleep_for(250ms)) {
        if (has("fails")) throw std::runtime_error{"the work has failed"};
        if (has("exits")) std::exit(143);
        step(lead, shard);
        if (++steps == number("STEPS")) return;
    }
    std::this_thread::sleep_for(number("STOP_TAKES") * 1s);
    if (has("fails-at-stop")) throw std::runtime_error{"the stop has failed"};
}

void lead(const std::stop_token& stop) {
    bellwether::Options options{
        .forks = number("FORKS") != 0, .release_on_error = number("RELEASE_ON_ERROR") != 0, .stop = stop};
    if (const int seconds = number("STUCK_AFTER"); seconds != 0) options.stuck_after = seconds * 1s;
    const std::string name = std::getenv("ELECTION");
    if (const int shards = number("SHARDS"); shards != 0)
        return bellwether::lead_shards(name, shards, [](auto& shard) { work(shard, shard.index); }, options).value();
    bellwether::lead(name, [](auto& lead) { work(lead, 0); }, options).value();
}

}  // namespace

int main() {
    for (const auto stop = bellwether::stop_at_signals(); !stop.stop_requested();) {
        try {
            lead(stop);
        } catch (const std::runtime_error&) {
            if (number("CATCHES") == 0) return 1;
        }
        if (!stop.stop_requested()) std::this_thread::sleep_for(500ms);
    }
}
