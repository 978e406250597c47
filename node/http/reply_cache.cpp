#include "node/http/reply_cache.hpp"

#include <chrono>
#include <cstddef>
#include <string>

#include "node/http/lines.hpp"

namespace bellwether::node {

namespace {

constexpr protocol::Duration replies_are_kept_for = std::chrono::seconds{1};
constexpr std::size_t most_names_a_second = 16;
constexpr std::size_t most_histories_a_second = 8;  // For each, the node asks its peers.
constexpr const char* loop_or_disk = "its main loop or its disk";

HttpReply too_many_questions() {
    return error(503, "limit", "this node gets too many different questions: ask again in a second");
}

HttpReply as_http_reply(const protocol::Frame& frame) {
    if (const auto refusal = protocol::decode_reply(frame)) {
        if (refusal->reason == "internal") return error(500, refusal->reason, refusal->text);
        return error(refusal->reason == "limit" ? 503 : 404, refusal->reason, refusal->text);
    }
    return {.shared = std::make_shared<const std::string>(protocol::to_json(frame).value_or("{}") + "\n")};
}

}  // namespace

struct ReplyCache::Kept {
    protocol::Time at{};
    protocol::Frame frame;
    std::mutex mutex;  // Held while a reply is made of the frame.
    std::optional<HttpReply> reply;
};

ReplyCache::ReplyCache(Ask ask, protocol::Duration patience)
    : ask_{std::move(ask)},
      lanes_{{Listing::runs, {LoopQuestion{patience}, most_names_a_second}},
             {Listing::workers, {LoopQuestion{patience}, 1}},
             {Listing::history, {LoopQuestion{2 * patience, loop_or_disk}, most_histories_a_second}},
             {Listing::timeline, {LoopQuestion{2 * patience, loop_or_disk}, most_names_a_second}}} {}

HttpServer::Answer ReplyCache::tell(const Question& question, protocol::Time now) {
    drop_old(now);
    std::unique_lock lock{mutex_};
    Lane& lane = lanes_.at(question.listing);
    if (const auto found = lane.kept.find(question); found != lane.kept.end()) {
        const std::shared_ptr<Kept> kept = found->second;
        lock.unlock();
        const std::lock_guard writing{kept->mutex};
        if (!kept->reply) kept->reply = as_http_reply(kept->frame);
        return *kept->reply;
    }
    if (lane.kept.size() >= lane.most_a_second) return too_many_questions();
    if (!lane.waiting.is_open()) lane.asked = question;
    return lane.waiting.wait(now, lock, [&] { ask_(question); });
}

void ReplyCache::show(Listing listing, protocol::Frame reply, protocol::Time now) {
    auto kept = std::make_shared<Kept>();
    kept->at = now;
    kept->frame = std::move(reply);
    const std::lock_guard lock{mutex_};
    Lane& lane = lanes_.at(listing);
    lane.kept[lane.asked] = std::move(kept);
    lane.waiting.close();
}

void ReplyCache::drop_old(protocol::Time now) {
    const std::lock_guard lock{mutex_};
    for (auto& [listing, lane] : lanes_) {
        std::erase_if(lane.kept, [&](const auto& each) { return now - each.second->at >= replies_are_kept_for; });
    }
}

}  // namespace bellwether::node
