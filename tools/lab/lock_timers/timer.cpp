// The program for C++. tools/compare_clients.py describes it.
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <thread>
#include <vector>

#include <bellwether/bellwether.hpp>

int main(int /*count*/, char** words) {
    const int first = std::atoi(words[2]);
    const int last = first + std::atoi(words[3]);
    std::atomic<int> locks = 0;
    const auto work = [&](bellwether::Leadership& /*held*/) {
        if (const int number = ++locks; number != first && number != last) return;
        std::cout << std::chrono::steady_clock::now().time_since_epoch() / std::chrono::microseconds{1} << ' '
                  << std::clock() << std::endl;
    };
    std::vector<std::jthread> callers(static_cast<std::size_t>(std::atoi(words[1])));
    for (std::jthread& caller : callers) {
        caller = std::jthread{[&] {
            while (locks < last) bellwether::lock("timed", work).value();
        }};
    }
}
