#include "node/os/heap.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "tests/support/no_new_threads.hpp"
#include "tests/support/patience.hpp"

namespace bellwether::node {
namespace {

#ifdef BELLWETHER_SANITIZED
constexpr bool has_own_allocator = true;
#else
constexpr bool has_own_allocator = false;
#endif

std::size_t resident_kib() {
    std::ifstream status{"/proc/self/status"};
    std::string word;
    while (status >> word) {
        if (word == "VmRSS:") break;
    }
    std::size_t kib = 0;
    status >> kib;
    return kib;
}

// What is left of it are holes.
struct Flood {
    Flood() {
        std::vector<std::unique_ptr<char[]>> blocks(std::size_t{64} * 1024);
        for (auto& block : blocks) block = std::make_unique<char[]>(1000);
        last = std::make_unique<char[]>(1000);
        full = resident_kib();
    }
    std::unique_ptr<char[]> last;  // Keeps the end of the heap in use.
    std::size_t full{};
};

TEST(Heap, WhatAFloodHasLeftInHolesIsGivenBack) {
    if (has_own_allocator) GTEST_SKIP() << "a sanitizer has its own allocator";
    const Flood flood;
    {
        Heap heap;
        EXPECT_TRUE(heap.tidy());
        EXPECT_FALSE(heap.tidy()) << "once is enough";
    }
    EXPECT_LT(resident_kib(), flood.full - std::size_t{40} * 1024) << "at the latest when it ends";
}

TEST(Heap, WhatASecondFloodHasTouchedAgainIsGivenBackToo) {
    if (has_own_allocator) GTEST_SKIP() << "a sanitizer has its own allocator";
    const Flood first;
    Heap heap;
    const auto is_given_back = [&] { return resident_kib() < first.full - std::size_t{40} * 1024; };
    const auto tidies = [&] {
        const auto deadline = std::chrono::steady_clock::now() + tests::patience;
        while (!is_given_back() && std::chrono::steady_clock::now() < deadline) (void)heap.tidy();
        return is_given_back();
    };
    ASSERT_TRUE(tidies());
    const Flood second;
    EXPECT_TRUE(tidies());
}

TEST(Heap, WaitsWhileNoThreadCanStart) {
    if (has_own_allocator) GTEST_SKIP() << "a sanitizer has its own allocator";
    const Flood flood;
    Heap heap;
    {
        const tests::NoNewThreads none;
        EXPECT_FALSE(heap.tidy());
    }
    EXPECT_TRUE(heap.tidy());
}

}  // namespace
}  // namespace bellwether::node
