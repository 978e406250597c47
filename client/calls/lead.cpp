// A service.
#include <exception>
#include <optional>

#include "client/bellwether.hpp"
#include "client/calls/call.hpp"

namespace bellwether::calls {

std::expected<void, Error> lead(std::string_view name, const Work<Leadership>& work, const Options& options) {
    const auto campaign = campaign_of_service(name, options);
    if (!campaign) return std::unexpected{campaign.error()};
    Call call{*campaign, options};
    Locked locked = call.lock();
    for (Seat::Handle seat;;) {
        if (auto granted = call.await_grant(locked, seat); !granted)
            return granted.error().kind == Error::Kind::stopped ? std::expected<void, Error>{} : granted;
        const auto term = seat->begin();
        Leadership leadership{term};
        const Run run = call.run(locked, *seat, *term, [&] { work(leadership); });

        // Work that had to stop has not failed, and does not end the call.
        const bool ends_call = run.reason.empty();
        const auto unasked = run.error ? failed : Farewell{};
        seat->finish(ends_call ? unasked : call.is_stopped() ? std::optional{clean_stop} : std::nullopt, run.may_go_on);
        call.log_end(locked, *seat, run, /*is_error_logged=*/!ends_call);
        if (!ends_call) continue;
        call.await_receipt(locked, *seat);
        if (run.error) std::rethrow_exception(run.error);
        return {};
    }
}

}  // namespace bellwether::calls
