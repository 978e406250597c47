// Reads a worker's file and key again after SIGHUP or `bellwether reload`. A mistake in either changes nothing.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/config/config.hpp"
#include "node/config/secret.hpp"
#include "node/reload/reload_queue.hpp"

namespace bellwether::node {

// Used from the loop's thread.
class WorkerReload {
public:
    // `own` is the public key with which the worker has started.
    WorkerReload(Config running, std::string own);

    // All three as in ReloadQueue.
    [[nodiscard]] bool ask(std::optional<Asking> asking) { return queue_.ask(asking); }
    [[nodiscard]] int event_fd() const { return queue_.event_fd(); }
    [[nodiscard]] const std::string& unseen_refusal() const { return queue_.unseen_refusal(); }

    struct Hands {
        std::function<void(KeyPair own)> apply;  // running() is new.
        AnswerReload answer;
    };
    void take(const Hands& hands);

    // The file of the start, with the voters and all else that needs no restart from the one that was read last.
    [[nodiscard]] const Config& running() const { return running_; }
    // As in Reload.
    [[nodiscard]] const std::vector<std::string>& waiting_for_restart() const { return waiting_for_restart_; }

private:
    struct Reading {
        Config file;
        KeyPair own;
    };
    using Queue = ReloadQueue<Reading>;

    [[nodiscard]] Queue::Result check(Config file) const;
    [[nodiscard]] protocol::ControlReply apply(Reading& reading, const Hands& hands);

    Config running_;
    std::string own_;
    std::vector<std::string> waiting_for_restart_;
    Queue queue_;  // Last, because its thread uses the others.
};

}  // namespace bellwether::node
