#include "node/guard/read_limit.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <limits>
#include <memory>
#include <vector>

#include <sys/socket.h>

#include "node/guard/account.hpp"
#include "node/guard/zmtp_greeting.hpp"

namespace bellwether::node {
namespace {

using Begun = std::vector<std::byte>;

constexpr std::int64_t borne_in_a_crowd = 256;  // Enough for a greeting and a few topics.

// The state shared by all connections with an `at_once` limit.
struct Queue {
    std::atomic<std::int64_t> taken_in{0};  // Since the last reads_are_processed().
    std::atomic<bool> waits{false};  // A connection waits, and the eventfd says so.
    std::atomic<bool> end_waits{false};  // A connection that is full or must end waits; these come before others.
    std::atomic<bool> crowded{false};

    // Writes to the eventfd first, so that `waits` is never true without it.
    void wait_for_use() {
        if (waits) return;
        waiting_event().signal();
        waits = true;
    }

    void go_on() {
        taken_in = 0;
        if (waits.exchange(false)) waiting_event().clear();
    }
};

Queue queue;
std::atomic<std::size_t> watched_now{0};

class Reads {
public:
    using Time = ByteAccount::Time;

    void begin(const Reads& listener, Time now) {
        // Orders the writes for the previous connection before those for this one.
        if (!watched_.exchange(false)) ++watched_now;
        unaccounted_ = listener.unaccounted_.load();
        at_once_ = listener.at_once_.load();
        account_.open(now);
        found_full_ = false;
        ended_ = false;
        await_greeting(std::make_unique<Begun>());
        watched_ = true;
    }

    void begin_own(std::int64_t unaccounted, Time now) {
        account_.open(now);
        unaccounted_ = unaccounted;
        ++watched_now;
        watched_ = true;
    }

    // Also called for descriptors that have limits but are not watched.
    void end() {
        if (watched_.exchange(false)) --watched_now;
        const bool was_to_end = ended_.exchange(false) || found_full_.exchange(false);
        if (was_to_end) let_others_go_on();
        is_left_alone_ = false;
        unaccounted_ = 0;
        at_once_ = 0;
        if (greeting_ != nullptr) await_greeting({});
    }

    void leave_alone() { is_left_alone_ = true; }
    [[nodiscard]] bool is_left_alone() const { return is_left_alone_; }

    void limit(const ReadLimits& limits) {
        unaccounted_ = limits.unaccounted;
        at_once_ = limits.at_once;
    }

    void account_for(std::int64_t bytes, Time now) {
        account_.account_for(bytes);
        if (found_full_ && account_.owed(now) <= borne() && found_full_.exchange(false)) let_others_go_on();
    }

    void refuse_more() { ended_ = true; }

    [[nodiscard]] bool is_watched() const { return watched_; }
    [[nodiscard]] bool has_limits() const { return unaccounted_ != 0; }

    // Once a connection was found full, pings do not change that.
    [[nodiscard]] bool is_full(Time now) const {
        return found_full_ || (unaccounted_ != 0 && account_.owed(now) > borne());
    }

    // Returns 0, or the error with which recv() must fail.
    [[nodiscard]] int objection(Time now) {
        if (ended_) return objection_of_ended();
        if (is_full(now)) {
            if (!found_full_.exchange(true)) full_event().signal();
            if (may_wait()) queue.end_waits = true;
            return EAGAIN;
        }
        return must_wait() || (may_wait() && queue.end_waits) ? EAGAIN : 0;
    }

    // How many bytes may be read if there is no objection.
    [[nodiscard]] std::size_t room(Time now) const {
        std::int64_t bytes = std::numeric_limits<std::int64_t>::max();
        if (unaccounted_ != 0) bytes = borne() + 1 - account_.owed(now);
        if (may_wait()) bytes = std::min(bytes, at_once_ - queue.taken_in);
        return static_cast<std::size_t>(std::max(std::int64_t{1}, bytes));
    }

    // Returns false if the connection must not be read any further.
    [[nodiscard]] bool take(const void* bytes, std::size_t size, Time now) {
        if (greeting_ != nullptr && is_refused(bytes, size)) return false;
        account_.take(static_cast<std::int64_t>(size), now);
        note(static_cast<std::int64_t>(size));
        return true;
    }

    [[nodiscard]] bool has_answered_greeting() const {
        const Begun* begun = greeting_.load();
        return begun != nullptr && begun->size() > signature_bytes;
    }

    // libzmq will search all subscriptions for this client's.
    void take_end() { note(at_once_); }

private:
    void let_others_go_on() const {
        if (may_wait()) queue.end_waits = false;
    }

    [[nodiscard]] bool may_wait() const { return at_once_ != 0; }

    [[nodiscard]] bool must_wait() const {
        if (!may_wait() || queue.taken_in < at_once_) return false;
        queue.wait_for_use();
        return true;
    }

    [[nodiscard]] int objection_of_ended() {
        if (must_wait()) {
            queue.end_waits = true;
            return EAGAIN;
        }
        let_others_go_on();
        take_end();
        return ECONNRESET;
    }

    [[nodiscard]] std::int64_t borne() const {
        return may_wait() && queue.crowded ? std::min(unaccounted_.load(), borne_in_a_crowd) : unaccounted_.load();
    }

    // Greetings do not count.
    void note(std::int64_t bytes) {
        if (may_wait() && greeting_ == nullptr) queue.taken_in += bytes;
    }

    void await_greeting(std::unique_ptr<Begun> begun) {
        const std::unique_ptr<Begun> over{greeting_.exchange(begun.release())};
    }

    [[nodiscard]] bool is_refused(const void* bytes, std::size_t size) {
        Begun& begun = *greeting_.load();
        const std::size_t more = std::min(size, max_greeting_bytes - begun.size());
        const auto* first = static_cast<const std::byte*>(bytes);
        begun.insert(begun.end(), first, first + more);
        const Greeting judgement = judge_greeting(begun);
        if (judgement == Greeting::harmless) await_greeting({});
        return judgement == Greeting::refused;
    }

    std::atomic<bool> watched_{false};
    std::atomic<bool> is_left_alone_{false};
    std::atomic<bool> ended_{false};
    std::atomic<bool> found_full_{false};
    std::atomic<std::int64_t> unaccounted_{0};
    std::atomic<std::int64_t> at_once_{0};
    ByteAccount account_;
    std::atomic<Begun*> greeting_{nullptr};  // The part received so far; null once it is complete.
};

// Indexed by descriptor. Never destroyed, because libraries may still close descriptors when the process ends.
std::array<Reads, max_descriptors> all_reads{};

Reads* reads_of(int fd) {
    const auto index = static_cast<std::size_t>(fd);
    return fd >= 0 && index < all_reads.size() ? &all_reads.at(index) : nullptr;
}

}  // namespace

void limit_reads_of_listener(int fd, const ReadLimits& limits) {
    auto* reads = reads_of(fd);
    if (reads != nullptr && !reads->is_watched()) reads->limit(limits);
}

void leave_listener_alone(int fd) {
    if (auto* reads = reads_of(fd)) reads->leave_alone();
}

void limit_reads(int fd, const ReadLimits& limits) {
    auto* reads = reads_of(fd);
    if (reads != nullptr && reads->is_watched() && !reads->has_limits()) reads->limit(limits);
}

void watch_reads(int fd, int listener) {
    auto* reads = reads_of(fd);
    const auto* from = reads_of(listener);
    if (reads != nullptr && from != nullptr && !from->is_left_alone()) reads->begin(*from, ByteAccount::Clock::now());
}

void watch_own_reads(int fd, std::int64_t unaccounted) {
    auto* reads = reads_of(fd);
    if (reads != nullptr && !reads->is_watched()) reads->begin_own(unaccounted, ByteAccount::Clock::now());
}

std::size_t watched_from(int fd) {
    const auto end = all_reads.begin() + std::min<std::ptrdiff_t>(fd, max_descriptors);
    const auto lower = std::count_if(all_reads.begin(), end, [](const Reads& each) { return each.is_watched(); });
    return watched_now - static_cast<std::size_t>(lower);
}

void account_for_reads(int fd, std::int64_t bytes) {
    if (auto* reads = reads_of(fd)) reads->account_for(bytes, ByteAccount::Clock::now());
}

bool is_full(int fd) {
    const auto* reads = reads_of(fd);
    return reads != nullptr && reads->is_full(ByteAccount::Clock::now());
}

void end_reads(int fd) {
    if (auto* reads = reads_of(fd)) reads->refuse_more();
}

// Never destroyed, because threads of libzmq may outlive main().
const EventFd& full_event() {
    static const auto* const event = new EventFd;
    return *event;
}

const EventFd& waiting_event() {
    static const auto* const event = new EventFd;
    return *event;
}

void reads_are_processed() { queue.go_on(); }

void set_crowded(bool crowded) {
    if (queue.crowded.exchange(crowded) || !crowded) return;
    full_event().signal();  // Some connections may be full because of that, without any event of their own.
}

ssize_t receive_watched(int fd, void* to, std::size_t size, int flags) {
    auto* reads = reads_of(fd);
    if (reads == nullptr || !reads->is_watched()) return ::recvfrom(fd, to, size, flags, nullptr, nullptr);
    const auto now = ByteAccount::Clock::now();
    if (const int error = reads->objection(now); error != 0) {
        errno = error;
        return -1;
    }
    const ssize_t got = ::recvfrom(fd, to, std::min(size, reads->room(now)), flags, nullptr, nullptr);
    if (got < 0 && errno == EAGAIN) return got;
    if (got <= 0) reads->take_end();
    if ((got == 0 || (got < 0 && errno == ECONNRESET)) && reads->has_answered_greeting()) {
        errno = greeting_rejected;
        return -1;
    }
    if (got <= 0 || reads->take(to, static_cast<std::size_t>(got), now)) return got;
    errno = greeting_refused;
    return -1;
}

void forget_reads(int fd) {
    if (auto* reads = reads_of(fd)) reads->end();
}

}  // namespace bellwether::node
