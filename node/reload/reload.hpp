// Reads the configuration file again after SIGHUP or `bellwether reload` and applies what needs no restart, all at
// once. A file with an error changes nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <variant>
#include <vector>

#include "node/config/config.hpp"
#include "node/config/difference.hpp"
#include "node/config/next_voters.hpp"
#include "node/config/secret.hpp"
#include "node/os/mailbox.hpp"
#include "node/state/id_file.hpp"
#include "protocol/local_messages.hpp"
#include "protocol/types.hpp"

namespace bellwether::node {

// Identifies a request at control.sock, for its reply.
struct Asking {
    std::uint64_t caller{};
    std::uint64_t request{};
};

// What to apply after the file was read.
struct NewSettings {
    const Config& config;  // The running configuration with the changes of the file that need no restart.
    const NodeConfig& self;  // This node in `config`.
    const KeyPair* own;  // The key of this node; null without encryption.
    const NodeConfig* after_restart = nullptr;  // This node as in the file; null if no file was read.
};

// Used from the loop's thread. Reads the file on its own thread, because a disk may be slow.
class Reload {
public:
    // `running` is the configuration read at the start. `own` is the public key of this node, or empty without
    // encryption. `voters` are those of the mesh now, if they are not those of the configuration. `ids` has the
    // nodes of earlier starts, and learns those of each file that is accepted.
    Reload(Config running, StartedNode self, std::string own, std::vector<protocol::NodeId> voters = {},
           IdFile* ids = nullptr);
    ~Reload();
    Reload(const Reload&) = delete;
    Reload& operator=(const Reload&) = delete;

    // Asks for the file to be read. Pass nothing if no client waits for the result, as after a signal. Returns false if
    // too many clients are waiting already.
    [[nodiscard]] bool ask(std::optional<Asking> asking);

    [[nodiscard]] const Config& running() const { return running_; }

    // The settings of the file, as it was last read, that a restart would bring into effect: "timing.lease".
    [[nodiscard]] const std::vector<std::string>& waiting_for_restart() const { return waiting_for_restart_; }
    // Why the last reload was refused, if a signal or a changed file began it, so that no client got that answer.
    [[nodiscard]] const std::string& unseen_refusal() const { return unseen_refusal_; }

    // Readable when take() has something to do.
    [[nodiscard]] int event_fd() const { return results_.fd(); }

    // The mesh has other voters now. Returns whether config() has to be applied again.
    [[nodiscard]] bool note_voters(std::vector<protocol::NodeId> voters);

    [[nodiscard]] std::string name_of(protocol::NodeId id) const;  // "node 7" if no file had it.

    // What the daemon runs with: running(), and the nodes that are gone from the file but still vote.
    [[nodiscard]] Config config() const;

    // Once the file was read: applies it, logs the result and sends it to the clients that asked.
    struct Hands {
        std::function<void(const NewSettings&)> apply;
        std::function<std::vector<std::string>()> restart_order;  // All nodes of the mesh.
        std::function<void(std::uint64_t caller, const protocol::ControlReply&)> answer;
    };
    void take(const Hands& hands);

private:
    struct Reading {
        Config file;
        Config next;  // What the daemon runs with from now on.
        std::optional<KeyPair> own;
        std::vector<std::string> changes;  // One per line, for people.
        std::vector<std::string> after_restart;  // The settings that need one.
    };
    using Result = std::variant<Reading, std::vector<std::string>>;  // The errors, one per line.

    void begin();
    [[nodiscard]] PresentMesh present() const;
    [[nodiscard]] Result read(const PresentMesh& mesh) const;
    void describe_changes(Reading& reading) const;
    [[nodiscard]] protocol::ControlReply finish(Result& result, const Hands& hands);
    [[nodiscard]] protocol::ControlReply refuse(const std::vector<std::string>& errors) const;

    Config running_;
    const StartedNode self_;
    std::string own_;
    std::vector<std::string> waiting_for_restart_;
    std::string unseen_refusal_;
    std::vector<protocol::NodeId> voters_;
    IdFile* ids_;  // Written by the thread that reads the file.
    std::vector<NodeConfig> gone_;  // Nodes of earlier files that are not in this one, as they were there.
    std::vector<Asking> waiting_;  // Clients that wait for the next reading of the file.
    std::vector<Asking> served_;  // Clients that wait for the reading that is in progress.
    bool again_ = false;
    Mailbox<Result> results_;  // At most one.
    std::thread thread_;
};

}  // namespace bellwether::node
