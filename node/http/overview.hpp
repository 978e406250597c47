// What the node says of its mesh to browsers and to Prometheus. However many clients ask, the loop is asked at most
// once a second, and the text is made on the thread of the server. Probes have a question of their own, because they
// need only a small part of the status.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/history/recent_changes.hpp"
#include "node/http/leader_changes.hpp"
#include "node/http/leader_metadata.hpp"
#include "node/http/loop_question.hpp"
#include "node/http/server.hpp"
#include "protocol/base/time.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/messages/local_messages.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

class Overview {
public:
    enum class Form : std::uint8_t { json, metrics, readiness };
    // Makes the node call show() soon. For the readiness, show_to_probes() is enough.
    using Ask = std::function<void(Form)>;

    // `changes` must outlive this object.
    Overview(const RecentChanges& changes, Ask ask, protocol::Duration patience = LoopQuestion::usual_patience)
        : changes_{changes},
          ask_{std::move(ask)},
          whole_{LoopQuestion{patience}},
          for_probes_{LoopQuestion{patience}} {}

    // Called on a thread of the server. A request that has waited gets the status that came, however long the requests
    // before it have taken.
    HttpServer::Answer tell(Form form, protocol::Time now, bool has_waited = false,
                            const std::optional<protocol::ElectionName>& work = {});  // Of the readiness.

    // From any thread.
    void show(protocol::Status status, std::vector<protocol::Counter> counters, protocol::Time now);
    void show_to_probes(protocol::Status status, protocol::Time now);
    void hear(const protocol::Announcement& announcement);

private:
    struct Seen;
    struct Copy {
        LoopQuestion question;
        std::shared_ptr<Seen> seen{};
    };
    [[nodiscard]] HttpReply reply(Form form, Seen& seen, const std::optional<protocol::ElectionName>& work) const;
    [[nodiscard]] std::string write(Form form, const Seen& seen) const;

    const RecentChanges& changes_;
    const Ask ask_;
    std::mutex mutex_;
    Copy whole_;
    Copy for_probes_;  // Never older than the whole one.
    LeaderChanges leader_changes_;
    LeaderMetadata metadata_;
};

}  // namespace bellwether::node
