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
    while (content_) {
        // Read the clock last: if the thread is paused before that, the answer is never a late true.
        std::int64_t until_ns = content_->valid_until_ns.load(std::memory_order_acquire);
        const Time until{Duration{until_ns}};
        const Time clock{Duration{content_->clock_ns.load(std::memory_order_relaxed)}};
        const Time time = now();
        if (until_ns == 0) break;
        if (clock <= time && time < until) return true;
        if (time >= until && wait_for_session(until, time)) continue;
        // Either this no comes first, and no extension follows it, or an extension does, and the loop reads that.
        if (content_->valid_until_ns.compare_exchange_strong(until_ns, 0)) break;
    }
    return false;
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

Time Guard::valid_until() const noexcept {
    return Time{Duration{content_ ? content_->valid_until_ns.load(std::memory_order_acquire) : 0}};
}

Mandate::~Mandate() { withdraw(); }

void Mandate::give(Token token, Time clock, Time valid_until) {
    const std::int64_t until_ns = valid_until.time_since_epoch().count();
    if (!is_for(token)) {
        withdraw();
        content_ = new_page();
        content_->token = token.value;
        content_->valid_until_ns = until_ns;
    }
    content_->clock_ns.store(clock.time_since_epoch().count(), std::memory_order_relaxed);
    if (std::int64_t last = content_->valid_until_ns; last != 0)
        content_->valid_until_ns.compare_exchange_strong(last, until_ns);
    wake_guards();
}

void Mandate::withdraw() {
    if (!content_) return;
    content_->valid_until_ns = 0;
    wake_guards();
    content_.reset();
}

void Mandate::wake_guards() {
    ++content_->changes;
    const bool is_awaited = content_->waits_until_ns.exchange(0) != 0;
    if (is_awaited) ::syscall(SYS_futex, &content_->changes, FUTEX_WAKE_PRIVATE, INT_MAX);
}

void Mandate::let_guards_wait(Duration patience) {
    if (content_) content_->patience_ns = patience.count();
}

}  // namespace bellwether::client
