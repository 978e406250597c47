// A time in memory that a process shares with those that it forks later. Setting it never waits and wakes no reader.
#pragma once

#include <sys/mman.h>

#include <atomic>
#include <cerrno>
#include <new>
#include <system_error>

#include "protocol/base/time.hpp"

namespace bellwether::run {

class SharedTime {
public:
    SharedTime() {
        void* page = ::mmap(nullptr, sizeof(Cell), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        if (page == MAP_FAILED) throw std::system_error{errno, std::generic_category(), "no shared memory"};
        cell_ = new (page) Cell{0};
    }
    ~SharedTime() { ::munmap(cell_, sizeof(Cell)); }
    SharedTime(const SharedTime&) = delete;
    SharedTime& operator=(const SharedTime&) = delete;

    void set(protocol::Time time) { cell_->store(time.time_since_epoch().count()); }
    [[nodiscard]] protocol::Time get() const { return protocol::Time{protocol::Duration{cell_->load()}}; }

    // Call this after the fork of the reader, so that later forks need not copy the mapping.
    void keep_from_later_forks() { ::madvise(cell_, sizeof(Cell), MADV_DONTFORK); }

private:
    using Cell = std::atomic<protocol::Duration::rep>;
    static_assert(Cell::is_always_lock_free);

    Cell* cell_;
};

}  // namespace bellwether::run
