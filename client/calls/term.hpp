// One call of the work, under one token: what a Leadership shows. It outlives its session if the program keeps a copy.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "client/bellwether.hpp"
#include "client/calls/keeper.hpp"
#include "client/clock.hpp"
#include "client/guard.hpp"

namespace bellwether::calls {

class Term : public std::enable_shared_from_this<Term> {
public:
    Term(Keeper& keeper, client::Guard guard, const Options& options);

    [[nodiscard]] static const std::shared_ptr<Term>& of(const Leadership& lead) { return lead.term_; }

    // --- For any thread, without the mutex ---

    // No system call, unless a lock or a job has stalled beyond its deadline.
    [[nodiscard]] bool lasts() const noexcept { return !has_ended_ && !stop_.stop_requested() && guard_.may_act(); }
    void note_sign_of_life() noexcept;
    [[nodiscard]] protocol::Token token() const noexcept { return guard_.granted_token(); }
    [[nodiscard]] bool is_at_work() const { return is_at_work_ && keeper_.is_ours(); }

    void sleep(protocol::Duration span);
    [[nodiscard]] std::stop_token stop_token();
    [[nodiscard]] std::string reason();

    // --- Under the mutex ---

    // Only the first reason counts.
    void end(std::string_view reason);
    // The same for a planned end, with which the grace begins.
    void ask_to_stop(std::string_view reason);
    // Returns the reason if the leadership has ended before the work, and otherwise "".
    [[nodiscard]] std::string note_return();

    [[nodiscard]] bool has_ended() const { return has_ended_; }
    [[nodiscard]] bool has_shown_life() const { return has_shown_life_; }
    // Work that stops has no reason to ask any more, so it is not stuck within its grace.
    [[nodiscard]] protocol::Time stuck_at() const;

    // Only for a lock. It is set before the work begins.
    struct AsLock {
        protocol::ElectionName name;
        std::thread::id thread;
        std::shared_ptr<const Term> outermost;  // Of the locks around the work; null if there is none.
        std::vector<std::weak_ptr<const Term>> around;
    };
    std::optional<AsLock> as_lock;

private:
    void catch_up();

    Keeper& keeper_;
    const client::Guard guard_;
    const std::stop_token stop_;
    const protocol::Duration stuck_after_;  // 0: never.
    const protocol::Duration grace_;

    std::atomic<bool> has_ended_{};
    std::atomic<bool> is_at_work_{true};
    std::atomic<bool> has_shown_life_{};
    std::atomic<protocol::Time> asked_at_{client::now()};
    protocol::Time grace_ends_at_ = protocol::long_ago;
    std::string reason_;
    std::condition_variable ended_;
    std::stop_source source_{std::nostopstate};
};

}  // namespace bellwether::calls
