// A question of the HTTP server to the main loop, and the requests that wait for its answer. Its owner has the lock.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/http/lines.hpp"
#include "node/http/server.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::node {

class LoopQuestion {
public:
    static constexpr protocol::Duration usual_patience = std::chrono::seconds{2};

    // If the loop has not answered within `patience`, requests are told that `suspect` hangs.
    explicit LoopQuestion(protocol::Duration patience, const char* suspect = "its main loop")
        : patience_{patience}, suspect_{suspect} {}

    // Lets a request wait. Unless the question is open already, releases the lock and calls `ask`.
    HttpServer::Answer wait(protocol::Time now, std::unique_lock<std::mutex>& lock, const std::function<void()>& ask) {
        if (asked_at_ && now - *asked_at_ > patience_) {
            end_pauses();
            return error(503, "hangs", "the node does not answer: " + suspect_ + " hangs");
        }
        auto pause = waiting_.emplace_back(std::make_shared<HttpPause>());
        if (!asked_at_) {
            asked_at_ = now;
            lock.unlock();
            try {
                ask();
            } catch (...) {
                lock.lock();
                close();  // No answer will come, so the next request must ask again.
                throw;
            }
        }
        return pause;
    }

    // The loop has answered: the requests go on.
    void close() {
        asked_at_.reset();
        end_pauses();
    }

    [[nodiscard]] bool is_open() const { return asked_at_.has_value(); }

private:
    void end_pauses() {
        for (const auto& pause : std::exchange(waiting_, {})) pause->end();
    }

    const protocol::Duration patience_;
    const std::string suspect_;
    std::optional<protocol::Time> asked_at_;
    std::vector<std::shared_ptr<HttpPause>> waiting_;
};

}  // namespace bellwether::node
