#include "node/mesh/peer_notes.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <ranges>
#include <set>
#include <span>
#include <sstream>

#include "node/config/comparison.hpp"
#include "protocol/msgpack/map_writer.hpp"
#include "protocol/msgpack/received_map.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Time;

constexpr protocol::Duration time_between_notes = 5s;
constexpr protocol::Duration callers_count_for = 3 * time_between_notes;
constexpr std::size_t page_size = 800;  // An answer has room for 1 KiB.
constexpr std::uint32_t most_pages = 128;
constexpr std::size_t most_callers = 8;  // That run as one node.

// Numbers of the state machine's own requests are far below.
constexpr std::uint64_t own_request = std::uint64_t{1} << 63U;

constexpr std::uint32_t version_of(std::uint32_t page) { return 2 * (page + 1); }

bool asks_for_notes(const protocol::Request& request) {
    return request.kind == protocol::RequestKind::metadata && request.metadata_version != 0 &&
           request.metadata_version % 2 == 0;
}

std::string in_one_line(const std::vector<std::string>& addresses) {
    std::string text;
    for (const std::string& address : addresses) text += (text.empty() ? "" : " ") + address;
    return text;
}

}  // namespace

std::optional<protocol::Request> PeerNotes::question_to(protocol::NodeId id, Time now) {
    Peer& peer = peers_[id];
    if (now < peer.next_question) return std::nullopt;
    peer.next_question = now + time_between_notes;
    return protocol::Request{.sender = self_,
                             .incarnation = life_,
                             .request = own_request,
                             .kind = protocol::RequestKind::metadata,
                             .metadata_version = version_of(peer.page)};
}

std::optional<protocol::Response> PeerNotes::answer_to(const protocol::Message& message, const std::string& address,
                                                       Time now) {
    const auto* question = std::get_if<protocol::Request>(&message);
    if (question == nullptr || !asks_for_notes(*question)) return std::nullopt;
    note_caller(*question, address, now);
    const std::size_t begin = std::min(settings_.size(), page_size * (question->metadata_version / 2 - 1));
    std::vector<std::byte> bytes;
    protocol::MapWriter map{bytes};
    map.field("hash", protocol::fingerprint(settings_));
    map.field("settings", std::string_view{settings_}.substr(begin, page_size));
    map.field("more", begin + page_size < settings_.size());
    map.field("namesakes", std::string_view{in_one_line(namesakes(question->sender, now))}.substr(0, 120));
    protocol::Response answer{.sender = self_,
                              .request = question->request,
                              .incarnation = question->incarnation,
                              .election = question->election,
                              .done = true};
    for (const std::byte byte : bytes) answer.metadata.push_back(std::to_integer<std::uint8_t>(byte));
    return answer;
}

void PeerNotes::note_caller(const protocol::Request& question, const std::string& address, Time now) {
    std::vector<Caller>& callers = callers_[question.sender];
    std::erase_if(callers, [&](const Caller& caller) { return caller.last + callers_count_for < now; });
    const auto known =
        std::ranges::find_if(callers, [&](const Caller& caller) { return caller.life == question.incarnation; });
    if (known != callers.end()) {
        known->last = now;
    } else if (callers.size() < most_callers) {
        callers.push_back({question.incarnation, address, now, now});
    }
}

bool PeerNotes::take_answer(const protocol::Message& message, Time now) {
    const auto* answer = std::get_if<protocol::Response>(&message);
    if (answer == nullptr || answer->request != own_request) return false;
    Peer& peer = peers_[answer->sender];
    const auto map = protocol::ReceivedMap::parse(std::as_bytes(std::span{answer->metadata}));
    std::uint64_t fingerprint = 0;
    std::string page;
    bool has_more = false;
    peer.namesakes.clear();
    peer.answered = now;
    if (answer->done && map && map->read("hash", fingerprint) && map->read("settings", page) &&
        map->read("more", has_more) && map->read("namesakes", peer.namesakes)) {
        read_page(peer, fingerprint, page, has_more);
    }
    return true;
}

void PeerNotes::read_page(Peer& peer, std::uint64_t fingerprint, const std::string& page, bool has_more) const {
    const bool is_same = fingerprint == protocol::fingerprint(settings_);
    const bool is_known = is_same || fingerprint == protocol::fingerprint(peer.settings);
    if (is_same) peer.settings.clear();
    if (!is_known) peer.draft += page;
    if (!is_known && has_more && peer.page + 1 < most_pages) {
        ++peer.page;
        peer.next_question = {};
        return;
    }
    if (!is_known) peer.settings = peer.draft;
    peer.page = 0;
    peer.draft.clear();
}

std::vector<std::string> PeerNotes::differences(std::string_view own_name, protocol::NodeId peer,
                                                std::string_view peer_name) const {
    const auto found = peers_.find(peer);
    if (found == peers_.end() || found->second.settings.empty()) return {};
    return compare_settings({own_name, settings_}, {peer_name, found->second.settings});
}

// After a restart, the daemon before asks no more. Only if two of them run, each asks again after the other.
std::vector<std::string> PeerNotes::namesakes(protocol::NodeId node, Time now) const {
    std::set<std::string> addresses;
    if (node == self_) {
        for (const auto& [id, peer] : peers_) {
            if (peer.answered + callers_count_for < now) continue;
            std::istringstream words{peer.namesakes};
            for (std::string address; words >> address;) addresses.insert(address);
        }
        return {std::from_range, addresses};
    }
    const auto found = callers_.find(node);
    if (found == callers_.end()) return {};
    for (const Caller& caller : found->second) {
        const bool has_another = std::ranges::any_of(found->second, [&](const Caller& other) {
            return other.life != caller.life && other.last > caller.first && caller.last > other.first &&
                   std::min(other.last, caller.last) + callers_count_for >= now;
        });
        if (has_another) addresses.insert(caller.address);
    }
    return {std::from_range, addresses};
}

}  // namespace bellwether::node
