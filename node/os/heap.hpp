// Returns freed memory to the system. After a flood of messages the C library would keep it.
#pragma once

#include <cstddef>
#include <future>

namespace bellwether::node {

class Heap {
public:
    // Returns the memory once more than a MiB is free. A short-lived thread does it, because it takes
    // milliseconds. Meanwhile large allocations may have to wait. The result is whether it has begun.
    bool tidy();

private:
    std::size_t returned_ = 0;  // Returned to the system, but still counted as free by the C library.
    std::size_t faulted_in_ = 0;  // What the process had got from the system by then.
    std::future<void> returning_;  // The destructor waits for it.
};

}  // namespace bellwether::node
