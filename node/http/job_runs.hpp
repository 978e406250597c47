// What the node says over HTTP of the runs of a scheduled job. However many clients ask, the loop is asked for one job
// at a time, and for each at most once a second.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "node/http/loop_question.hpp"
#include "node/http/server.hpp"
#include "protocol/base/time.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::node {

class JobRuns {
public:
    // Makes the node call show() soon.
    using Ask = std::function<void(const protocol::ElectionName&)>;

    explicit JobRuns(Ask ask, protocol::Duration patience = LoopQuestion::usual_patience)
        : ask_{std::move(ask)}, question_{patience} {}

    // Called on a thread of the server.
    HttpServer::Answer tell(const protocol::ElectionName& job, protocol::Time now);
    // From any thread, with the reply to `runs`.
    void show(const protocol::ElectionName& job, const protocol::Frame& reply, protocol::Time now);

private:
    struct Seen {
        std::shared_ptr<const std::string> text;
        protocol::Time at{};
    };

    const Ask ask_;
    std::mutex mutex_;
    std::map<protocol::ElectionName, Seen> seen_;
    LoopQuestion question_;
};

}  // namespace bellwether::node
