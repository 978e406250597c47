#include "tools/run/unit.hpp"

#include <cstdlib>
#include <string>
#include <utility>

#include "client/clock.hpp"
#include "protocol/wording.hpp"

namespace bellwether::run {

Unit::Unit() : feed_at_{watchdog() ? protocol::long_ago : protocol::never} {
    for (const char* name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}) ::unsetenv(name);
}

void Unit::report(std::size_t commands) {
    if (!commands_) systemd_.tell("READY=1");
    if (std::exchange(commands_, commands) != commands) {
        systemd_.tell(commands == 0 ? "STATUS=standing by" : "STATUS=running " + protocol::amount(commands, "command"));
    }
    const protocol::Time now = client::now();
    if (now < feed_at_) return;
    systemd_.tell("WATCHDOG=1");
    feed_at_ = now + *watchdog() / 4;
}

}  // namespace bellwether::run
