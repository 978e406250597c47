// Whether scheduled jobs could still start if one voter were down. An election needs only votes. But a job also needs a
// majority of voters that can write its record and agree on the time of day (19.3, 19.5).
#pragma once

#include <string>
#include <vector>

#include "protocol/status/status.hpp"

namespace bellwether::protocol {

[[nodiscard]] bool do_jobs_lack_majority(const Status& status);

// The troubles of other voters that make the scheduled jobs depend on this voter, such as "the disk of c is full".
// There are none if the jobs can spare the voter. There are none either if the jobs lack their majority already,
// because a repair must remain possible then.
[[nodiscard]] std::vector<std::string> why_jobs_need(const Status& status, const std::string& voter);

// Whether too few voters could write a record without this voter, or with all of them if the name is empty. Then no job
// starts. Otherwise only the clocks are in the way, and a job still starts while they show the same slot.
[[nodiscard]] bool do_jobs_lack_disks(const Status& status, const std::string& without_voter);

}  // namespace bellwether::protocol
