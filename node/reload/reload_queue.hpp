// What the reloads of a node and of a worker share: the clients that wait, the thread that reads the file, and the form
// of the replies.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "node/config/config.hpp"
#include "node/os/mailbox.hpp"
#include "node/os/thread.hpp"
#include "protocol/messages/local_messages.hpp"

namespace bellwether::node {

// Identifies a request at control.sock, for its reply.
struct Asking {
    std::uint64_t caller{};
    std::uint64_t request{};
};

using AnswerReload = std::function<void(std::uint64_t caller, const protocol::ControlReply&)>;
using Mistakes = std::vector<std::string>;  // Why a reload is refused, one per line.

// Keeps the first lines and the number of the others, so that they fit into a reply with the lines `beside` them.
[[nodiscard]] std::vector<std::string> first_of(const std::vector<std::string>& all,
                                                const std::vector<std::string>& beside = {});

[[nodiscard]] inline std::unexpected<Mistakes> refuse_with(std::string mistake) {
    return std::unexpected{Mistakes{std::move(mistake)}};
}

[[nodiscard]] std::expected<Config, Mistakes> load_again(const std::filesystem::path& file);

// Names the file, because the operator may have edited another copy.
[[nodiscard]] std::string nothing_has_changed(const std::filesystem::path& file);

// An accepted reload logs the lines that begin with this as warnings.
inline constexpr const char* warning_prefix = "warning: ";

// Each logs the lines, and returns them as the reply.
[[nodiscard]] protocol::ControlReply accept_reload(const std::vector<std::string>& changes);
[[nodiscard]] protocol::ControlReply refuse_reload(const Mistakes& mistakes);

// Used from the loop's thread. Reads the file on its own thread, because a disk may be slow. One reading runs at a
// time, and serves the clients that asked before it began. `Reading` is what the owner makes of a file that it accepts.
template <class Reading>
class ReloadQueue {
public:
    using Result = std::expected<Reading, Mistakes>;
    using Check = std::function<Result(Config file)>;  // Runs on the thread that reads.

    // `prepare` runs on the loop's thread before each reading, so it can give the check a copy of what may change.
    ReloadQueue(std::filesystem::path file, std::function<Check()> prepare)
        : file_{std::move(file)}, prepare_{std::move(prepare)} {}
    ~ReloadQueue() {
        if (thread_.joinable()) thread_.join();
    }
    ReloadQueue(const ReloadQueue&) = delete;
    ReloadQueue& operator=(const ReloadQueue&) = delete;

    // Asks for the file to be read. Pass nothing if no client waits for the result, as after a signal. Returns false if
    // too many clients are waiting already.
    [[nodiscard]] bool ask(std::optional<Asking> asking) {
        if (waiting_.size() >= max_waiting_clients) return false;
        if (asking) waiting_.push_back(*asking);
        again_ = true;
        if (!thread_.joinable() && results_.size() == 0) begin();
        return true;
    }

    // Readable when take() has something to do.
    [[nodiscard]] int event_fd() const { return results_.fd(); }

    // Once the file was read: applies it unless it is refused, and answers the clients. No check runs during `apply`.
    void take(const std::function<protocol::ControlReply(Reading&)>& apply, const AnswerReload& answer) {
        std::vector<Result> results = results_.take();
        if (results.empty()) return;
        if (thread_.joinable()) thread_.join();
        Result& result = results.front();
        protocol::ControlReply reply = result ? apply(*result) : refuse_reload(result.error());
        unseen_refusal_ = !result && served_.empty() ? reply.text.substr(0, reply.text.find('\n')) : "";
        for (const Asking& asking : std::exchange(served_, {})) {
            reply.id = asking.request;
            answer(asking.caller, reply);
        }
        if (again_) begin();
    }

    // Why the last reload was refused, if a signal or a changed file began it, so that no client got that answer.
    [[nodiscard]] const std::string& unseen_refusal() const { return unseen_refusal_; }

private:
    static constexpr std::size_t max_waiting_clients = 64;

    void begin() {
        again_ = false;
        served_ = std::exchange(waiting_, {});
        try {
            thread_ = start_thread("reload", [this, check = prepare_()] {
                const auto failure = try_alone("reading the configuration", [&] { results_.post(read(check)); });
                if (failure) results_.post(refuse_with(file_.string() + ": " + *failure));
            });
        } catch (const std::system_error& error) {
            results_.post(refuse_with(file_.string() + ": cannot be read now: " + error.what()));
        }
    }

    [[nodiscard]] Result read(const Check& check) const { return load_again(file_).and_then(check); }

    const std::filesystem::path file_;
    std::function<Check()> prepare_;
    std::string unseen_refusal_;
    std::vector<Asking> waiting_;  // Clients that wait for the next reading of the file.
    std::vector<Asking> served_;  // Clients that wait for the reading that is in progress.
    bool again_ = false;
    Mailbox<Result> results_;  // At most one.
    std::thread thread_;
};

}  // namespace bellwether::node
