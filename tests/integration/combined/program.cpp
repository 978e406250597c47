// The program for C++. __init__.py describes it.
#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <iostream>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>

#include <bellwether/bellwether.hpp>

using namespace std::chrono_literals;
using bellwether::Leadership;
using Kind = bellwether::Error::Kind;

namespace {

constexpr auto grace = 20s;
const std::string host = std::getenv("HOST");
const std::string name = std::getenv("ELECTION");
const std::string inner = name + "_lock";

void note(const char* event) {
    std::cout << std::chrono::system_clock::now().time_since_epoch() / 1ms << ' ' << host << ' ' << event << std::endl;
}

void step(const Leadership& held) {
    if (!held.may_act()) return;
    note("begins");
    for (std::this_thread::sleep_for(1s); !std::filesystem::exists("finish");) std::this_thread::sleep_for(200ms);
    note("ends");
}

// Asks for the lock until the step has run. The timeout is long, so that only the stop can end a wait in time.
std::expected<void, bellwether::Error> locked_step(const Leadership& lead) {
    for (;;) {
        auto result = bellwether::lock(inner, step, {.stop = lead.stop_token(), .timeout = 15s});
        if (result || result.error().kind != Kind::timeout) return result;
    }
}

void expect_no_refusal(const std::expected<void, bellwether::Error>& result) {
    if (!result && result.error().kind == Kind::refused) result.value();
}

void locked_steps(const Leadership& lead) {
    while (lead.may_act()) expect_no_refusal(locked_step(lead));
}

void late_steps(const Leadership& lead) {
    while (lead.may_act()) {
        step(lead);
        expect_no_refusal(locked_step(lead));
    }
}

void hold(const std::string& lock, void (*work)(const Leadership&), const std::stop_token& stop) {
    expect_no_refusal(bellwether::lock(lock, work, {.grace = grace, .stop = stop}));
}

void job(const std::stop_token& stop) try {
    const std::chrono::sys_seconds planned{std::chrono::seconds{std::atol(std::getenv("PLANNED"))}};
    const auto work = [](const Leadership& lead) { locked_step(lead).value(); };
    const auto ran = bellwether::once(name, 24h, work, {.grace = grace, .planned = planned, .stop = stop});
    if (ran.value() == bellwether::Ran::elsewhere) hold(inner, step, stop);
} catch (const std::exception& error) {
    std::cerr << error.what() << std::endl;
}

void siblings(const std::stop_token& stop) {
    const std::jthread service{[](const std::stop_token& own) {
        bellwether::lead(name, locked_steps, {.grace = grace, .stop = own}).value();
    }};
    const auto failing = [](const Leadership& lead) {
        while (lead.wait(200ms)) {
            if (std::filesystem::exists(host + ".fails")) throw std::runtime_error{"the sibling has failed"};
        }
    };
    bellwether::lead(name + "_sibling", failing, {.grace = grace, .stop = stop}).value();
}

void sleep_until(const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock locked{mutex};
    std::condition_variable_any{}.wait(locked, stop, [] { return false; });
}

}  // namespace

int main() try {
    const std::string shape = std::getenv("SHAPE");
    const std::stop_token stop = bellwether::stop_at_signals();
    const bellwether::Options options{.grace = grace, .stop = stop};
    if (shape == "service") bellwether::lead(name, locked_steps, options).value();
    if (shape == "shard") bellwether::lead_shards(name, 1, locked_steps, options).value();
    if (shape == "late") bellwether::lead(name, late_steps, options).value();
    if (shape == "job") job(stop);
    if (shape == "nested") hold(name, [](const Leadership& held) { expect_no_refusal(locked_step(held)); }, stop);
    if (shape == "siblings") siblings(stop);
    while (shape == "loop" && !stop.stop_requested()) hold(name, step, stop);
    sleep_until(stop);
} catch (const std::exception& error) {
    std::cerr << error.what() << std::endl;
    return 1;
}
