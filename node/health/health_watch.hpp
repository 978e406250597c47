// Checks this host again and again, off the loop.
#pragma once

#include <functional>
#include <optional>
#include <thread>
#include <vector>

#include "node/config/health_check.hpp"
#include "node/os/mailbox.hpp"
#include "protocol/base/health.hpp"

namespace bellwether::node {

// Tells each new condition, until `stop` is readable. `health` is what counted before.
void watch_health(const HealthCheck& check, protocol::Health health, int stop,
                  const std::function<void(const protocol::Condition&)>& tell);

// Used from the loop's thread. Nothing but the destructor waits, for a moment.
class HealthWatch {
public:
    // The host is `unsure` until its first check is done. Without a check it passes.
    explicit HealthWatch(const HealthCheck& check);
    ~HealthWatch();
    HealthWatch(const HealthWatch&) = delete;
    HealthWatch& operator=(const HealthWatch&) = delete;

    void change(const HealthCheck& check);

    // Readable while take() has news.
    [[nodiscard]] int event_fd() const { return news_.fd(); }
    [[nodiscard]] std::vector<protocol::Condition> take() { return news_.take(); }

private:
    void run();

    HealthCheck check_;
    Mailbox<std::optional<HealthCheck>> wishes_;  // For the thread; nothing: end.
    Mailbox<protocol::Condition> news_;
    protocol::Health health_;  // Of the thread, once it runs.
    std::thread thread_;
};

}  // namespace bellwether::node
