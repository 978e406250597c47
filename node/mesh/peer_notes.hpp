// What nodes tell each other for people: their settings, where those differ, and that two daemons run as one node.
//
// Each node asks each peer every few seconds. The questions travel as requests for metadata of an even version, which
// no metadata has. A node that is asked in the name of another one by two daemons in turn tells both, and shows it in
// its own status.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::node {

class PeerNotes {
public:
    // `life` is the incarnation of this daemon.
    PeerNotes(protocol::NodeId self, protocol::Incarnation life, std::string settings)
        : self_{self}, life_{life}, settings_{std::move(settings)} {}

    // After a reload.
    void set_settings(std::string settings) { settings_ = std::move(settings); }

    // The node is no peer any more.
    void forget(protocol::NodeId id) {
        peers_.erase(id);
        callers_.erase(id);
    }

    // The next question to this peer, if it is time for one.
    [[nodiscard]] std::optional<protocol::Request> question_to(protocol::NodeId id, protocol::Time now);

    // The answer to a question that came from this address. Nothing if the message is no such question.
    [[nodiscard]] std::optional<protocol::Response> answer_to(const protocol::Message& message,
                                                              const std::string& address, protocol::Time now);

    // False if the message is no answer to a question of this object.
    [[nodiscard]] bool take_answer(const protocol::Message& message, protocol::Time now);

    // Settings of this node and of a peer, with their names: "lease (300ms on alpha, 500ms on bravo)"
    [[nodiscard]] std::vector<std::string> differences(std::string_view own_name, protocol::NodeId peer,
                                                       std::string_view peer_name) const;

    // The addresses of the daemons that run as this node, if there are several. For the own node, as peers see them.
    [[nodiscard]] std::vector<std::string> namesakes(protocol::NodeId node, protocol::Time now) const;

private:
    // A daemon that has asked.
    struct Caller {
        protocol::Incarnation life{};
        std::string address;
        protocol::Time first{};
        protocol::Time last{};
    };
    // A peer that is asked.
    struct Peer {
        protocol::Time next_question{};
        std::uint32_t page{};
        std::string draft;  // The pages so far.
        std::string settings;  // Empty if they are the same as here, or not known.
        std::string namesakes;  // Of this node, separated by blanks.
        protocol::Time answered = protocol::long_ago;
    };
    void note_caller(const protocol::Request& question, const std::string& address, protocol::Time now);
    void read_page(Peer& peer, std::uint64_t fingerprint, const std::string& page, bool has_more) const;

    protocol::NodeId self_;
    protocol::Incarnation life_;
    std::string settings_;
    std::map<protocol::NodeId, std::vector<Caller>> callers_;
    std::map<protocol::NodeId, Peer> peers_;
};

}  // namespace bellwether::node
