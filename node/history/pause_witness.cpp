#include "node/history/pause_witness.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <csignal>
#include <ctime>
#include <utility>

#include "node/os/clock.hpp"

namespace bellwether::node {

using protocol::Cause;
using protocol::Duration;

namespace {

// The signal that ends a stop waits until the loop takes it (node/service.cpp).
bool was_continued() {
    sigset_t waiting;
    return ::sigpending(&waiting) == 0 && ::sigismember(&waiting, SIGCONT) == 1;
}

}  // namespace

PauseWitness::PauseWitness() : schedule_{::open("/proc/thread-self/schedstat", O_RDONLY | O_CLOEXEC)}, last_{read()} {}

Cause PauseWitness::explain(Duration pause) {
    const Reading before = std::exchange(last_, read());
    if (last_.slept - before.slept > pause / 2) return Cause::suspended;
    if (was_continued()) return Cause::stopped;
    if (last_.waited - before.waited > pause / 2) return Cause::busy;
    return last_.faults > before.faults ? Cause::swapped : Cause::paused;
}

// The second number of schedstat is the time that the thread was ready to run and did not. Without it, as on a kernel
// that does not count it, a pause is never explained as waiting.
PauseWitness::Reading PauseWitness::read() const {
    std::array<char, 128> text{};
    const ssize_t size = ::pread(schedule_.get(), text.data(), text.size(), 0);
    std::int64_t waited = 0;
    if (size > 0) {
        const char* const end = text.data() + size;
        const char* const second = std::find<const char*>(text.data(), end, ' ');
        if (second != end) std::from_chars(second + 1, end, waited);
    }
    timespec awake{};
    (void)::clock_gettime(CLOCK_MONOTONIC, &awake);  // Stands still while the host sleeps.
    const Duration without_sleep{awake.tv_sec * std::int64_t{1'000'000'000} + awake.tv_nsec};
    rusage usage{};
    (void)::getrusage(RUSAGE_THREAD, &usage);
    return {
        .waited = Duration{waited}, .slept = clock_now().time_since_epoch() - without_sleep, .faults = usage.ru_majflt};
}

}  // namespace bellwether::node
