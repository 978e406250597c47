#include "node/os/heap.hpp"

#include <malloc.h>

#include <algorithm>
#include <chrono>
#include <system_error>

namespace bellwether::node {

namespace {

constexpr std::size_t worth_returning = std::size_t{4} << 20U;

}  // namespace

bool Heap::tidy() {
    if (returning_.valid() && returning_.wait_for(std::chrono::seconds{0}) != std::future_status::ready) return false;
    const std::size_t free = mallinfo2().fordblks;
    returned_ = std::min(returned_, free);
    if (free < returned_ + worth_returning) return false;
    try {
        returning_ = std::async(std::launch::async, [] { (void)malloc_trim(0); });
    } catch (const std::system_error&) {
        return false;  // No thread can start now. The next call tries again.
    }
    returned_ = free;
    return true;
}

}  // namespace bellwether::node
