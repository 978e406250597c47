// A share of a set of shards. The thread of the call keeps a seat for each shard, and starts a thread for each token.
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <iterator>
#include <memory>
#include <optional>
#include <ranges>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "client/bellwether.hpp"
#include "client/calls/call.hpp"
#include "protocol/base/shards.hpp"

namespace bellwether::calls {

using client::now;
using protocol::Time;

namespace {

// A session that finds no descriptor waits in silence, and its shard may then run nowhere.
std::string lack_of_descriptors(std::size_t shards) {
    constexpr std::size_t for_each_shard = 2;
    constexpr std::size_t reserve = 32;  // For ZeroMQ, the bundle, and the sockets that are being closed.
    std::error_code without_proc;
    const auto open = std::distance(std::filesystem::directory_iterator{"/proc/self/fd", without_proc}, {});
    const std::size_t needed = static_cast<std::size_t>(open) + for_each_shard * shards + reserve;
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || needed <= limit.rlim_cur) return "";
    return "with " + std::to_string(shards) + " shards, this process needs " + std::to_string(needed) +
           " open files, and may have " + std::to_string(limit.rlim_cur) + ": raise `ulimit -n` or LimitNOFILE=";
}

class Share {
public:
    Share(Call& call, Locked& locked, const Work<Shard>& work)
        : call_{call}, locked_{locked}, work_{work}, places_(call.campaign().shards) {
        for (std::uint16_t index = 0; Place& place : places_) place.index = index++;
    }
    // Only after an exception does any work still run. It refers to the caller's stack, so it must end first.
    ~Share() {
        is_leaving_ = true;
        for (Place& place : places_) ask_to_stop(place);
        for (Place& place : places_) join(place);
    }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;

    // Returns at the stop, or with an error.
    std::expected<void, Error> serve();
    // Returns when all work has returned, and the daemon has heard of that.
    void leave(bool is_clean_stop);

private:
    struct Place {
        std::uint16_t index{};
        Seat::Handle seat;
        Seat::Handle sign;  // It never leads, and shows that old work hangs here.
        std::thread thread;
        bool is_at_work{};
        bool has_returned{};  // Its thread may still write to the log, but the work does not hang.
        bool has_fitted{};  // The daemon has had room for it.
        Time rests_until = protocol::long_ago;
    };

    std::expected<void, Error> tend(Place& place);
    std::expected<void, Error> clear(Place& place, Seat::Handle& seat);
    [[nodiscard]] Seat::Handle* empty_seat(Place& place) const;
    [[nodiscard]] Seat::Handle take_seat(const std::filesystem::path& run_dir, const Place& place, bool may_lead);
    void begin(Place& place);
    void run(Place& place, const std::shared_ptr<Term>& term);
    void ask_to_stop(Place& place) const;
    void join(Place& place);

    Call& call_;
    Locked& locked_;
    const Work<Shard>& work_;
    const std::shared_ptr<Bundle> bundle_ = std::make_shared<Bundle>(call_.keeper());
    std::vector<Place> places_;
    bool is_leaving_{};
};

std::expected<void, Error> Share::serve() {
    for (Time looks_at = now(); !call_.is_stopped();) {
        Time next = protocol::never;
        const auto ended =
            std::ranges::find_if(places_, [](const Place& each) { return !each.is_at_work && each.thread.joinable(); });
        if (ended != places_.end()) {
            join(*ended);
            continue;
        }
        for (Place& place : places_) {
            if (auto tended = tend(place); !tended) return tended;
            if (empty_seat(place) != nullptr) next = std::min(next, std::max(place.rests_until, looks_at));
        }
        if (now() < next) {
            call_.rest(locked_, next);
            continue;
        }
        const auto run_dir = call_.find_daemon(locked_);
        if (!run_dir) return std::unexpected{run_dir.error()};
        if (!*run_dir) looks_at = now() + call_.wait().pause_after(now(), std::nullopt);
        for (Place& place : places_) {
            Seat::Handle* empty = *run_dir && now() >= place.rests_until ? empty_seat(place) : nullptr;
            if (empty != nullptr) *empty = take_seat(**run_dir, place, /*may_lead=*/empty == &place.seat);
        }
    }
    return {};
}

std::expected<void, Error> Share::tend(Place& place) {
    if (place.seat) place.has_fitted |= place.seat->has_joined();
    if (place.sign && (place.sign->is_over() || !place.is_at_work)) {
        if (auto cleared = clear(place, place.sign); !cleared) return cleared;
    }
    if (place.thread.joinable() || !place.seat) return {};
    if (place.seat->is_over()) return clear(place, place.seat);
    if (place.seat->is_granted()) begin(place);
    return {};
}

// A set that does not fit is refused as a whole. One that did fit does not end for a seat that returns.
std::expected<void, Error> Share::clear(Place& place, Seat::Handle& seat) {
    if (const auto& refusal = seat->refusal())
        return std::unexpected{call_.error(Error::Kind::refused, refusal->reason, refusal->text)};
    const auto& met = seat->hindrance();
    if (met && met->reason == "limit" && !place.has_fitted)
        return std::unexpected{
            call_.error(Error::Kind::refused, "limit", "the daemon has no room for all shards: " + met->text)};
    place.rests_until = now() + (met ? call_.wait().pause_after(now(), met) : protocol::pause_of_shard);
    seat.reset();
    return {};
}

Seat::Handle* Share::empty_seat(Place& place) const {
    if (!place.is_at_work) return place.seat ? nullptr : &place.seat;
    return place.seat->is_over() && !place.sign && !place.has_returned ? &place.sign : nullptr;
}

Seat::Handle Share::take_seat(const std::filesystem::path& run_dir, const Place& place, bool may_lead) {
    Campaign campaign = call_.campaign();
    campaign.shard = place.index;
    if (!may_lead) campaign.priority = protocol::Priority{0};
    campaign.stands_back = place.is_at_work;
    return call_.take_seat(run_dir, campaign, bundle_);
}

// The thread gets the signal mask of the caller, as a thread of the program would.
void Share::begin(Place& place) {
    const auto term = place.seat->begin();
    place.has_returned = false;
    try {
        place.thread = std::thread{[this, &place, term] noexcept { run(place, term); }};
        place.is_at_work = true;
    } catch (const std::system_error&) {
        const Run run{.error = std::current_exception(), .reason = term->note_return()};
        place.seat->finish(failed, /*may_go_on=*/false);
        call_.log_end(locked_, *place.seat, run, /*is_error_logged=*/true);
    }
}

void Share::run(Place& place, const std::shared_ptr<Term>& term) {
    Locked locked = call_.lock();
    Shard shard{Leadership{term}, place.index};
    const Run run = call_.run(locked, *place.seat, *term, [&] { work_(shard); });
    place.has_returned = true;

    std::optional<Farewell> farewell;
    if (run.reason.empty()) {
        farewell = run.error ? failed : Farewell{.exit_status = 0};
    } else if (call_.is_stopped() || is_leaving_) {
        farewell = call_.is_stopped() ? clean_stop : Farewell{};
    }
    place.seat->finish(farewell, run.may_go_on || call_.options().forks);
    call_.log_end(locked, *place.seat, run, /*is_error_logged=*/true);
    place.is_at_work = false;
    call_.wake();
}

void Share::ask_to_stop(Place& place) const {
    if (place.is_at_work) place.seat->ask_to_stop();
}

void Share::join(Place& place) {
    const Unlocked unlocked{locked_};
    if (place.thread.joinable()) place.thread.join();
}

// A clean stop ends the waits that the host has earned. Only a session can report one, so a shard that rests joins for
// that moment.
void Share::leave(bool is_clean_stop) {
    is_leaving_ = true;
    const Farewell farewell = is_clean_stop ? clean_stop : Farewell{};
    const auto leave_idle_seats = [&] {
        for (Place& place : places_) {
            if (place.sign) place.sign->leave(farewell);
            if (place.seat && !place.is_at_work) place.seat->leave(farewell);
        }
    };
    const auto rests = [](const Place& place) {
        return place.has_fitted && !place.sign && (!place.seat || place.seat->is_over());
    };
    const auto resting =
        places_ | std::views::filter(rests) | std::views::transform(&Place::index) | std::ranges::to<std::vector>();
    leave_idle_seats();
    for (Place& place : places_) ask_to_stop(place);
    if (const auto run_dir =
            is_clean_stop && !resting.empty() ? call_.find_daemon(locked_).value_or(std::nullopt) : std::nullopt) {
        for (const std::uint16_t index : resting)
            places_[index].sign = take_seat(*run_dir, places_[index], /*may_lead=*/false);
    }
    for (leave_idle_seats(); std::ranges::any_of(places_, &Place::is_at_work); leave_idle_seats())
        call_.rest(locked_, protocol::never);
    for (const Place& place : places_) {
        if (place.seat) call_.await_receipt(locked_, *place.seat);
        if (place.sign) call_.await_receipt(locked_, *place.sign);
    }
}

}  // namespace

std::expected<void, Error> lead_shards(std::string_view name, int count, const Work<Shard>& work,
                                       const Options& options) {
    const auto campaign = campaign_of_set(name, count, options);
    if (!campaign) return std::unexpected{campaign.error()};
    Call call{*campaign, options};
    if (const std::string lack = lack_of_descriptors(campaign->shards); !lack.empty())
        return std::unexpected{call.error(Error::Kind::refused, "limit", lack)};
    Locked locked = call.lock();
    Share share{call, locked, work};
    auto result = share.serve();
    share.leave(/*is_clean_stop=*/result.has_value());
    return result;
}

}  // namespace bellwether::calls
