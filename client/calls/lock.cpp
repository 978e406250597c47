// A lock.
#include <exception>
#include <memory>
#include <utility>

#include "client/bellwether.hpp"
#include "client/calls/call.hpp"
#include "client/calls/nest.hpp"

namespace bellwether::calls {

std::expected<void, Error> lock(std::string_view name, const Work<Leadership>& work, const Options& options) {
    const auto campaign = campaign_of_lock(name, options);
    if (!campaign) return std::unexpected{campaign.error()};
    const Nest nest{options.inside};
    Call call{*campaign, options};
    Locked locked = call.lock();
    Seat::Handle seat;
    const auto mark = [&](Campaign& next) {
        next.is_inner = nest.is_inner();
        next.lock_call = {.is_endless = !options.timeout, .around = nest.locks_around()};
    };
    if (auto granted = call.await_grant(locked, seat, mark); !granted) return granted;
    const auto term = seat->begin();
    Leadership held{term};
    const Run run = call.run(locked, *seat, *term, [&] {
        const Nest::Entry entry{nest, campaign->election, term};
        work(held);
    });

    // An exception reaches the caller, so the mesh has no failure to report.
    seat->finish(run.error ? Farewell{.exit_status = 0} : Farewell{}, run.may_go_on);
    call.log_end(locked, *seat, run, /*is_error_logged=*/false);
    call.await_receipt(locked, *seat);
    if (run.error) std::rethrow_exception(run.error);
    return call.result_of(run, *seat);
}

}  // namespace bellwether::calls
