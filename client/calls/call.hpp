// What the four calls have in common: they find the daemon, take a seat, wait for its token, and run the work.
#pragma once

#include <condition_variable>
#include <exception>
#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "client/bellwether.hpp"
#include "client/calls/campaign.hpp"
#include "client/calls/seat.hpp"
#include "client/calls/threads.hpp"
#include "client/calls/voice.hpp"
#include "client/calls/wait.hpp"

namespace bellwether::calls {

// How one call of the work has ended.
struct Run {
    std::exception_ptr error;
    std::string reason;  // Why the leadership has ended before the work; "" if it has not.
    bool may_go_on{};  // The exception may have left other threads at work.
};

// Make and destroy a call without the mutex, and its seats with it.
class Call {
public:
    Call(const Campaign& campaign, const Options& options);

    [[nodiscard]] Keeper& keeper() const { return keeper_; }
    [[nodiscard]] Locked lock() const { return Locked{keeper_.mutex()}; }
    [[nodiscard]] const Campaign& campaign() const { return campaign_; }
    [[nodiscard]] const Options& options() const { return options_; }
    [[nodiscard]] bool is_stopped() const { return options_.stop.stop_requested(); }
    [[nodiscard]] const Wait& wait() const { return wait_; }
    [[nodiscard]] Error error(Error::Kind kind, std::string reason, const std::string& text) const;

    // Nothing if there is none at present; the wait then knows why.
    [[nodiscard]] std::expected<std::optional<std::filesystem::path>, Error> find_daemon(Locked& locked);
    [[nodiscard]] Seat::Handle take_seat(const std::filesystem::path& run_dir, const Campaign& campaign,
                                         std::shared_ptr<Bundle> bundle = {});
    // Logs what is due, or else waits for news of a seat or for the stop, at most until that time.
    void rest(Locked& locked, protocol::Time until);
    void wake() { changed_.notify_all(); }

    // For a call with one seat, which it replaces as often as it must. After an error, that seat has left.
    // `prepare` may change the campaign of each new seat.
    [[nodiscard]] std::expected<void, Error> await_grant(Locked& locked, Seat::Handle& seat,
                                                         const std::function<void(Campaign&)>& prepare = {});

    // Runs the work without the mutex. Afterwards the caller must tell the seat at once, and then call log_end().
    [[nodiscard]] Run run(Locked& locked, Seat& seat, Term& term, const std::function<void()>& work);
    // `is_error_logged`: the exception does not reach the caller.
    void log_end(Locked& locked, Seat& seat, const Run& run, bool is_error_logged);

    // The process may end after the call, so its last words must have left it.
    void await_receipt(Locked& locked, const Seat& seat);

    // What a lock or a job returns if its work has not thrown.
    [[nodiscard]] std::expected<void, Error> result_of(const Run& run, const Seat& seat) const;

private:
    [[nodiscard]] Error give_up(Locked& locked, Seat* seat);
    [[nodiscard]] Error not_begun() const;
    [[nodiscard]] std::optional<protocol::Duration> timeout() const;

    Keeper& keeper_ = Keeper::of_process();
    const Campaign campaign_;
    const Options& options_;
    const Voice voice_;
    Wait wait_;
    std::condition_variable changed_;
    std::stop_callback<std::function<void()>> at_stop_;
};

}  // namespace bellwether::calls
