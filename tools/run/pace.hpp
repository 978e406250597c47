// Decides when the next of many commands may start. A start takes processor time. Hundreds at once would leave none to
// `run` and the daemon, so that the leases of the commands that already work would run out.
#pragma once

#include "protocol/base/time.hpp"

namespace bellwether::run {

class Pace {
public:
    explicit Pace(int processors) : processors_{processors} {}

    // `runnable` is the number of threads on this host that use a processor or wait for one. After true, the caller
    // starts one command.
    [[nodiscard]] bool allows_start(protocol::Time now, int runnable);

private:
    int processors_;
    int starts_ = 0;  // In this series.
    int runnable_before_ = 0;  // When the series began. That load is not ours, and waiting would not end it.
    protocol::Time last_start_ = protocol::long_ago;
};

[[nodiscard]] int own_processors();
[[nodiscard]] int runnable_threads();  // 0 if the kernel does not say.

}  // namespace bellwether::run
