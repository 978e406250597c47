// Counts the bytes that a connection has sent and that nothing accounts for yet.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>

namespace bellwether::node {

class ByteAccount {
public:
    using Clock = std::chrono::steady_clock;
    using Time = Clock::time_point;

    // In bytes. Four pings and pongs take 64, or 330 if encrypted.
    static constexpr std::int64_t pings_per_second = 512;

    // Call this before other threads know the connection.
    void open(Time now) {
        owed_ = 0;
        pings_until_ = now.time_since_epoch();
    }

    // Adds bytes that were read. Some of the earlier bytes count as pings. One thread at a time.
    void take(std::int64_t bytes, Time now) {
        const Ping pings = pings_until(now);
        pings_until_ = pings_until_.load() + std::chrono::duration_cast<Clock::duration>(pings);
        account_for(pings.count());
        owed_ += bytes;
    }

    // This and the functions below may be called from any thread.
    void account_for(std::int64_t bytes) { owed_ -= std::min(bytes, owed_.load()); }

    [[nodiscard]] std::int64_t owed(Time now) const {
        return std::max(std::int64_t{0}, owed_ - pings_until(now).count());
    }

private:
    // The time that one byte of pings stands for.
    using Ping = std::chrono::duration<std::int64_t, std::ratio<1, pings_per_second>>;

    [[nodiscard]] Ping pings_until(Time now) const {
        return std::chrono::duration_cast<Ping>(now.time_since_epoch() - pings_until_.load());
    }

    std::atomic<std::int64_t> owed_{0};
    std::atomic<Clock::duration> pings_until_{};  // Pings are accounted for up to this time.
};

}  // namespace bellwether::node
