// Reads the configuration file again after SIGHUP or `bellwether reload` and applies what needs no restart, all at
// once. A file with an error changes nothing.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/config/config.hpp"
#include "node/config/difference.hpp"
#include "node/config/next_voters.hpp"
#include "node/config/secret.hpp"
#include "node/reload/reload_queue.hpp"
#include "node/state/id_file.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/local_messages.hpp"

namespace bellwether::node {

// What to apply after the file was read.
struct NewSettings {
    const Config& config;  // The running configuration with the changes of the file that need no restart.
    const NodeConfig& self;  // This node in `config`.
    const KeyPair* own;  // The key of this node; null without encryption.
    const NodeConfig* after_restart = nullptr;  // This node as in the file; null if no file was read.
};

// Used from the loop's thread.
class Reload {
public:
    // `running` is the configuration read at the start. `own` is the public key of this node, or empty without
    // encryption. `voters` are those of the mesh now, if they are not those of the configuration. `ids` has the
    // nodes of earlier starts, and learns those of each file that is accepted.
    Reload(Config running, StartedNode self, std::string own, std::vector<protocol::NodeId> voters = {},
           IdFile* ids = nullptr);

    // All three as in ReloadQueue.
    [[nodiscard]] bool ask(std::optional<Asking> asking) { return queue_.ask(asking); }
    [[nodiscard]] int event_fd() const { return queue_.event_fd(); }
    [[nodiscard]] const std::string& unseen_refusal() const { return queue_.unseen_refusal(); }

    [[nodiscard]] const Config& running() const { return running_; }

    // The settings of the file, as it was last read, that a restart would bring into effect: "timing.lease".
    [[nodiscard]] const std::vector<std::string>& waiting_for_restart() const { return waiting_for_restart_; }

    // The mesh has other voters now. Returns whether config() has to be applied again.
    [[nodiscard]] bool note_voters(std::vector<protocol::NodeId> voters);

    // Whether a peer has the state of another mesh of the same name. The next reading goes by that.
    void note_other_mesh(bool is_heard) { hears_other_mesh_ = is_heard; }

    [[nodiscard]] std::string name_of(protocol::NodeId id) const;  // "node 7" if no file had it.

    // What the daemon runs with: running(), and the nodes that are gone from the file but still vote.
    [[nodiscard]] Config config() const;

    // Once the file was read: applies it, logs the result and sends it to the clients that asked.
    struct Hands {
        std::function<void(const NewSettings&)> apply;
        std::function<std::vector<std::string>()> restart_order;  // All nodes of the mesh.
        AnswerReload answer;
        std::function<std::vector<protocol::ElectionName>()> tables_without_room{};  // Asked after `apply`.
    };
    void take(const Hands& hands);

private:
    struct Reading {
        Config file;
        Config next;  // What the daemon runs with from now on.
        std::optional<KeyPair> own;
        std::vector<std::string> changes;  // One per line, for people.
        std::vector<std::string> applied;  // The settings that need no restart,
        std::vector<std::string> after_restart;  // and those that do.
    };
    using Queue = ReloadQueue<Reading>;

    [[nodiscard]] PresentMesh present() const;
    [[nodiscard]] Queue::Result check(Config file, const PresentMesh& mesh) const;
    void describe_changes(Reading& reading) const;
    [[nodiscard]] protocol::ControlReply apply(Reading& reading, const Hands& hands);

    Config running_;
    const StartedNode self_;
    std::string own_;
    std::vector<std::string> waiting_for_restart_;
    std::vector<protocol::NodeId> voters_;
    bool hears_other_mesh_ = false;
    IdFile* ids_;  // Written by the thread that reads the file.
    std::vector<NodeConfig> gone_;  // Nodes of earlier files that are not in this one, as they were there.
    Queue queue_;  // Last, because its thread uses the others.
};

}  // namespace bellwether::node
