// The program for C++. __init__.py describes it.
#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <iostream>
#include <map>
#include <mutex>
#include <sstream>
#include <stdexcept>
#include <string>
#include <syncstream>
#include <thread>

#include <bellwether/bellwether.hpp>

using namespace std::chrono_literals;
using Kind = bellwether::Error::Kind;

namespace {

std::mutex mutex;
std::map<std::string, std::string> orders;

void say(const std::string& call, const std::string& event) {
    std::osyncstream{std::cout} << call << ' ' << std::chrono::system_clock::now().time_since_epoch() / 1ms << ' '
                                << event << std::endl;
}

std::string order_of(const std::string& call) {
    const std::lock_guard locked{mutex};
    return orders[call];
}

void sleep_until_told(const bellwether::Leadership& held) {
    std::mutex own;
    std::unique_lock locked{own};
    std::condition_variable_any{}.wait(locked, held.stop_token(), [] { return false; });
}

void take_lock(const std::string& call, const std::string& name, const bellwether::Options& options);

void obey(const std::string& call, const std::string& name, const bellwether::Leadership& held) {
    for (;;) {
        std::this_thread::sleep_for(50ms);
        const std::string order = order_of(call);
        if (order == "hang") continue;
        if (order == "sleep" || order == "regret") sleep_until_told(held);
        const bool is_told = !held.may_act();
        if (is_told) say(call, "told");
        if (order == (is_told ? "regret" : "fail")) throw std::runtime_error{"error of " + call};
        if (is_told) return;
        if (order == "exit") std::_Exit(3);
        if (order == "nest") take_lock(call + "-inner", name, {.timeout = 500ms});
        if (!order.empty()) return;
    }
}

void take_lock(const std::string& call, const std::string& name, const bellwether::Options& options) try {
    say(call, "asks");
    const auto work = [&](bellwether::Leadership& held) {
        say(call, "begins " + std::to_string(held.token()));
        try {
            obey(call, name, held);
        } catch (const std::runtime_error&) {
            say(call, "ends");
            throw;
        }
        say(call, "ends");
        return "result of " + call;
    };
    const auto result = bellwether::lock(name, work, options);
    if (result) return say(call, "gives result " + *result);
    const std::map<Kind, std::string> words{{Kind::timeout, "timeout (" + result.error().reason + ')'},
                                            {Kind::stopped, "cancelled"},
                                            {Kind::refused, "refused"},
                                            {Kind::interrupted, "interrupted"}};
    say(call, "gives " + words.at(result.error().kind) + ' ' + result.error().text);
} catch (const std::runtime_error& error) {
    say(call, std::string{"gives error "} + error.what());
}

bellwether::Options options_of(std::istream& words) {
    bellwether::Options options;
    for (std::string word; words >> word;) {
        const std::string key = word.substr(0, word.find('='));
        const std::chrono::milliseconds span{std::stoi(word.substr(key.size() + 1))};
        if (key == "timeout") options.timeout = span;
        if (key == "stuck_after") options.stuck_after = span;
        options.forks |= key == "forks";
        options.release_on_error |= key == "release_on_error";
    }
    return options;
}

}  // namespace

int main() {
    const std::stop_token program =
        std::getenv("GRACEFUL") != nullptr ? bellwether::stop_at_signals() : std::stop_token{};
    std::map<std::string, std::stop_source> stops;
    for (std::string line; std::getline(std::cin, line);) {
        std::istringstream words{line};
        std::string call, order, name;
        words >> call >> order >> name;
        if (order == "cancel") {
            stops[call].request_stop();
        } else if (order == "lock") {
            std::thread{[=, options = options_of(words), stop = stops[call]] mutable {
                const std::stop_callback with_program{program, [&] { stop.request_stop(); }};
                options.stop = stop.get_token();
                take_lock(call, name, options);
            }}.detach();
        } else {
            const std::lock_guard locked{mutex};
            orders[call] = order;
        }
    }
    std::_Exit(0);  // The threads may still use `orders`.
}
