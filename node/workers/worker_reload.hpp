// Reads a worker's file and key again after SIGHUP or `bellwether reload`. A mistake in either changes nothing.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "node/config/config.hpp"
#include "node/config/secret.hpp"
#include "node/os/mailbox.hpp"
#include "node/os/worker.hpp"
#include "node/reload/reload.hpp"

namespace bellwether::node {

// Used from the loop's thread. Reads on its own thread, because a disk may be slow.
class WorkerReload {
public:
    // `own` is the public key with which the worker has started.
    WorkerReload(Config running, std::string own);

    // As Reload::ask().
    [[nodiscard]] bool ask(std::optional<Asking> asking);

    // Readable when take() has something to do.
    [[nodiscard]] int event_fd() const { return results_.fd(); }

    struct Hands {
        std::function<void(KeyPair own)> apply;  // running() is new.
        std::function<void(std::uint64_t caller, const protocol::ControlReply&)> answer;
    };
    void take(const Hands& hands);

    // The file of the start, with the voters and all else that needs no restart from the one that was read last.
    [[nodiscard]] const Config& running() const { return running_; }
    // Both as in Reload.
    [[nodiscard]] const std::vector<std::string>& waiting_for_restart() const { return waiting_for_restart_; }
    [[nodiscard]] const std::string& unseen_refusal() const { return unseen_refusal_; }

private:
    struct Reading {
        Config file;
        KeyPair own;
    };
    using Result = std::variant<Reading, std::string>;  // Or why it is refused.

    void begin();
    [[nodiscard]] static Result read(const std::filesystem::path& file, const std::filesystem::path& secret);
    [[nodiscard]] protocol::ControlReply finish(Result& result, const Hands& hands);

    Config running_;
    std::string own_;
    std::vector<std::string> waiting_for_restart_;
    std::string unseen_refusal_;
    std::vector<Asking> waiting_;  // Clients that wait for the next reading of the file.
    std::optional<std::vector<Asking>> served_;  // Those that wait for the reading in progress, if there is one.
    bool again_ = false;
    Mailbox<Result> results_;
    Worker reader_;  // Last, because its thread uses the others.
};

}  // namespace bellwether::node
