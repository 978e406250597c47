// Replies of control.sock that HTTP serves, too, and the timelines of the web page. However many clients ask for one
// listing, the loop gets one question at a time, a few in a second, and the same one at most once a second.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "node/http/loop_question.hpp"
#include "node/http/server.hpp"
#include "protocol/base/time.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::node {

enum class Listing : std::uint8_t { runs, workers, history, timeline };

class ReplyCache {
public:
    struct Question {
        Listing listing{};
        protocol::ElectionName election{};
        std::optional<protocol::Term> term{};  // As in ControlRequest.
        friend auto operator<=>(const Question&, const Question&) = default;
    };
    // Makes the node call show() soon, and exactly once.
    using Ask = std::function<void(const Question&)>;

    explicit ReplyCache(Ask ask, protocol::Duration patience = LoopQuestion::usual_patience);

    // Called on a thread of the server, which also makes the text: a history may have megabytes, and the thread that
    // calls show() sends the deadlines of sessions.
    HttpServer::Answer tell(const Question& question, protocol::Time now);

    // From any thread.
    void show(Listing listing, protocol::Frame reply, protocol::Time now);
    void drop_old(protocol::Time now);

private:
    struct Kept;
    // Each listing has its own, so that no other listing waits while the history waits for a peer or the disk.
    struct Lane {
        LoopQuestion waiting;
        std::size_t most_a_second{};
        Question asked{};
        std::map<Question, std::shared_ptr<Kept>> kept{};
    };

    const Ask ask_;
    std::mutex mutex_;
    std::map<Listing, Lane> lanes_;
};

}  // namespace bellwether::node
