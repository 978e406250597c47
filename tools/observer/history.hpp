// Records what many nodes announce over time: when a process could believe that its host leads, and when each node
// named a new leader. Repeated announcements use no memory. All times are CLOCK_BOOTTIME.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/local_messages.hpp"

namespace bellwether::chaos {

// From `begin` until `end`, a process on the node's host that received the same announcements as the observer could
// believe that its host leads. An announcement counts from its arrival until its deadline, or until the node announces
// something newer.
struct Believed {
    protocol::ElectionName election;
    std::string node;
    protocol::Token token{};
    protocol::Reason reason{};
    protocol::Time begin;
    protocol::Time end;
    friend bool operator==(const Believed&, const Believed&) = default;
};

// A node announced a leader for the first time.
struct Told {
    protocol::ElectionName election;
    std::string node;
    std::string leader;
    protocol::Token token{};
    protocol::Time at;
};

// Something was done to a node, such as "kill alpha", or without a name to all nodes.
struct Mark {
    protocol::Time at;
    std::string verb;
    std::string node;

    // True if the node does not answer afterwards: kill, term, stop, cut.
    [[nodiscard]] bool silences() const;
    // True for kill and term.
    [[nodiscard]] bool ends_daemon() const;
    // True for a short fault, which a leader may survive: pause, blackout.
    [[nodiscard]] bool disturbs() const;
    friend bool operator==(const Mark&, const Mark&) = default;
};

// The observer itself did not run during this time, so what it received at the end may have arrived earlier.
struct Late {
    protocol::Time begin;
    protocol::Time end;

    // Whether the observer may have noticed late what it has noted for this moment. That it did not run a moment before
    // changes no measurement.
    [[nodiscard]] bool delays(protocol::Time at) const;
};

class History {
public:
    void hear(protocol::Time received, const protocol::Announcement& announcement);
    // Adds the mark "VERB NODE". An empty line is ignored.
    void mark(protocol::Time at, const std::string& line);
    void late(protocol::Time begin, protocol::Time end) { lates_.push_back({begin, end}); }
    // Call this at the end of the run. A kill or term that has hit no daemon moves from marks() to misses(), and
    // unheard() is filled.
    void close(protocol::Time end);

    // Sorted by `begin`. Deadlines may lie in the future.
    [[nodiscard]] std::vector<Believed> believed() const;
    [[nodiscard]] protocol::Time last_begin() const { return last_begin_; }  // Of the last of believed().
    [[nodiscard]] const std::vector<Told>& told() const { return told_; }
    [[nodiscard]] const std::vector<Mark>& marks() const { return marks_; }
    [[nodiscard]] const std::vector<Mark>& misses() const { return misses_; }
    // Other nodes named these leaders, while the observer did not listen to them. One entry for each leadership.
    [[nodiscard]] const std::vector<Told>& unheard() const { return unheard_; }
    [[nodiscard]] const std::vector<Late>& lates() const { return lates_; }
    [[nodiscard]] std::size_t announcements() const { return announcements_; }

private:
    using Order = std::pair<protocol::Incarnation, std::uint64_t>;
    using Leadership = std::tuple<protocol::ElectionName, std::string, protocol::Term>;
    struct Source {
        std::optional<Order> newest;
        std::optional<Believed> open;
        std::string leader;
        protocol::Token token{};
    };
    // When one incarnation of a daemon was heard first and last.
    struct Life {
        protocol::Time first;
        protocol::Time last;
    };
    [[nodiscard]] bool is_known(const std::string& node) const;
    [[nodiscard]] bool has_outlived(const Mark& mark, const std::string& node, const Life& life,
                                    protocol::Time end) const;
    [[nodiscard]] bool was_watched(const Told& told, protocol::Time end) const;
    void find_unheard(protocol::Time end);
    void follow_belief(Source& source, protocol::Time received, const protocol::Announcement& announcement);
    void follow_leader(Source& source, protocol::Time received, const protocol::Announcement& announcement);

    std::map<std::pair<protocol::ElectionName, std::string>, Source> sources_;
    std::map<std::pair<std::string, protocol::Incarnation>, Life> lives_;
    std::vector<Believed> closed_;
    std::vector<Told> told_;
    std::set<Leadership> claimed_;  // By the leader itself.
    std::vector<Told> unheard_;
    std::vector<Mark> marks_;
    std::vector<Mark> misses_;
    std::vector<Late> lates_;
    protocol::Time last_begin_{};
    std::size_t announcements_{};
};

}  // namespace bellwether::chaos
