#include "node/log/log.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <mutex>
#include <utility>

#include <fmt/format.h>
#include <spdlog/async.h>
#include <spdlog/async_logger.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include "node/log/log_line.hpp"
#include "node/log/plain_words.hpp"
#include "node/os/clock.hpp"
#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::node {

using protocol::Decision;
using protocol::RoleChange;
using protocol::Rule;
using protocol::Time;

namespace {

constexpr std::size_t queued_lines = 1024;
constexpr int patience_ms = 1000;
constexpr std::size_t remembered_judgements = 4096;
constexpr std::chrono::seconds longest_overtaking{1};
constexpr protocol::Duration counted_for = std::chrono::seconds{5};

// Registered only while the log is JSON.
constexpr const char* json_logger = "json";

// Waits up to a second if stderr is not read, then drops lines until it is read again. A full pipe must not keep the
// daemon from exiting.
class PatientSink : public spdlog::sinks::base_sink<std::mutex> {
public:
    explicit PatientSink(int fd) : fd_(fd), for_journal_(is_read_by_journal(fd)) {}

protected:
    void sink_it_(const spdlog::details::log_msg& message) override {
        if (!is_writable()) {
            ++lost_;
            return;
        }
        if (lost_ > 0) write_all(fmt::format("({} lines lost: the log was not read)\n", std::exchange(lost_, 0)));
        spdlog::memory_buf_t line;
        if (for_journal_) {
            const std::string_view priority = journal_priority(message.level);
            line.append(priority.data(), priority.data() + priority.size());
        }
        formatter_->format(in_order(message), line);
        write_all({line.data(), line.size()});
    }
    void flush_() override {}

private:
    // One thread may overtake another between reading the clock and queueing its line. A larger step back is one of the
    // time of day, and stays visible.
    [[nodiscard]] spdlog::details::log_msg in_order(spdlog::details::log_msg message) {
        if (message.time > last_time_ - longest_overtaking) message.time = std::max(message.time, last_time_);
        last_time_ = message.time;
        return message;
    }

    [[nodiscard]] bool is_writable() const {
        pollfd item{.fd = fd_, .events = POLLOUT, .revents = 0};
        return ::poll(&item, 1, lost_ == 0 ? patience_ms : 0) > 0;
    }

    void write_all(std::string_view text) const {
        while (!text.empty()) {
            const ssize_t written = ::write(fd_, text.data(), text.size());
            if (written < 0 && errno != EINTR) return;
            if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
        }
    }

    int fd_;
    bool for_journal_;
    std::size_t lost_ = 0;
    spdlog::log_clock::time_point last_time_;
};

spdlog::level::level_enum spdlog_level(LogLevel level) {
    switch (level) {
        case LogLevel::error: return spdlog::level::err;
        case LogLevel::warn: return spdlog::level::warn;
        case LogLevel::info: return spdlog::level::info;
        case LogLevel::debug: break;
    }
    return spdlog::level::debug;
}

std::shared_ptr<spdlog::logger> make_logger(const char* name, const spdlog::sink_ptr& sink, LogLevel level) {
    auto logger = std::make_shared<spdlog::async_logger>(name, sink, spdlog::thread_pool(),
                                                         spdlog::async_overflow_policy::overrun_oldest);
    logger->set_level(spdlog_level(level));
    return logger;
}

spdlog::logger& logger_for_decisions() {
    const auto logger = spdlog::get(decision_logger);
    return logger ? *logger : *spdlog::default_logger_raw();
}

spdlog::level::level_enum level_of(const Decision& decision) {
    constexpr std::array faults{Rule::lease_lost,   Rule::deposed,       Rule::clock_broken, Rule::other_mesh,
                                Rule::stands_aside, Rule::worker_silent, Rule::worker_gone,  Rule::session_silent};
    const bool is_fault = decision.failure || std::ranges::count(faults, decision.rule) > 0;
    if (is_fault && !decision.has_left) return spdlog::level::warn;
    return is_notable(decision.rule) ? spdlog::level::info : spdlog::level::debug;
}
spdlog::level::level_enum level_of(const RoleChange& /*change*/) { return spdlog::level::info; }

spdlog::level::level_enum level_of(const std::variant<Decision, RoleChange>& word) {
    return std::visit([](const auto& said) { return level_of(said); }, word);
}

// The log uses the time of day, the loop uses CLOCK_BOOTTIME.
spdlog::log_clock::time_point time_in_log(Time time) {
    const auto now = spdlog::log_clock::now();  // First, so that a pause in between yields no time in the future.
    return now - std::chrono::duration_cast<spdlog::log_clock::duration>(clock_now() - time);
}

std::string election_prefix(const protocol::ElectionName& election) {
    return election == protocol::ElectionName{} ? "" : election.str() + ": ";
}

// Collects the JSON fields of a line. Omits numbers that are 0, because 0 stands for no node, no term and no time.
class Fields {
public:
    void text(std::string_view key, std::string_view value) {
        if (!value.empty()) append(key, fmt::format("\"{}\"", value));
    }
    void number(std::string_view key, std::uint64_t value) {
        if (value != 0) append(key, fmt::format("{}", value));
    }
    [[nodiscard]] const std::string& str() const { return json_; }

private:
    void append(std::string_view key, std::string_view value) {
        json_ += fmt::format("{}\"{}\":{}", json_.empty() ? "" : ",", key, value);
    }
    std::string json_;
};

std::string fields_of(const Decision& decision) {
    using std::chrono::microseconds;
    Fields fields;
    fields.text("election", decision.election.view());
    fields.text("rule", to_string(decision.rule));
    fields.number("peer", decision.peer.value);
    fields.text("worker", decision.worker);
    fields.number("term", decision.term.value);
    fields.number("other_term", decision.other_term.value);
    fields.number("have", decision.have);
    fields.number("need", decision.need);
    fields.number("span_us", static_cast<std::uint64_t>(
                                 std::max<std::int64_t>(0, duration_cast<microseconds>(decision.span).count())));
    if (decision.rule == Rule::vote_judged || decision.rule == Rule::reply_counted) {
        fields.text("verdict", to_string(decision.verdict));
    }
    if (decision.reason != protocol::Reason::unknown) fields.text("reason", to_string(decision.reason));
    return fields.str();
}

std::string fields_of(const RoleChange& change) {
    Fields fields;
    fields.text("election", change.election.view());
    fields.text("role", to_string(change.role));
    fields.number("leader", change.leader.value);
    fields.text("worker", change.worker);
    fields.number("term", change.term.value);
    fields.number("token", change.token.value);
    fields.text("reason", to_string(change.reason));
    return fields.str();
}

bool tells_of_crowd(const Decision& decision) {
    return decision.rule == Rule::worker_joined || decision.rule == Rule::worker_gone ||
           decision.rule == Rule::worker_silent || decision.rule == Rule::worker_back;
}

std::string likeness_of(const Decision& decision) {
    return fmt::format("{} {} {} {} {} {} {} {}", to_string(decision.rule), decision.peer.value,
                       to_string(decision.verdict), to_string(decision.reason), decision.word, decision.is_disk_slow,
                       decision.has_left, decision.failure.has_value());
}

std::string likeness_of(const RoleChange& change) {
    return fmt::format("{} {} {}", to_string(change.role), change.leader.value, to_string(change.reason));
}

}  // namespace

Log::Log(const LogOptions& options) {
    spdlog::init_thread_pool(queued_lines, 1);
    const auto sink = std::make_shared<PatientSink>(options.fd);
    sink->set_formatter(line_formatter(options.format));
    spdlog::set_default_logger(make_logger("", sink, options.level));
    spdlog::register_logger(make_logger(decision_logger, sink, options.level));
    if (options.format == LogFormat::json) spdlog::register_logger(make_logger(json_logger, sink, options.level));
    sink_ = sink;
}

Log::~Log() {
    spdlog::shutdown();
    spdlog::set_default_logger(std::make_shared<spdlog::logger>("", std::make_shared<spdlog::sinks::stderr_sink_mt>()));
}

DecisionLog::~DecisionLog() {
    write();
    write_counts(protocol::never);
}

void DecisionLog::name_nodes(const protocol::Setup& setup) {
    for (const protocol::Member& member : setup.members) names_[member.id] = member.name;
    has_node_with_id_of_workers_ = !setup.is_worker() && setup.find(protocol::worker_id) != nullptr;
}

void DecisionLog::note_set(const protocol::Announce& announce) {
    const auto shard = split_shard_name(announce.announcement.election, announce.shards);
    if (!shard || sets_.contains(shard->set)) return;
    if (sets_.size() == protocol::max_elections) sets_.clear();
    sets_.emplace(shard->set);
}

void DecisionLog::add(Time now, const Decision& decision) {
    if (!logger_for_decisions().should_log(level_of(decision)) || is_repetition(now, decision)) return;
    entries_.push_back({now, decision});
}

void DecisionLog::add(Time now, const RoleChange& change) { entries_.push_back({now, change}); }

bool DecisionLog::has_role_change() const {
    return std::ranges::any_of(entries_,
                               [](const Entry& each) { return std::holds_alternative<RoleChange>(each.word); });
}

void DecisionLog::write(const IsInHistory& is_in_history) {
    if (!like_lines_.empty()) write_counts(clock_now());
    if (entries_.empty()) return;
    spdlog::logger& logger = logger_for_decisions();
    const LogFormat format = spdlog::get(json_logger) ? LogFormat::json : LogFormat::text;
    const bool is_abridged = !logger.should_log(spdlog::level::debug);
    for (const Entry& entry : entries_) {
        if (const auto* decision = std::get_if<Decision>(&entry.word)) {
            if (decision->rule == Rule::stands_aside) stands_aside_ = true;
            if (decision->rule == Rule::stands_aside_no_more) stands_aside_ = false;
        }
        write_trace(entry, format);
        if (format == LogFormat::json) continue;
        for (const std::string& line : lines_for_operator(entry, is_in_history)) {
            if (is_abridged && is_counted(entry, line)) continue;
            logger.log(time_in_log(entry.time), {}, level_of(entry.word), line);
        }
    }
    entries_.clear();
}

void DecisionLog::write_trace(const Entry& entry, LogFormat format) const {
    if (format == LogFormat::text && std::holds_alternative<RoleChange>(entry.word)) return;  // Operators get it.
    spdlog::logger& logger = logger_for_decisions();
    std::visit(
        [&](const auto& said) {
            const auto level = format == LogFormat::json ? level_of(said) : spdlog::level::debug;
            if (!logger.should_log(level)) return;
            logger.log(time_in_log(entry.time), {}, level, with_fields(text_of(said), fields_of(said)));
        },
        entry.word);
}

std::vector<std::string> DecisionLog::lines_for_operator(const Entry& entry, const IsInHistory& is_in_history) const {
    std::vector<std::string> lines;
    const auto add_words = [&](auto said, protocol::NodeId other) {
        // To stand aside has the reason of an outage. An earlier line has given the true one.
        if (stands_aside_ && said.reason == protocol::Reason::no_quorum) said.reason = protocol::Reason::unknown;
        const std::string sentence = plain_words(said, name_of(self_), name_of_other(other, said.worker));
        if (!sentence.empty()) lines.push_back(election_prefix(said.election) + sentence);
    };
    if (const auto* decision = std::get_if<Decision>(&entry.word)) add_words(*decision, decision->peer);
    if (const auto* change = std::get_if<RoleChange>(&entry.word)) {
        lines.push_back(text_of(*change));
        // The history explains the moves of a set in one sentence.
        const bool is_told = !group_of(entry).empty() || (is_in_history && is_in_history(*change));
        if (!is_told) add_words(*change, change->leader);
    }
    return lines;
}

// "" if the line is about one of a kind.
std::string DecisionLog::group_of(const Entry& entry) const {
    const protocol::ElectionName election = std::visit([](const auto& said) { return said.election; }, entry.word);
    if (const auto* decision = std::get_if<Decision>(&entry.word); decision != nullptr && tells_of_crowd(*decision))
        return "the workers";
    const auto shard = split_shard_name(election);
    return shard && sets_.contains(shard->set) ? std::string{shard->set} : "";
}

bool DecisionLog::is_counted(const Entry& entry, const std::string& line) {
    const std::string set = group_of(entry);
    if (set.empty()) return false;
    const std::string likeness = std::visit([](const auto& said) { return likeness_of(said); }, entry.word);
    const auto [place, is_first] = like_lines_.try_emplace(
        set + ' ' + likeness, LikeLines{entry.time + counted_for, 0, line, set, level_of(entry.word)});
    if (is_first) return false;
    ++place->second.count;
    place->second.last = line;
    return true;
}

// As long as such lines keep coming, only their count is written.
void DecisionLog::write_counts(Time until) {
    for (auto each = like_lines_.begin(); each != like_lines_.end();) {
        LikeLines& lines = each->second;
        if (lines.until <= until && lines.count == 0) {
            each = like_lines_.erase(each);
            continue;
        }
        ++each;
        if (lines.until > until) continue;
        const std::size_t others = std::exchange(lines.count, 0) - 1;
        const std::string remark =
            fmt::format(" ({} about {} left out in the last {})", protocol::amount(others, "similar line"), lines.set,
                        protocol::text(counted_for));
        logger_for_decisions().log(lines.level, "{}{}", lines.last, others == 0 ? "" : remark);
        lines.until += counted_for;
    }
}

bool DecisionLog::is_repetition(Time now, const Decision& decision) {
    using namespace std::chrono_literals;
    if (decision.rule != Rule::vote_judged) return false;
    if (judged_.size() >= remembered_judgements) judged_.clear();
    const auto [place, is_new] = judged_.try_emplace({decision.peer, decision.verdict, decision.election}, now);
    if (is_new || now >= place->second + 1s) {
        place->second = now;
        return false;
    }
    return true;
}

std::string DecisionLog::name_of(protocol::NodeId node) const {
    const auto found = names_.find(node);
    return found == names_.end() ? protocol::text(node) : found->second;
}

std::string DecisionLog::name_of_other(protocol::NodeId node, const std::string& worker) const {
    if (!worker.empty()) return worker;
    return node == protocol::worker_id && !has_node_with_id_of_workers_ ? "a worker" : name_of(node);
}

std::string DecisionLog::text_of(const Decision& decision) const {
    return name_of(self_) + " > " + election_prefix(decision.election) +
           words_with_names(decision, name_of_other(decision.peer), name_of_other(decision.other));
}

// Scripts read the beginning of this line.
std::string DecisionLog::text_of(const RoleChange& change) const {
    if (!change.worker.empty()) return words(change) + " leader_name=" + change.worker;
    return words(change) + (names_.contains(change.leader) ? " leader_name=" + name_of(change.leader) : "");
}

}  // namespace bellwether::node
