#include "client/calls/keeper.hpp"

#include <poll.h>

#include <atomic>
#include <chrono>
#include <exception>
#include <tuple>

#include "client/calls/threads.hpp"
#include "client/clock.hpp"

namespace bellwether::calls {

namespace {

constexpr int most_sockets = 8192;  // Twice the sessions of a daemon, because ZeroMQ closes in the background.
constexpr std::chrono::milliseconds pause_after_exception{100};

}  // namespace

Keeper::Keeper() : context_{1, most_sockets} {}

Keeper& Keeper::of_process() {
    static std::atomic<Keeper*> current;  // A mutex here might be locked for good in a child of fork().
    if (Keeper* known = current; known == nullptr || !known->is_ours()) {
        std::unique_ptr<Keeper> fresh{new Keeper};
        if (current.compare_exchange_strong(known, fresh.get())) std::ignore = fresh.release();
    }
    Keeper& keeper = *current;
    const Locked locked{keeper.mutex_};
    if (!keeper.has_thread_) thread_without_signals([&keeper] { keeper.run(); }).detach();
    keeper.has_thread_ = true;
    return keeper;
}

void Keeper::run() {
    for (pollfd item{.fd = poller_->fd(), .events = POLLIN};; ::poll(&item, 1, -1)) {
        const Locked locked{mutex_};
        for (const client::Poller::Key key : poller_->due()) {
            const auto guest = guests_.find(key);
            if (guest == guests_.end()) continue;
            try {
                guest->second->attend();
            } catch (const std::exception&) {
                guest->second->alarm_.set(client::now() + pause_after_exception);
            }
        }
    }
}

Guest::Guest(Keeper& keeper) : keeper_{keeper}, key_{++keeper.last_key_}, alarm_{keeper.poller_, key_} {
    keeper.guests_[key_] = this;
}

std::unique_ptr<client::Alarm> Guest::further_alarm() const {
    return std::make_unique<client::Alarm>(keeper_.poller_, key_);
}

}  // namespace bellwether::calls
