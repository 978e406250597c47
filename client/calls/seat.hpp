// The place of a call in one election, on one connection to the daemon. A seat ends the term of the work when the
// daemon or the clock says so, and keeps the token until that work can act no more. So it may outlive its call.
#pragma once

#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "client/bellwether.hpp"
#include "client/calls/bundle.hpp"
#include "client/calls/keeper.hpp"
#include "client/calls/term.hpp"
#include "client/calls/voice.hpp"
#include "client/session.hpp"

namespace bellwether::calls {

// How a seat leaves its election.
using Farewell = protocol::session::Resign;
inline constexpr Farewell failed{.exit_status = 1};
inline constexpr Farewell clean_stop{.exit_status = 143};

// Use a seat only under the mutex.
class Seat final : public Guest {
public:
    // What a seat knows of its call, until that has abandoned the seat.
    struct Owner {
        const Options& options;
        const Voice& voice;
        std::condition_variable& changed;  // Notified when an answer below has changed.
        std::function<void(const client::SessionEvent&)> hear_of_wait{};
    };
    // The seat then leaves, and destroys itself when it may.
    struct Abandon {
        void operator()(Seat* seat) const { seat->abandon(); }
    };
    using Handle = std::unique_ptr<Seat, Abandon>;

    Seat(Keeper& keeper, const std::filesystem::path& run_dir, const protocol::session::Campaign& campaign, Owner owner,
         std::shared_ptr<Bundle> bundle);
    ~Seat() override;

    // --- While no work runs ---

    [[nodiscard]] bool is_granted() const;
    // The session has ended, and no work may act or begin. The call needs a new seat.
    [[nodiscard]] bool is_over() const;
    [[nodiscard]] const std::optional<client::Refused>& refusal() const { return refusal_; }  // A final one.
    [[nodiscard]] const std::optional<client::Waiting>& hindrance() const { return hindrance_; }  // Why it is over.
    [[nodiscard]] bool has_joined() const { return has_joined_; }
    [[nodiscard]] bool has_token() const { return session_.token() != protocol::Token{}; }
    [[nodiscard]] std::chrono::sys_seconds slot() const { return slot_; }

    // Only the first farewell counts.
    void leave(Farewell farewell);
    // The daemon has not read the last words yet, and may still do so.
    [[nodiscard]] bool awaits_receipt() const { return joins_until_ != protocol::never || session_.awaits_receipt(); }
    [[nodiscard]] bool was_accepted() const { return session_.receipt_ == client::Session::Receipt::accepted; }
    [[nodiscard]] bool has_met_silence() const;  // The daemon has not answered the farewell.

    // --- The work ---

    // The seat must be granted.
    [[nodiscard]] std::shared_ptr<Term> begin();
    void ask_to_stop();
    // Without a farewell, the seat stays a candidate. If parts of the work `may_go_on`, the daemon learns of the
    // farewell at once, but the token goes back only at the last deadline.
    void finish(std::optional<Farewell> farewell, bool may_go_on);
    // For how long the work may have run beside the next leader.
    [[nodiscard]] protocol::Duration lateness() const { return client::now() - covered_until_; }
    // The thread that says that the work is stuck. It uses the voice of the call, so the call must join it.
    [[nodiscard]] std::thread take_speaker() { return std::move(speaker_); }
    [[nodiscard]] std::string name_of_work() const;

private:
    void attend() override;
    void abandon();
    void go_on();
    void watch_work();
    void give_up_as_stuck();
    void release_later();
    void report_end();
    void release();
    void resign();

    void on(const client::Joined& joined);
    void on(const client::Granted& granted);
    void on(const client::Extended& extended);
    void on(const client::Revoke& revoke);
    void on(const client::Lost& lost);
    void on(client::Refused& refused);
    void on(const client::Waiting& waiting);
    void on(const auto& /*other*/) {}

    [[nodiscard]] const protocol::session::Campaign& campaign() const { return session_.campaign_; }
    [[nodiscard]] bool is_connected() const { return !session_.is_over() && !session_.is_cut_off(); }

    std::optional<Owner> owner_;
    std::unique_ptr<Seat> self_;  // After the owner.
    std::shared_ptr<Bundle> bundle_;
    client::Session session_;
    bool has_joined_{};
    std::chrono::sys_seconds slot_{};
    std::optional<client::Refused> refusal_;
    std::optional<client::Waiting> hindrance_;

    std::shared_ptr<Term> term_;  // Until its token has gone back.
    bool owes_start_{};
    protocol::Time ends_early_at_ = protocol::never;
    // Until then no other leader has begun. A new token that came in time moves it on, too.
    protocol::Time covered_until_{};
    protocol::Token covered_by_{};
    std::thread speaker_;

    std::optional<Farewell> farewell_;
    protocol::Time release_at_ = protocol::never;
    protocol::Time joins_until_ = protocol::never;  // Only a session that has joined can say a farewell.
    std::pair<bool, bool> told_;  // is_over() and awaits_receipt(), as the owner knows them.
};

}  // namespace bellwether::calls
