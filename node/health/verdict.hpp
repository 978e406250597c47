// What a host's results so far mean for leading. Pure: the caller passes the time.
#pragma once

#include "node/config/health_check.hpp"
#include "protocol/base/health.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::node {

class Verdict {
public:
    // `health` is what counts before the first result. At a start that is `unsure`, and one success is enough.
    Verdict(const HealthCheck& check, protocol::Health health);

    // The result of the next check, which ended at that time.
    protocol::Health note(protocol::Time time, bool passed);

private:
    void note_success();
    void note_failure(protocol::Time time);

    protocol::Duration time_for_others_;
    unsigned rise_;
    unsigned fall_;
    unsigned needed_;  // Successes in a row, to pass.
    protocol::Health health_;
    unsigned successes_ = 0;  // In a row.
    unsigned failures_ = 0;
    protocol::Time failing_since_{};
};

}  // namespace bellwether::node
