// The program for C++. __init__.py describes it.
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <optional>
#include <string>
#include <syncstream>
#include <thread>

#include <bellwether/bellwether.hpp>

using namespace std::chrono_literals;
using bellwether::Leadership;

namespace {

const std::string prefix = std::getenv("ELECTION") + std::string{"_"};

void say(const char* word) { std::osyncstream{std::cout} << word << std::endl; }

// Every second thread lets another one take its inner lock.
void serve(int number) {
    const auto book = [](const std::optional<Leadership>& inside) {
        bellwether::lock(prefix + "ledger", [](auto& /*held*/) { say("books"); }, {.inside = inside}).value();
    };
    const auto work = [&](const Leadership& held) {
        say("holds");
        do std::this_thread::sleep_for(100ms);
        while (!std::filesystem::exists("go"));
        number % 2 == 0 ? book(std::nullopt) : std::thread{book, held}.join();
    };
    for (;;) bellwether::lock(prefix + "order" + std::to_string(number), work).value();
}

void visit(int page, const std::optional<Leadership>& inside) {
    const auto work = [&](const Leadership& held) {
        say("visits");
        std::this_thread::sleep_for(200ms);
        std::thread{visit, page + 1, held}.detach();
        std::this_thread::sleep_for(400ms);
    };
    bellwether::lock(prefix + "page" + std::to_string(page % 8), work, {.inside = inside}).value();
}

void take_pair(const Leadership& /*held*/) {
    say("holds");
    while (!std::filesystem::exists("go")) std::this_thread::sleep_for(100ms);
    bellwether::Options options;
    if (const char* seconds = std::getenv("TIMEOUT")) options.timeout = std::atoi(seconds) * 1s;
    const auto booked = bellwether::lock(prefix + std::getenv("INNER"), [](auto& /*held*/) { say("books"); }, options);
    if (!booked && booked.error().kind == bellwether::Error::Kind::timeout)
        say((booked.error().reason + ": " + booked.error().text).c_str());
}

}  // namespace

int main() {
    if (std::getenv("SHAPE") == std::string{"job"})
        return bellwether::once(prefix + "job", 24h, [](auto& /*job*/) { say("books"); }) ? 0 : 1;
    if (std::getenv("SHAPE") == std::string{"pair"})
        return bellwether::lock(prefix + std::getenv("OUTER"), take_pair) ? 0 : 1;
    if (std::getenv("SHAPE") == std::string{"chain"}) {
        visit(0, std::nullopt);
    } else {
        for (int number = 0; number < 4; ++number) std::thread{serve, number}.detach();
    }
    std::this_thread::sleep_for(1h);
}
