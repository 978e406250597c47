#include "node/os/heap.hpp"

#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <system_error>

namespace bellwether::node {

namespace {

constexpr std::size_t worth_returning = std::size_t{1} << 20U;

// All that the system has given to this process so far, page by page.
std::size_t bytes_faulted_in() {
    rusage usage{};
    (void)::getrusage(RUSAGE_SELF, &usage);
    return static_cast<std::size_t>(usage.ru_minflt) * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace

bool Heap::tidy() {
    if (returning_.valid() && returning_.wait_for(std::chrono::seconds{0}) != std::future_status::ready) return false;
    const std::size_t free = mallinfo2().fordblks;
    returned_ = std::min(returned_, free);
    // Returned memory may have been used and freed again since the last call. Only the page faults show that.
    const std::size_t faulted_in = bytes_faulted_in();
    const std::size_t used_again = std::min(returned_, faulted_in - faulted_in_);
    if (free - returned_ + used_again < worth_returning) return false;
    try {
        returning_ = std::async(std::launch::async, [] { (void)malloc_trim(0); });
    } catch (const std::system_error&) {
        return false;  // No thread can start now. The next call tries again.
    }
    returned_ = free;
    faulted_in_ = faulted_in;
    return true;
}

}  // namespace bellwether::node
