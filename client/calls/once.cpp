// A scheduled job.
#include <exception>

#include "client/bellwether.hpp"
#include "client/calls/call.hpp"

namespace bellwether::calls {

std::expected<Ran, Error> once(std::string_view name, std::chrono::seconds per, const Work<Job>& work,
                               const Options& options) {
    const auto campaign = campaign_of_job(name, per, options);
    if (!campaign) return std::unexpected{campaign.error()};
    Call call{*campaign, options};
    Locked locked = call.lock();
    Seat::Handle seat;
    if (auto granted = call.await_grant(locked, seat); !granted) {
        Error& error = granted.error();
        if (error.reason == "done") return Ran::elsewhere;
        if (error.reason == "interrupted") error.kind = Error::Kind::interrupted;
        return std::unexpected{error};
    }
    const auto term = seat->begin();
    call.await_receipt(locked,
                       *seat);  // Of the start. Otherwise the mesh could not tell whether a crashed job had begun.
    Job job{Leadership{term}, seat->slot()};
    const Run run = call.run(locked, *seat, *term, [&] {
        if (term->lasts()) work(job);
    });

    // Without a status, the job is recorded as interrupted. No host repeats it, so none waits for the last deadline.
    seat->finish(!run.reason.empty() ? Farewell{}
                 : run.error         ? failed
                                     : Farewell{.exit_status = 0},
                 /*may_go_on=*/false);
    call.log_end(locked, *seat, run, /*is_error_logged=*/false);
    call.await_receipt(locked, *seat);
    if (run.error) std::rethrow_exception(run.error);
    return call.result_of(run, *seat).transform([] { return Ran::here; });
}

}  // namespace bellwether::calls
