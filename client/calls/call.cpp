#include "client/calls/call.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <thread>
#include <utility>
#include <variant>

#include "client/control.hpp"
#include "client/locate.hpp"
#include "client/timeout.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::calls {

using client::now;
using protocol::Time;

namespace {

constexpr std::chrono::milliseconds too_late{100};  // Work that waits for the end of its leadership returns sooner.

// The child has none of the threads that the call needs, and must not speak for its parent.
[[noreturn]] void refuse_return_of_child() {
    (void)std::fputs("bellwether: a child of fork() has returned from the work: end it with _exit() or exec()\n",
                     stderr);
    std::abort();
}

// An inner call obeys a stop in this way.
bool passes_stop_on(const std::exception_ptr& error) try {
    std::rethrow_exception(error);
} catch (const std::bad_expected_access<Error>& inner) {
    return inner.error().kind == Error::Kind::stopped;
} catch (...) {
    return false;
}

}  // namespace

Call::Call(const Campaign& campaign, const Options& options)
    : campaign_{campaign},
      options_{options},
      voice_{campaign.election.view(), options.log},
      wait_{now(), campaign_, timeout()},
      at_stop_{options.stop, [this] {
                   const Locked locked = lock();
                   wake();
               }} {}

std::optional<protocol::Duration> Call::timeout() const {
    return (campaign_.once ? campaign_.once->wait : options_.timeout).transform(client::clamped);
}

Error Call::error(Error::Kind kind, std::string reason, const std::string& text) const {
    return {.kind = kind, .reason = std::move(reason), .text = campaign_.election.str() + ": " + text};
}

// --- The wait ---

std::expected<std::optional<std::filesystem::path>, Error> Call::find_daemon(Locked& locked) {
    client::Wanted wanted{.option = "the option run_dir"};
    if (const char* named = std::getenv("BELLWETHER_RUN_DIR"); named != nullptr && *named != '\0')
        wanted.run_dir = named;
    if (!options_.run_dir.empty()) wanted.run_dir = options_.run_dir;
    std::string lack;
    {
        const Unlocked unlocked{locked};
        auto found = client::locate(wanted);
        if (auto* run_dir = std::get_if<std::filesystem::path>(&found)) {
            // Each session looks for itself, but those of a set need not all look in vain.
            const auto silence = campaign_.shards != 0 ? client::why_not_reachable(*run_dir) : std::nullopt;
            if (!silence) return std::move(*run_dir);
            lack = silence->text;
        } else {
            lack = std::get<client::NotFound>(found).text;
            if (std::get<client::NotFound>(found).why == client::NotFound::Why::ambiguous)
                return std::unexpected{error(Error::Kind::refused, "bad_request", lack)};
        }
    }
    wait_.hear(now(), client::Waiting{.text = lack});
    return std::nullopt;
}

Seat::Handle Call::take_seat(const std::filesystem::path& run_dir, const Campaign& campaign,
                             std::shared_ptr<Bundle> bundle) {
    Seat::Owner owner{.options = options_, .voice = voice_, .changed = changed_};
    owner.hear_of_wait = [this](const client::SessionEvent& event) {
        if (wait_.hear(now(), event)) wake();
    };
    return Seat::Handle{new Seat{keeper_, run_dir, campaign, std::move(owner), std::move(bundle)}};
}

void Call::rest(Locked& locked, Time until) {
    if (const auto line = wait_.take_line(now())) return voice_.say(locked, *line);
    wait_until(changed_, locked, std::min(until, wait_.next_line_at()));
}

std::expected<void, Error> Call::await_grant(Locked& locked, Seat::Handle& seat,
                                             const std::function<void(Campaign&)>& prepare) {
    if (seat) wait_.begin_again(now());
    for (Time stands_at = now();;) {
        if (seat && seat->refusal()) {
            const auto& [reason, text, wait_up_to] = *seat->refusal();
            return std::unexpected{
                error(reason == "deadlock" ? Error::Kind::timeout : Error::Kind::refused, reason, text)};
        }
        if (is_stopped()) return std::unexpected{give_up(locked, seat.get())};
        if (seat && seat->is_granted()) return {};
        if (seat && seat->is_over()) {
            if (campaign_.once && seat->has_token()) return std::unexpected{not_begun()};
            stands_at = now() + wait_.pause_after(now(), seat->hindrance());
            seat.reset();
        }
        if (!seat && now() >= stands_at) {
            const auto run_dir = find_daemon(locked);
            if (!run_dir) return std::unexpected{run_dir.error()};
            Campaign campaign = campaign_;
            if (prepare) prepare(campaign);
            if (*run_dir) seat = take_seat(**run_dir, campaign);
            stands_at = now() + wait_.pause_after(now(), std::nullopt);
        } else if (now() >= wait_.gives_up_at()) {
            return std::unexpected{give_up(locked, seat.get())};
        } else {
            rest(locked, std::min(wait_.gives_up_at(), seat ? protocol::never : stands_at));
        }
    }
}

// The daemon hears that no work has begun, so a grant that is under way costs neither a lease nor the slot of a job.
Error Call::give_up(Locked& locked, Seat* seat) {
    const Time time = now();
    const bool was_stopped = is_stopped();
    if (seat != nullptr) {
        const bool has_slot = campaign_.once && seat->has_token();
        seat->leave(was_stopped && !campaign_.once ? clean_stop : Farewell{});
        await_receipt(locked, *seat);
        if (has_slot && !seat->was_accepted()) return not_begun();
        if (seat->has_met_silence()) wait_.note_silence();
    }
    return was_stopped ? error(Error::Kind::stopped, "", "the call was stopped before its work began")
                       : wait_.timeout_error(time);
}

Error Call::not_begun() const {
    return error(Error::Kind::interrupted, "no_daemon", "this process has claimed the slot, but could not begin");
}

// --- The work ---

Run Call::run(Locked& locked, Seat& seat, Term& term, const std::function<void()>& work) {
    Run run;
    {
        const Unlocked unlocked{locked};
        const std::stop_callback at_stop{options_.stop, [&] {
                                             const Locked stopping = lock();
                                             seat.ask_to_stop();
                                         }};
        try {
            work();
        } catch (...) {
            run.error = std::current_exception();
            if (!run.error) throw;  // The thread is cancelled, and its seat is abandoned.
        }
        if (!keeper_.is_ours()) refuse_return_of_child();
        (void)term.lasts();  // After a stall, the work may return before the keeper has seen the deadline pass.
    }
    run.reason = term.note_return();
    run.may_go_on = run.error && !options_.release_on_error;
    return run;
}

void Call::log_end(Locked& locked, Seat& seat, const Run& run, bool is_error_logged) {
    const std::string work = seat.name_of_work();
    if (const auto late = seat.lateness(); !run.reason.empty() && late > too_late) {
        voice_.say(locked, work + " has returned " + protocol::text(late) + " after its last deadline (" + run.reason +
                               "), so it may have run beside the next leader");
    }
    if (run.error && is_error_logged && (run.reason.empty() || !passes_stop_on(run.error))) {
        const std::string when = run.reason.empty() ? "" : " after its leadership had ended (" + run.reason + ')';
        voice_.say(locked, work + " has failed" + when, run.error);
    }
    if (std::thread speaker = seat.take_speaker(); speaker.joinable()) {
        const Unlocked unlocked{locked};
        speaker.join();
    }
}

void Call::await_receipt(Locked& locked, const Seat& seat) {
    changed_.wait(locked, [&] { return !seat.awaits_receipt(); });
}

std::expected<void, Error> Call::result_of(const Run& run, const Seat& seat) const {
    if (run.reason.empty() && seat.was_accepted()) return {};
    const std::string lost =
        campaign_.is_lock ? "the lock was lost while the work ran: " : "the leadership ended while the job ran: ";
    if (run.reason.empty())
        return std::unexpected{
            error(Error::Kind::interrupted, "no_daemon", lost + "the daemon has not accepted its end")};
    const std::string text = run.reason == "left" ? "the call was stopped while its work ran" : lost + run.reason;
    return std::unexpected{error(Error::Kind::interrupted, run.reason, text)};
}

}  // namespace bellwether::calls
