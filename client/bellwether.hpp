// Services, locks, scheduled jobs and shards, with one call for each. docs/client.md has examples, and docs/packages.md
// has the rules.
//
// The work runs on the thread of the call, and that of each shard on a thread of its own. Any thread may call. All
// calls of a process share one thread that talks to the daemon, and the first call throws std::system_error if it
// cannot start that.
//
// A child of fork() inherits no leadership, and may make calls of its own. If the work has forked it, the child must
// end with _exit() or exec(), and must not return from the work.
#pragma once

#if __cplusplus < 202302L
#error "<bellwether/bellwether.hpp> needs C++23: compile with -std=c++23, or give the CMake target cxx_std_23"
#endif

#include <chrono>
#include <concepts>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

namespace bellwether {

struct Error {
    enum class Kind : std::uint8_t {
        timeout,  // The wait has given up, and the work has not begun.
        stopped,  // Options::stop has ended the wait, and the work has not begun.
        refused,  // The work has not begun, and another call cannot help.
        interrupted,  // The work may be half done or complete.
    };
    Kind kind{};
    std::string reason{};  // One word, such as "held", "drained" or "no_daemon". It may be empty.
    std::string text{};  // A sentence for people.
};

}  // namespace bellwether

// So that the exception of value() says what has happened.
template <>
class std::bad_expected_access<bellwether::Error> : public std::bad_expected_access<void> {
public:
    explicit bad_expected_access(bellwether::Error error) : error_{std::move(error)} {}
    [[nodiscard]] const char* what() const noexcept override { return error_.text.c_str(); }
    [[nodiscard]] auto&& error(this auto&& self) noexcept { return std::forward<decltype(self)>(self).error_; }

private:
    bellwether::Error error_;
};

namespace bellwether {

namespace calls {
class Term;
}

// The right to act under one token. Any thread may use a copy, also after the work has returned.
class Leadership {
public:
    explicit Leadership(std::shared_ptr<calls::Term> term) : term_{std::move(term)} {}

    // Ask right before each step. Once false, it stays false.
    [[nodiscard]] bool may_act() const noexcept;
    // The fencing token. It never changes, so the last step has it in the grace, too.
    [[nodiscard]] std::uint64_t token() const noexcept;
    // Sleeps, but not beyond the end of the leadership. Returns may_act().
    bool wait(std::chrono::duration<double> span) const;
    // For calls that block. It can come late after a stall, so ask may_act(), too. The first call starts a thread for
    // its callbacks, which blocks all signals.
    [[nodiscard]] std::stop_token stop_token() const;
    // Why the leadership has ended, such as "drain", "expired", or "left" after Options::stop. Empty until then.
    [[nodiscard]] std::string reason() const;

private:
    friend class calls::Term;
    std::shared_ptr<calls::Term> term_;
};

struct Job : Leadership {
    std::chrono::sys_seconds slot{};  // Its beginning.
};

struct Shard : Leadership {
    int index{};  // From 0.
};

using Metadata = std::map<std::string, std::variant<bool, std::int64_t, std::string>>;

// In alphabetical order, which designated initializers must follow. A call refuses an option that is not meant for it.
struct Options {
    // With make_up: also take a run that was interrupted or has no known end.
    bool again{};
    // End the process with status 121 after `stuck_after`, before the lead is given up. No destructor runs.
    bool exit_when_stuck{};
    // Child processes do the work, so the next leader waits for the last deadline even if this process dies.
    bool forks{};
    // The time for the last step at a planned stop. 0 means 10 s.
    std::chrono::milliseconds grace{};
    // For lock(): the lock around this call, if another thread holds it. In its own thread, that is known.
    std::optional<Leadership> inside{};
    // Gets each line in place of standard error. Any thread may call it until the call returns. It must not throw.
    std::function<void(std::string_view)> log{};
    // For once(): run the past slot of `planned`, if that has failed or never started.
    bool make_up{};
    // All hosts see it while this process leads, as for the address of its service. At most 1 KiB.
    Metadata metadata{};
    // For once(): the time for which the run was planned.
    std::optional<std::chrono::system_clock::time_point> planned{};
    // It can only lower that of the node, and with 0 the process never leads. Not for lock().
    std::optional<int> priority{};
    // An exception of the work leaves nothing running, so the next leader need not wait for the last deadline.
    bool release_on_error{};
    // By default BELLWETHER_RUN_DIR, or that of the only daemon of this host.
    std::filesystem::path run_dir{};
    // Ends the wait, and turns may_act() false. Do not request it in a signal handler: use stop_at_signals().
    std::stop_token stop{};
    // Give up work that does not call may_act() or wait() for so long.
    std::optional<std::chrono::milliseconds> stuck_after{};
    // Limits each wait, but not the work. With 0, a lock is a try-lock. Not for lead_shards().
    std::optional<std::chrono::milliseconds> timeout{};
    // For once(): where days begin, if not in the zone of this process.
    const std::chrono::time_zone* zone{};
};

enum class Ran : std::uint8_t { here, elsewhere };

// Is stopped by SIGTERM or SIGINT, which then end the process no more. An earlier handler is still called, an ignored
// signal stays ignored, and no signal is blocked. Each call returns the same token.
[[nodiscard]] std::stop_token stop_at_signals();

namespace calls {

// Only a lock returns the result of its work. The other calls would take `return false` for a success.
template <class Work, class Lead>
concept WorkWithoutResult = std::is_void_v<std::invoke_result_t<Work&, Lead&>>;

template <class Lead>
using Work = std::function<void(Lead&)>;

std::expected<void, Error> lead(std::string_view name, const Work<Leadership>& work, const Options& options);
std::expected<void, Error> lock(std::string_view name, const Work<Leadership>& work, const Options& options);
std::expected<Ran, Error> once(std::string_view name, std::chrono::seconds per, const Work<Job>& work,
                               const Options& options);
std::expected<void, Error> lead_shards(std::string_view name, int count, const Work<Shard>& work,
                                       const Options& options);

struct Lock {
    template <std::invocable<Leadership&> Function,
              class Result = std::remove_cvref_t<std::invoke_result_t<Function&, Leadership&>>>
    [[nodiscard]] static std::expected<Result, Error> operator()(std::string_view name, Function&& work,
                                                                 const Options& options = {}) {
        if constexpr (std::is_void_v<Result>) {
            return calls::lock(name, std::ref(work), options);
        } else {
            std::optional<Result> result;
            const auto keep = [&](Leadership& held) { result.emplace(std::invoke(work, held)); };
            return calls::lock(name, keep, options).transform([&] { return *std::move(result); });
        }
    }
};

}  // namespace calls

// Calls `work` each time that this process leads. The call ends at Options::stop, which is no error, and when `work`
// returns or throws while it still leads. That exception reaches the caller; a later one is logged.
[[nodiscard]] std::expected<void, Error> lead(std::string_view name, calls::WorkWithoutResult<Leadership> auto&& work,
                                              const Options& options = {}) {
    return calls::lead(name, std::ref(work), options);
}

// lock(name, work, options) calls `work` at most once, under a mutex across hosts, and passes its result or its
// exception on. It is an object, or a name in a std::string would select std::lock.
inline constexpr calls::Lock lock{};

// Calls `work` unless another call, on any host, has started it in this slot of the length `per`. An exception reaches
// the caller, and the job has then failed. The default timeout is a minute.
[[nodiscard]] std::expected<Ran, Error> once(std::string_view name, std::chrono::seconds per,
                                             calls::WorkWithoutResult<Job> auto&& work, const Options& options = {}) {
    return calls::once(name, per, std::ref(work), options);
}

// Calls `work` for each shard that this host owns, from several threads at once, until Options::stop. If it returns or
// throws unasked, another host takes that shard, and an exception is logged. The call returns when all work has.
template <class Function>
    requires calls::WorkWithoutResult<const Function, Shard>
[[nodiscard]] std::expected<void, Error> lead_shards(std::string_view name, int count, const Function& work,
                                                     const Options& options = {}) {
    return calls::lead_shards(name, count, std::ref(work), options);
}

}  // namespace bellwether
