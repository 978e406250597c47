// Which change `watch --exec` tells its command next: each once, and only the newest if the command was slow.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/watch.hpp"
#include "protocol/base/time.hpp"
#include "protocol/messages/local_messages.hpp"

namespace bellwether::cli {

class WatchChanges {
public:
    // The command is told of this election even if its daemon stays silent. Later news fill in the other fields.
    void expect(const protocol::Announcement& election, protocol::Time now);

    void hear(const client::News& news);

    // The present state of the election that changed first, if the command does not know it yet. It does from now on.
    [[nodiscard]] std::optional<protocol::Announcement> next(protocol::Time now);

    // When next() may have something; `never` if the command knows all.
    [[nodiscard]] protocol::Time due() const;

private:
    struct Election {
        protocol::Announcement state;
        std::optional<protocol::Announcement> told;
        protocol::Time due = protocol::never;  // Then the state is told.
        // A daemon that has just started does not know the leader yet, and one that restarts is silent. So the last
        // word counts until then.
        protocol::Time known_until = protocol::never;
        protocol::Time known_at{};
        bool is_announced = true;  // False once the announcements have ceased.
    };
    void make_room();
    static void change(Election& election, protocol::Announcement state, protocol::Time at);

    std::map<protocol::ElectionName, Election> elections_;
};

// What the command finds in its environment, as NAME=VALUE.
[[nodiscard]] std::vector<std::string> environment_of(const protocol::Announcement& state, const std::string& run_dir);

}  // namespace bellwether::cli
