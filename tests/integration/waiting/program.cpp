// The program for C++. __init__.py describes it.
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string>
#include <syncstream>
#include <thread>

#include <bellwether/bellwether.hpp>

using namespace std::chrono_literals;

namespace {

const std::string kind = std::getenv("KIND");

void work(bellwether::Leadership& /*lead*/) { std::osyncstream{std::cout} << "begins" << std::endl; }

// Returns whether it has timed out.
bool ask(const std::stop_token& stop) {
    const std::string name = std::getenv("ELECTION");
    bellwether::Options options{.stop = stop};
    if (const char* seconds = std::getenv("TIMEOUT"))
        options.timeout = static_cast<int>(1000 * std::atof(seconds)) * 1ms;
    const auto result = kind == "job"      ? bellwether::once(name, 24h, work, options).transform([](auto) {})
                        : kind == "set"    ? bellwether::lead_shards(name, 1, work, options)
                        : kind == "server" ? bellwether::lock(name, work, options)
                                           : bellwether::lead(name, work, options);
    if (result || result.error().kind == bellwether::Error::Kind::stopped) return false;
    if (result.error().kind != bellwether::Error::Kind::timeout) result.value();
    std::osyncstream{std::cout} << "timeout: " << result.error().text << std::endl;
    return true;
}

}  // namespace

int main() {
    for (; kind == "server"; std::this_thread::sleep_for(200ms)) std::thread{ask, std::stop_token{}}.detach();
    while (ask(bellwether::stop_at_signals()) && std::getenv("LOOP") != nullptr) continue;
}
