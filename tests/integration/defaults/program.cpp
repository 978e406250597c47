// The program for C++. __init__.py describes it.
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <string>
#include <thread>

#include <bellwether/bellwether.hpp>

using namespace std::chrono_literals;
using bellwether::Leadership;

namespace {

const std::string host = std::getenv("HOST");
const std::string name = std::getenv("ELECTION");

void create(const std::string& file) { std::ofstream{file}.flush(); }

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

void steps(const Leadership& lead) {
    while (lead.may_act()) step();
}

void shard(const bellwether::Shard& lead) {
    create(host + '.' + std::to_string(lead.index));
    while (lead.may_act() && !std::filesystem::exists("chosen." + std::to_string(lead.index))) lead.wait(200ms);
    steps(lead);
}

void until_done(const Leadership& held) {
    while (held.may_act()) {
        step();
        if (std::filesystem::exists("done")) return create(host + ".whole");
    }
}

void beside(const Leadership& lead) {
    const std::jthread other{steps, lead};
    while (lead.wait(1h)) continue;
}

void inner(const Leadership& lead) {
    const std::jthread other{steps, lead};
    while (lead.wait(1h)) continue;
    bellwether::lock(name + "_lock", [](auto& /*held*/) { create("locked"); }, {.timeout = 3s}).value();
}

void flush(const Leadership& lead) {
    steps(lead);
    throw std::runtime_error{"the last batch: disk full"};
}

}  // namespace

int main() {
    const std::string shape = std::getenv("SHAPE");
    const bellwether::Options options{.stop = bellwether::stop_at_signals()};
    const auto service = shape == "beside" ? beside : shape == "inner" ? inner : shape == "flush" ? flush : steps;
    const auto result = shape == "shard"  ? bellwether::lead_shards(name, 3, shard, options)
                        : shape == "job"  ? bellwether::once(name, 24h, until_done, options).transform([](auto) {})
                        : shape == "lock" ? bellwether::lock(name, until_done, options)
                                          : bellwether::lead(name, service, options);
    if (result || options.stop.stop_requested()) return 0;
    std::cerr << result.error().text << std::endl;
    return 1;
}
