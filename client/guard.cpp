#include "client/guard.hpp"

#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <climits>
#include <ctime>
#include <new>

#include "client/clock.hpp"

namespace bellwether::client {

using guard_page::Content;
using protocol::Duration;
using protocol::Time;
using protocol::Token;

namespace {

std::shared_ptr<Content> new_page() {
    void* page = ::mmap(nullptr, sizeof(Content), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (page == MAP_FAILED) throw std::bad_alloc{};
    std::shared_ptr<Content> content{new (page) Content{}, [](Content* old) { ::munmap(old, sizeof(Content)); }};
    if (::madvise(page, sizeof(Content), MADV_WIPEONFORK) != 0) throw std::bad_alloc{};
    return content;
}

}  // namespace

bool Guard::may_act() const noexcept {
    for (;;) {
        // Read the clock last: if the thread is paused before that, the answer is never a late true.
        const Time until{Duration{content_->valid_until_ns.load(std::memory_order_acquire)}};
        const Time clock{Duration{content_->clock_ns.load(std::memory_order_relaxed)}};
        const Time time = now();
        if (time < until) return clock <= time;
        if (until == Time{} || !wait_for_session(until, time)) return false;
    }
}

// After a stall of the process, this thread may run before the one that reads the extensions. Waits until that one has
// changed the deadline that has `passed`. Returns false if it has had its time for that.
bool Guard::wait_for_session(Time passed, Time time) const noexcept {
    const std::int64_t ns = time.time_since_epoch().count();
    const std::int64_t patience = content_->patience_ns;
    if (patience == 0) return false;
    std::int64_t waits_until = 0;
    if (content_->waits_until_ns.compare_exchange_strong(waits_until, ns + patience)) waits_until = ns + patience;
    const std::uint32_t changes = content_->changes;
    if (valid_until() != passed) return true;
    const std::int64_t left = waits_until - ns;
    if (left <= 0) return false;
    const timespec timeout{.tv_sec = left / 1'000'000'000, .tv_nsec = left % 1'000'000'000};
    ::syscall(SYS_futex, &content_->changes, FUTEX_WAIT_PRIVATE, changes, &timeout);
    return true;
}

Token Guard::token() const noexcept {
    for (;;) {
        const Token token{content_->token.load(std::memory_order_acquire)};
        if (!may_act()) return Token{};
        // Tokens only increase, so if the token is the same before and after the check, the deadline belonged to it.
        if (content_->token.load(std::memory_order_relaxed) == token.value) return token;
    }
}

Time Guard::valid_until() const noexcept {
    return Time{Duration{content_->valid_until_ns.load(std::memory_order_acquire)}};
}

Mandate::Mandate() : content_{new_page()} {}
Mandate::~Mandate() { withdraw(); }

void Mandate::give(Token token, Time clock, Time valid_until) {
    if (content_->token.load(std::memory_order_relaxed) != token.value) {
        withdraw();
        content_->token.store(token.value, std::memory_order_release);
    }
    content_->clock_ns.store(clock.time_since_epoch().count(), std::memory_order_relaxed);
    set_deadline(valid_until);
}

void Mandate::withdraw() { set_deadline(Time{}); }

void Mandate::set_deadline(Time valid_until) {
    content_->valid_until_ns.store(valid_until.time_since_epoch().count(), std::memory_order_release);
    ++content_->changes;
    const bool is_awaited = content_->waits_until_ns.exchange(0) != 0;
    if (is_awaited) ::syscall(SYS_futex, &content_->changes, FUTEX_WAKE_PRIVATE, INT_MAX);
}

void Mandate::let_guards_wait(Duration patience) { content_->patience_ns = patience.count(); }

}  // namespace bellwether::client
