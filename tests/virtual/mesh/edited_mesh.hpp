// Seven hosts in virtual time, whose files a person edits between runs. So they may become several meshes.
//
// The hosts are "a" to "g". A file is written as its nodes, such as "abc"; a capital is an observer with an address.
// A node hears the nodes of its file. It hears one that has just started only after 100 ms, when it has reconnected.
#pragma once

#include <map>
#include <string>

#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::tests {

using Letters = std::string;

[[nodiscard]] inline bool is_among(char host, const Letters& hosts) { return hosts.contains(host); }

class EditedMesh {
public:
    static constexpr const char* all_hosts = "abcdefg";
    EditedMesh();

    Cluster cluster;
    bool is_established = false;  // In the files that are read from now on.
    bool adopts_voters = false;  // At the starts from now on.
    Letters behind_firewall;
    bool have_two_led = false;  // At some moment, and they heard each other.

    // A daemon that runs is killed first. `then` passes after the last start.
    void start(const Letters& hosts, const Letters& file, Duration then = 3s);
    // False if the daemon would refuse the file, as node/config/next_voters.cpp does.
    bool reload(const Letters& hosts, const Letters& file, Duration then = 3s);
    void stop(const Letters& hosts);
    void wipe(const Letters& hosts);  // Stops them, too.
    void elapse(Duration span);

    [[nodiscard]] static Id id(char host);
    [[nodiscard]] bool names(char host, char other);  // The daemon of `host` runs with a file that has `other`.
    [[nodiscard]] Letters leaders();  // Of the election "default".
    [[nodiscard]] bool two_lead_and_hear_each_other();

private:
    [[nodiscard]] protocol::Setup setup_of(char host, const Letters& file) const;
    [[nodiscard]] bool reaches(char host, char other) const;
    [[nodiscard]] bool hears(char host, char other);
    void connect();

    std::map<char, TrueTime> started_;  // Of each host that has a state.
};

}  // namespace bellwether::tests
