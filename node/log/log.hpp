// Writes the log to stderr from its own thread: if stderr is not read, lines are dropped and the daemon does not wait.
// All code in node/ uses spdlog::info and the like; decisions go through DecisionLog.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include <spdlog/common.h>

#include "protocol/base/time.hpp"
#include "protocol/messages/trace.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

enum class LogLevel : std::uint8_t { error, warn, info, debug };
enum class LogFormat : std::uint8_t {
    text,  // 2026-03-01T12:00:00.123Z info c leads with token 4001: a majority of the voters has elected it
    json,  // {"ts":"...","level":"info","msg":"...", and the numbers of a decision}
};

struct LogOptions {
    LogLevel level = LogLevel::info;
    LogFormat format = LogFormat::text;
    int fd = 2;  // The caller keeps it open and closes it.
};

// Replaces the default logger of the process while it exists. Block signals before you create it, because its thread
// inherits the signal mask.
class Log {
public:
    explicit Log(const LogOptions& options);
    ~Log();  // Writes the queued lines, unless stderr is not read.
    Log(const Log&) = delete;
    Log& operator=(const Log&) = delete;

private:
    std::shared_ptr<void> sink_;  // Owns the thread.
};

// Writes decisions and role changes as log lines. Used from the loop's thread only.
//
// The text log has plain words for what concerns an operator, and the trace of the rules at debug level. The JSON log
// has the trace alone, with its important decisions at info level.
//
// What one shard does, the others of its set do as well. In text below debug level, the first two such lines are
// written at once, and those of the next seconds are only counted. The same holds for workers that come and go. A line
// for scripts that says that this host leads, or has ceased to, is always written.
class DecisionLog {
public:
    explicit DecisionLog(protocol::NodeId self) : self_(self) {}
    ~DecisionLog();
    DecisionLog(const DecisionLog&) = delete;
    DecisionLog& operator=(const DecisionLog&) = delete;

    // A node that has left the file keeps its name.
    void name_nodes(const protocol::Setup& setup);
    void note_set(const protocol::Announce& announce);

    // These only keep the line, so that its words delay no message.
    void add(protocol::Time now, const protocol::Decision& decision);
    void add(protocol::Time now, const protocol::RoleChange& change);

    [[nodiscard]] bool has_role_change() const;  // Among the lines that are kept.
    // Whether one of those lines says that this host has ceased to lead.
    [[nodiscard]] bool has_end_of_leadership() const { return has_end_of_leadership_; }
    // Call this at the end of each turn. A change that the history logs gets only its line for scripts here.
    using IsInHistory = std::function<bool(const protocol::RoleChange&)>;
    void write(const IsInHistory& is_in_history = {});

private:
    struct Entry {
        protocol::Time time;
        std::variant<protocol::Decision, protocol::RoleChange> word;
        bool is_of_own_leadership = false;
    };
    // The lines of a few seconds about one set, or about the workers.
    struct LikeLines {
        protocol::Time until;
        std::map<std::string, std::size_t> seen{};  // By what they have in common.
        std::map<spdlog::level::level_enum, std::size_t> left_out{};
    };
    [[nodiscard]] bool is_repetition(protocol::Time now, const protocol::Decision& decision);
    [[nodiscard]] std::string group_of(const Entry& entry) const;
    void write_trace(const Entry& entry, LogFormat format) const;
    [[nodiscard]] std::vector<std::string> lines_for_operator(const Entry& entry,
                                                              const IsInHistory& is_in_history) const;
    [[nodiscard]] bool is_counted(const Entry& entry);
    void write_counts(protocol::Time until);
    [[nodiscard]] std::string name_of(protocol::NodeId node) const;
    [[nodiscard]] std::string name_of_other(protocol::NodeId node, const std::string& worker = "") const;
    [[nodiscard]] std::string text_of(const protocol::Decision& decision) const;
    [[nodiscard]] std::string text_of(const protocol::RoleChange& change) const;

    std::vector<Entry> entries_;
    std::map<protocol::NodeId, std::string> names_;
    std::set<std::string, std::less<>> sets_;
    std::map<std::string, LikeLines> like_lines_;  // By group_of().
    std::set<protocol::ElectionName> led_here_;

    // A voter refuses the same candidate again and again: each kind of verdict is logged once a second.
    using Judgement = std::tuple<protocol::NodeId, protocol::Verdict, protocol::ElectionName>;
    std::map<Judgement, protocol::Time> judged_;
    protocol::NodeId self_;
    bool has_node_with_id_of_workers_ = false;
    bool has_end_of_leadership_ = false;
    bool stands_aside_ = false;
};

}  // namespace bellwether::node
