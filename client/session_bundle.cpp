#include "client/session_bundle.hpp"

#include <chrono>
#include <exception>
#include <ranges>
#include <set>
#include <utility>
#include <variant>

#include "client/clock.hpp"

namespace bellwether::client {

namespace {

constexpr std::chrono::seconds list_interval{1};  // Each list counts as an `alive`.
constexpr unsigned most_unanswered = 3;  // Then the connection may never have been made.

}  // namespace

void SessionBundle::add(Session& session, OnExtended on_extended) { members_[&session] = std::move(on_extended); }

void SessionBundle::remove(Session& session) {
    members_.erase(&session);
    std::erase_if(listed_, [&](const auto& entry) { return entry.second == &session; });
}

void SessionBundle::tend() {
    if (connection_ && connection_->is_lost()) disconnect();
    if (now() >= next_deadline()) list_sessions();
    while (connection_ && connection_->has_message()) {
        const auto frame = connection_->receive();
        const auto heard = frame ? protocol::session::decode_to_bundle(*frame, incarnation_) : std::nullopt;
        if (heard) std::visit([this](const auto& message) { this->on(message); }, *heard);
    }
}

bool SessionBundle::can_list(const Session& session) const {
    return session.number_in_bundle() && session.incarnation_ == incarnation_;
}

void SessionBundle::list_sessions() {
    due_ = now() + list_interval;
    if (unanswered_ >= most_unanswered) disconnect();
    listed_.clear();
    protocol::session::Bundle list;
    for (const auto& [session, on_extended] : members_) {
        if (!connection_ && session->number_in_bundle()) connect(*session);
        if (!can_list(*session)) continue;
        list.sessions.push_back(*session->number_in_bundle());
        listed_[list.sessions.back()] = session;
    }
    if (!connection_ || listed_.empty()) return disconnect();
    list.incarnation = incarnation_;
    try {
        connection_->send(protocol::session::encode_bundle(list));
    } catch (const zmq::error_t&) {
        return disconnect();  // Memory has run out. The sessions go on by themselves until the next list.
    }
    ++unanswered_;
}

void SessionBundle::connect(const Session& joined) {
    try {
        connection_ = std::make_unique<Connection>(*joined.context_, joined.run_dir_);
        incarnation_ = *joined.incarnation_;
        if (alarm_ != nullptr) alarm_->watch(connection_->fd());
    } catch (const std::exception&) {
        connection_.reset();  // There is no descriptor left. The sessions go on by themselves until the next list.
    }
}

void SessionBundle::disconnect() {
    if (alarm_ != nullptr) alarm_->ignore_descriptor();
    connection_.reset();
    listed_.clear();
    on(protocol::session::Bundled{});
}

void SessionBundle::on(const protocol::session::Bundled& bundled) {
    unanswered_ = 0;
    const std::set<std::uint64_t> confirmed{std::from_range, bundled.sessions};
    for (const auto& [session, on_extended] : members_) {
        session->rely_on_bundle(can_list(*session) && confirmed.contains(*session->number_in_bundle()));
    }
}

void SessionBundle::on(const protocol::session::Extensions& extensions) {
    for (const auto& [number, token, valid_until] : extensions.leases) {
        const auto listed = listed_.find(number);
        if (listed == listed_.end() || !can_list(*listed->second)) continue;
        const Extended extended{.token = token, .valid_until = valid_until, .clock = extensions.clock};
        if (listed->second->take_from_bundle(extended)) members_.at(listed->second)(extended);
    }
}

}  // namespace bellwether::client
