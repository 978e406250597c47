#include "node/log/log.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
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
constexpr protocol::Duration kept_for = std::chrono::milliseconds{10};
constexpr std::size_t most_kept = 256;
constexpr protocol::Duration counted_for = std::chrono::seconds{5};

// Registered only while each line is wanted: a program reads the log, or a person debugs.
constexpr const char* unabridged_logger = "unabridged";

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
        formatter_->format(message, line);
        write_all({line.data(), line.size()});
    }
    void flush_() override {}

private:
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
    return is_notable(decision.rule) ? spdlog::level::info : spdlog::level::debug;
}
spdlog::level::level_enum level_of(const RoleChange& /*change*/) { return spdlog::level::info; }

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
    fields.text("reason", to_string(change.reason));
    return fields.str();
}

bool tells_of_crowd(const Decision& decision) {
    return decision.rule == Rule::worker_joined || decision.rule == Rule::worker_gone ||
           decision.rule == Rule::worker_advised;
}

std::string likeness_of(const Decision& decision) {
    return fmt::format("{} {} {} {} {} {} {}", to_string(decision.rule), decision.peer.value,
                       to_string(decision.verdict), to_string(decision.reason), decision.word, decision.is_disk_slow,
                       decision.has_left);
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
    if (options.format == LogFormat::json || options.level == LogLevel::debug) {
        spdlog::register_logger(make_logger(unabridged_logger, sink, options.level));
    }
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

Time DecisionLog::due() const {
    Time next = entries_.empty() ? protocol::never : entries_.front().time + kept_for;
    for (const auto& [likeness, lines] : like_lines_) next = std::min(next, lines.until);
    return entries_.size() < most_kept ? next : protocol::long_ago;
}

void DecisionLog::write() {
    const Time now = clock_now();
    write_counts(now);
    if (entries_.empty()) return;
    spdlog::logger& logger = logger_for_decisions();
    const bool is_abridged = spdlog::get(unabridged_logger) == nullptr;
    // The log uses the time of day, the loop uses CLOCK_BOOTTIME.
    const auto begin = spdlog::log_clock::now() - now.time_since_epoch();
    for (const Entry& entry : entries_) {
        if (is_abridged && is_counted(entry)) continue;
        const auto when =
            std::chrono::time_point_cast<spdlog::log_clock::duration>(begin + entry.time.time_since_epoch());
        std::visit(
            [&](const auto& said) {
                logger.log(when, {}, level_of(said), with_fields(text_of(said), fields_of(said)));
            },
            entry.word);
    }
    entries_.clear();
}

// "" if the line is about one of a kind.
std::string DecisionLog::group_of(const Entry& entry) const {
    const protocol::ElectionName election = std::visit([](const auto& said) { return said.election; }, entry.word);
    if (const auto* decision = std::get_if<Decision>(&entry.word); decision != nullptr && tells_of_crowd(*decision))
        return decision->rule == Rule::worker_advised ? "the workers of " + election.str() : "the workers";
    const auto shard = split_shard_name(election);
    return shard && sets_.contains(shard->set) ? std::string{shard->set} : "";
}

bool DecisionLog::is_counted(const Entry& entry) {
    const std::string set = group_of(entry);
    if (set.empty()) return false;
    const std::string likeness = std::visit([](const auto& said) { return likeness_of(said); }, entry.word);
    const auto [place, is_first] =
        like_lines_.try_emplace(set + ' ' + likeness, LikeLines{entry.time + counted_for, 0, entry, set});
    if (is_first) return false;
    ++place->second.count;
    place->second.last = entry;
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
        const std::string last = std::visit([this](const auto& said) { return text_of(said); }, lines.last.word);
        const std::size_t count = std::exchange(lines.count, 0);
        const std::string others =
            fmt::format(" (the last of {} like it for {} in {})", count, lines.set, protocol::text(counted_for));
        logger_for_decisions().info("{}{}", last, count == 1 ? "" : others);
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

std::string DecisionLog::text_of(const Decision& decision) const {
    static const protocol::ElectionName usual;
    const std::string election = decision.election == usual ? "" : decision.election.str() + ": ";
    const auto other = [&](protocol::NodeId node) {
        return node == protocol::worker_id && !has_node_with_id_of_workers_ ? "a worker" : name_of(node);
    };
    return name_of(self_) + " > " + election + words_with_names(decision, other(decision.peer), other(decision.other));
}

// Scripts read the beginning of this line.
std::string DecisionLog::text_of(const RoleChange& change) const {
    if (!change.worker.empty()) return words(change) + " leader_name=" + change.worker;
    return words(change) + (names_.contains(change.leader) ? " leader_name=" + name_of(change.leader) : "");
}

}  // namespace bellwether::node
