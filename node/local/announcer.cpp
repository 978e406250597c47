#include "node/local/announcer.hpp"

#include <algorithm>
#include <utility>

#include "node/guard/send_parts.hpp"
#include "protocol/base/params.hpp"

namespace bellwether::node {
namespace {

constexpr int subscriptions_per_turn = 1024;
constexpr protocol::Duration silence = protocol::unheard_announcement + 2 * protocol::idle_announcement;
// Enough for the name of each election and some shorter prefixes. All of them are searched when a subscriber
// disconnects.
constexpr std::size_t max_prefixes = protocol::max_elections + 256;
// Enough for "leader/..." of every election with the longest possible name.
constexpr std::int64_t unaccounted_topic_bytes = std::int64_t{128} << 10U;
// libzmq takes in all subscriptions that have arrived before it shows us the first one, and keeps some hundred bytes
// for each. So the rest waits in the kernel until we have seen these.
constexpr std::int64_t topic_bytes_at_once = std::int64_t{16} << 10U;
constexpr std::size_t max_topic = 80;  // "leader/", the longest name and "/" are 72.

bool is_subscription(std::string_view frame) { return frame.starts_with('\1'); }

// A prefix that is longer than every topic or begins differently matches no topic.
bool may_match(std::string_view prefix) {
    const auto begins = [&](std::string_view word) {
        return prefix.substr(0, word.size()) == word.substr(0, prefix.size());
    };
    return prefix.size() <= max_topic && (begins("leader/") || begins("view/"));
}

}  // namespace

void Subscriptions::apply(std::string_view frame) {
    const std::string_view prefix = frame.substr(1);
    const auto known = prefixes_.find(prefix);
    if (is_subscription(frame)) {
        if (known != prefixes_.end()) return;
        if (prefixes_.size() < max_prefixes) {
            prefixes_.emplace(prefix);
        } else {
            ++unknown_;
        }
    } else if (known != prefixes_.end()) {
        prefixes_.erase(known);
    } else if (unknown_ > 0) {
        // It is unknown whether this prefix was one of those that did not fit, so the number may stay too high.
        --unknown_;
    }
}

bool Subscriptions::want(std::string_view topic) const {
    if (unknown_ > 0 || prefixes_.empty()) return unknown_ > 0;
    for (std::size_t size = 0; size <= topic.size(); ++size) {
        if (prefixes_.contains(topic.substr(0, size))) return true;
    }
    return false;
}

bool Subscriptions::crowded() const { return prefixes_.size() >= max_prefixes; }

Announcer::Announcer(zmq::context_t& context, Refusals& refusals)
    : socket_{context, zmq::socket_type::xpub}, reader_{socket_}, refusals_{refusals} {
    // With a linger of 0, libzmq aborts if the daemon stops while sending to a subscriber that is disconnecting
    // (session_base.cpp, clean_pipes; its issue 3442).
    socket_.set(zmq::sockopt::linger, 100);
    socket_.set(zmq::sockopt::xpub_verbose, true);  // Reports every subscriber, not only the first one of a topic.
    socket_.set(zmq::sockopt::sndhwm, 4096);
    socket_.set(zmq::sockopt::rcvhwm, 0);  // No limit, for the reason given in socket_options.cpp at `unlimited`.
    socket_.set(zmq::sockopt::maxmsgsize, std::int64_t{1024});
    socket_.set(zmq::sockopt::backlog, 1024);
}

void Announcer::guard_with(ConnectionLimiter& limiter) {
    limiter_ = &limiter;
    limiter.guard(socket_, {{unaccounted_topic_bytes, topic_bytes_at_once}, max_local_connections}, "the leader topic");
}

bool Announcer::receive() {
    const bool more = read_subscriptions(subscriptions_per_turn);
    set_crowded(subscriptions_.crowded());
    if (!more) reads_are_processed();
    greet();
    return more || !newcomers_.empty();
}

bool Announcer::read_subscriptions(int cap) {
    std::size_t count = 0;
    for (int i = 0; i < cap; ++i) {
        const Read read = reader_.read({&frame_, 1}, count);
        if (read == Read::nothing) return false;
        if (read == Read::message) look_at(frame_);
        if (read == Read::too_many) refusals_.count("local_parts_refused");
    }
    return true;
}

void Announcer::look_at(const zmq::message_t& subscription) {
    const std::string_view frame = subscription.to_string_view();
    if (frame.empty() || static_cast<unsigned char>(frame.front()) > 1) return;
    subscriptions_.apply(frame);
    if (!is_subscription(frame)) return;
    if (subscriptions_.crowded()) {
        refusals_.report("local_subscribers_shut", "leader topic", "more topics are subscribed to than there can be");
        limiter_->shut(subscription);
    } else if (may_match(frame.substr(1))) {
        newcomers_.emplace(frame.substr(1));
    }
}

// Sends each topic once, even if several subscribers have just asked for it.
void Announcer::greet() {
    if (newcomers_.empty()) return;
    forget_silent();
    // Sending may report more subscribers, which are for the next call.
    const auto newcomers = std::exchange(newcomers_, {});
    const auto is_new = [&](std::string_view topic) {
        for (std::size_t size = 0; size <= topic.size(); ++size) {
            if (newcomers.contains(topic.substr(0, size))) return true;
        }
        return false;
    };
    for (auto& [name, state] : elections_) {
        const bool is_leader_new = is_new(state.leader_topic);
        const bool is_view_new = is_new(state.view_topic);
        if (is_leader_new || is_view_new) note_listeners(name, state, true);
        const bool is_old = clock_ - state.last.clock > 2 * protocol::idle_announcement;
        if (state.lacks_deadline || is_old) continue;  // The node announces it again at once.
        if (is_leader_new) send_with_deadline(state);
        if (is_view_new) send_view(state);
    }
}

// The node repeats the announcement of every election that it knows, so one without announcements no longer exists.
void Announcer::forget_silent() {
    std::erase_if(elections_, [this](const auto& entry) {
        const auto& [name, state] = entry;
        if (clock_ - state.last.clock <= silence) return false;
        // After a pause of the host the node may know it still, and its next state begins as heard.
        if (state.is_unheard) listened_.push_back({name, true});
        return true;
    });
}

void Announcer::announce(const protocol::Announcement& announcement) {
    clock_ = std::max(clock_, announcement.clock);
    if (elections_.size() > 2 * protocol::max_elections) forget_silent();
    State& state = elections_[announcement.election];
    if (state.leader_topic.empty()) {
        state.leader_topic = protocol::leader_topic(announcement.election);
        state.view_topic = protocol::view_topic(announcement.election);
    }
    state.last = announcement;
    // A subscriber that is not known yet gets this as its greeting.
    if (subscriptions_.want(state.leader_topic)) send_with_deadline(state);
    if (subscriptions_.want(state.view_topic)) send_view(state);
    state.lacks_deadline = announcement.is_leader && !announcement.valid_until && state.is_unheard;
    note_listeners(announcement.election, state,
                   subscriptions_.want(state.leader_topic) || subscriptions_.want(state.view_topic));
}

void Announcer::note_listeners(const protocol::ElectionName& election, State& state, bool is_heard) {
    if (state.is_unheard == !is_heard) return;
    state.is_unheard = !is_heard;
    listened_.push_back({election, is_heard});
}

// ZeroMQ may apply a subscription while it sends, before it reports it. So this checks for subscribers before and after
// sending. A false positive only delays a hand-over.
void Announcer::send_with_deadline(State& state) {
    bool wanted = read_subscriptions(subscriptions_per_turn) || subscriptions_.want(state.leader_topic);
    send(state.leader_topic, protocol::encode_announcement(state.last, true));
    wanted = read_subscriptions(subscriptions_per_turn) || wanted || subscriptions_.want(state.leader_topic);
    if (wanted) state.shown_until = std::max(state.shown_until, state.last.valid_until.value_or(protocol::long_ago));
}

void Announcer::send_view(const State& state) {
    send(state.view_topic, protocol::encode_announcement(state.last, false));
}

void Announcer::send(const std::string& topic, const protocol::Frame& frame) {
    // A subscriber that reads too slowly misses messages, and all do when memory has run out. Each is repeated.
    (void)send_copies(socket_, {zmq::buffer(topic), zmq::buffer(frame)});
    reader_.touch();
}

protocol::Hidden Announcer::hide(const protocol::HideDeadline& deadline) {
    protocol::Hidden hidden{deadline.election, deadline.valid_until, protocol::long_ago};
    const auto found = elections_.find(deadline.election);
    if (found == elections_.end()) return hidden;
    State& state = found->second;
    hidden.shown_until = state.shown_until;
    state.last.valid_until.reset();
    return hidden;
}

}  // namespace bellwether::node
