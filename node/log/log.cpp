#include "node/log/log.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <spdlog/details/log_msg_buffer.h>
#include <spdlog/details/null_mutex.h>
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

// A host may cease to lead all its elections in one turn, with several lines for each.
constexpr std::size_t queued_lines = 8 * protocol::max_elections;
constexpr int patience_ms = 1000;
constexpr std::size_t remembered_judgements = 4096;
constexpr std::chrono::seconds longest_overtaking{1};
constexpr protocol::Duration counted_for = std::chrono::seconds{5};
constexpr std::size_t written_of_a_kind = 2;  // The count of a single line would take as much room as that line.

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

// Passes each line to `target` on a thread of its own. The queue of spdlog's async logger would hold the memory for
// all its lines for good, while this one needs it only during a burst.
class QueuedSink : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
public:
    explicit QueuedSink(spdlog::sink_ptr target) : target_(std::move(target)), writer_([this] { pass_lines(); }) {}
    ~QueuedSink() override {
        {
            const std::lock_guard lock{queue_mutex_};
            is_closed_ = true;
        }
        changed_.notify_all();
        writer_.join();
    }

protected:
    void sink_it_(const spdlog::details::log_msg& message) override {
        {
            const std::lock_guard lock{queue_mutex_};
            if (queue_.size() == queued_lines) queue_.pop_front();
            queue_.emplace_back(message);
            is_all_written_ = false;
        }
        changed_.notify_all();
    }
    // For a process that ends without its destructors.
    void flush_() override {
        std::unique_lock lock{queue_mutex_};
        changed_.wait_for(lock, std::chrono::milliseconds{2 * patience_ms}, [this] { return is_all_written_; });
    }

private:
    void pass_lines() {
        for (;;) {
            std::unique_lock lock{queue_mutex_};
            is_all_written_ = queue_.empty();
            if (is_all_written_) changed_.notify_all();
            changed_.wait(lock, [this] { return is_closed_ || !queue_.empty(); });
            if (queue_.empty()) return;
            const spdlog::details::log_msg_buffer line = std::move(queue_.front());
            queue_.pop_front();
            lock.unlock();
            try {
                target_->log(line);
            } catch (const std::exception&) {
                // A line that cannot be formatted, as for lack of memory, is no reason to end the daemon.
            }
        }
    }

    spdlog::sink_ptr target_;
    std::mutex queue_mutex_;
    std::condition_variable changed_;
    std::deque<spdlog::details::log_msg_buffer> queue_;
    bool is_all_written_ = true;
    bool is_closed_ = false;
    std::thread writer_;  // Last, because it uses the others.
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
    auto logger = std::make_shared<spdlog::logger>(name, sink);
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
    const bool is_fault = decision.failure || std::ranges::contains(faults, decision.rule);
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
    const auto output = std::make_shared<PatientSink>(options.fd);
    output->set_formatter(line_formatter(options.format));
    const auto sink = std::make_shared<QueuedSink>(output);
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

void DecisionLog::add(Time now, const RoleChange& change) {
    const bool leads = change.role == protocol::RoleName::leader;
    if (leads) led_here_.insert(change.election);
    const bool has_ceased = !leads && led_here_.erase(change.election) > 0;
    has_end_of_leadership_ |= has_ceased;
    entries_.push_back({now, change, leads || has_ceased});
}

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
            if (is_abridged && is_counted(entry)) continue;
            logger.log(time_in_log(entry.time), {}, level_of(entry.word), line);
        }
    }
    entries_.clear();
    has_end_of_leadership_ = false;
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

bool DecisionLog::is_counted(const Entry& entry) {
    const std::string group = group_of(entry);
    if (group.empty() || entry.is_of_own_leadership) return false;
    LikeLines& lines = like_lines_.try_emplace(group, LikeLines{entry.time + counted_for}).first->second;
    const std::string likeness = std::visit([](const auto& said) { return likeness_of(said); }, entry.word);
    if (++lines.seen[likeness] <= written_of_a_kind) return false;
    ++lines.left_out[level_of(entry.word)];
    return true;
}

// A count quotes none of its lines, because a late line would read as a new event.
void DecisionLog::write_counts(Time until) {
    for (const auto& [group, lines] : like_lines_) {
        if (lines.until > until) continue;
        for (const auto& [level, count] : lines.left_out) {
            logger_for_decisions().log(level, "({} about {} left out in the last {})",
                                       protocol::amount(count, "similar line"), group, protocol::text(counted_for));
        }
    }
    std::erase_if(like_lines_, [&](const auto& each) { return each.second.until <= until; });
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
