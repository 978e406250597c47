#include "client/guard.hpp"

#include <sys/mman.h>

#include <chrono>
#include <new>
#include <thread>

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
        if (until == Time{} || !wait_for_session(time)) return false;
    }
}

// After a stall of the process, this thread may run before the one that reads the extensions. Waits a moment, or
// returns false if the session has had its time.
bool Guard::wait_for_session(Time time) const noexcept {
    const std::int64_t ns = time.time_since_epoch().count();
    const std::int64_t patience = content_->patience_ns;
    if (patience == 0) return false;
    std::int64_t waits_until = 0;
    const bool is_first = content_->waits_until_ns.compare_exchange_strong(waits_until, ns + patience);
    if (!is_first && ns >= waits_until) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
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
    content_->valid_until_ns.store(valid_until.time_since_epoch().count(), std::memory_order_release);
    content_->waits_until_ns = 0;
}

void Mandate::withdraw() { content_->valid_until_ns.store(0, std::memory_order_release); }

void Mandate::let_guards_wait(Duration patience) { content_->patience_ns = patience.count(); }

}  // namespace bellwether::client
