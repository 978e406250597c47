#include "node/http/overview.hpp"

#include <array>
#include <chrono>
#include <string>

#include "build_version.hpp"
#include "node/http/lines.hpp"
#include "node/http/metrics.hpp"
#include "protocol/findings/readiness.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;

namespace {

constexpr protocol::Duration fresh_for = 1s;

}  // namespace

// One answer of the loop, and the texts that were made of it.
struct Overview::Seen {
    protocol::Status status;
    LeaderChanges leader_changes;
    std::vector<LeaderMetadata::Shared> metadata;
    protocol::Time at{};
    std::mutex mutex;  // Held while a text is made.
    std::array<std::shared_ptr<const std::string>, 2> texts;
};

HttpServer::Answer Overview::tell(Form form, protocol::Time now, bool has_waited,
                                  const std::optional<protocol::ElectionName>& work) {
    std::unique_lock lock{mutex_};
    Copy& copy = form == Form::readiness ? for_probes_ : whole_;
    if (const auto seen = copy.seen;
        seen != nullptr && (now - seen->at < fresh_for || (has_waited && !copy.question.is_open()))) {
        lock.unlock();
        return reply(form, *seen, work);
    }
    return copy.question.wait(now, lock, [&] { ask_(form); });
}

HttpReply Overview::reply(Form form, Seen& seen, const std::optional<protocol::ElectionName>& work) const {
    if (form == Form::readiness) {
        return probe_reply("ready", work ? why_not_ready_for(seen.status, *work) : why_not_ready(seen.status));
    }
    const std::lock_guard lock{seen.mutex};
    auto& text = seen.texts.at(static_cast<std::size_t>(form));
    if (text == nullptr) text = std::make_shared<const std::string>(write(form, seen));
    const char* type = form == Form::json ? "application/json" : "text/plain; version=0.0.4; charset=utf-8";
    return {.shared = text, .type = type};
}

std::string Overview::write(Form form, const Seen& seen) const {
    if (form == Form::json) return mesh_line(seen.status, changes_, seen.metadata);
    const auto changes = changes_.newest();
    return metrics_of({.status = seen.status, .leader_changes = seen.leader_changes, .changes = changes});
}

void Overview::show(protocol::Status status, std::vector<protocol::Counter> counters, protocol::Time now) {
    auto seen = std::make_shared<Seen>();
    seen->status = std::move(status);
    seen->status.counters = std::move(counters);
    seen->status.version = version;
    seen->at = now;
    const std::lock_guard lock{mutex_};
    leader_changes_.keep_only(seen->status.elections);
    seen->leader_changes = leader_changes_;
    seen->metadata = metadata_.of(seen->status);
    for (Copy* copy : {&whole_, &for_probes_}) {
        copy->seen = seen;
        copy->question.close();
    }
}

void Overview::show_to_probes(protocol::Status status, protocol::Time now) {
    auto seen = std::make_shared<Seen>();
    seen->status = std::move(status);
    seen->at = now;
    const std::lock_guard lock{mutex_};
    for_probes_.seen = std::move(seen);
    for_probes_.question.close();
}

void Overview::hear(const protocol::Announcement& announcement) {
    const std::lock_guard lock{mutex_};
    leader_changes_.hear(announcement);
    metadata_.hear(announcement);
}

}  // namespace bellwether::node
