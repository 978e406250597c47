// Subscribes to the leader topics of all nodes below some directories, and records their history. Uses one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <iosfwd>
#include <set>
#include <string>
#include <vector>

#include <zmq.hpp>

#include "protocol/base/time.hpp"
#include "tools/observer/history.hpp"
#include "tools/observer/mark_source.hpp"

namespace bellwether::chaos {

class Observer {
public:
    // If `record` is not null, each announcement is also written there, as one JSON object per line.
    Observer(std::vector<std::filesystem::path> bases, std::ostream* record);

    // Runs until `deadline`, or until stopped() returns true, which is checked every few milliseconds. Throws
    // std::runtime_error if announcements come faster than it reads them.
    template <class Stopped>
    void run(protocol::Time deadline, MarkSource& marks, Stopped stopped) {
        while (round(deadline, marks) && !stopped()) {
        }
        history_.close(last_round_);
    }

    [[nodiscard]] const History& history() const { return history_; }
    [[nodiscard]] std::size_t nodes() const { return connected_.size(); }
    [[nodiscard]] std::vector<std::string> names() const;
    [[nodiscard]] std::uint64_t refused() const { return refused_; }

private:
    bool round(protocol::Time deadline, MarkSource& marks);
    void look_for_nodes(protocol::Time now);
    void note_lateness(protocol::Time now);
    void hear();
    void take_marks(MarkSource& marks);

    std::vector<std::filesystem::path> bases_;
    std::ostream* record_;
    zmq::context_t context_;
    zmq::socket_t socket_;
    std::set<std::filesystem::path> connected_;
    History history_;
    protocol::Time next_look_{};
    protocol::Time last_round_{};
    std::uint64_t refused_{};
};

}  // namespace bellwether::chaos
