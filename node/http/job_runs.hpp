// What the node says over HTTP of the runs of a scheduled job. However many clients ask, the loop is asked for one job
// at a time, and for each at most once a second.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/http/server.hpp"
#include "protocol/local_codec.hpp"
#include "protocol/time.hpp"

namespace bellwether::node {

class JobRuns {
public:
    // Makes the node call show() soon.
    using Ask = std::function<void(const protocol::ElectionName&)>;

    explicit JobRuns(Ask ask) : ask_{std::move(ask)} {}

    // Called on a thread of the server.
    HttpServer::Answer tell(const protocol::ElectionName& job, protocol::Time now);
    // From any thread, with the reply to `runs`.
    void show(const protocol::ElectionName& job, const protocol::Frame& reply, protocol::Time now);

private:
    struct Seen {
        std::shared_ptr<const std::string> text;
        protocol::Time at{};
    };

    void end_pauses();  // With the lock.

    const Ask ask_;
    std::mutex mutex_;
    std::map<protocol::ElectionName, Seen> seen_;
    std::optional<protocol::Time> asked_at_;  // The loop has not answered yet.
    std::vector<std::shared_ptr<HttpPause>> waiting_;
};

}  // namespace bellwether::node
