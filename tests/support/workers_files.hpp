// Configurations for tests: a mesh that serves workers, and the file of those workers.
#pragma once

#include <string>
#include <string_view>

namespace bellwether::node::mesh_file {

// A valid public key: the same letter 40 times.
inline std::string key_of(char letter) { return '"' + std::string(40, letter) + '"'; }

inline std::string workers_table() { return "[workers]\npublic_key = " + key_of('w') + "\n"; }

// The first node begins in line 4, each has 7 lines, and [workers] is in line 25.
inline std::string with_workers(std::string_view more = "") {
    std::string text = "cluster = \"demo\"\n[security]\nmode = \"enforce\"\n";
    int id = 1;
    for (const std::string name : {"alpha", "bravo", "charlie"}) {
        const std::string endpoint = "\"tcp://127.0.0.1:71" + std::to_string(id);
        text += "[[node]]\nname = \"" + name + "\"\nid = " + std::to_string(id++) + "\n";
        text += "heartbeat = " + endpoint + "1\"\n";
        text += "vote = " + endpoint + "2\"\n";
        text += "workers = " + endpoint + "3\"\n";
        text += "public_key = " + key_of(name[0]) + "\n";
    }
    return text + workers_table() + std::string{more};
}

// `more` begins in line 12.
inline std::string of_workers(std::string_view more = "") {
    return "cluster = \"demo\"\n"
           "[[voter]]\nname = \"bravo\"\nid = 2\nworkers = \"tcp://bravo.example:7103\"\npublic_key = " +
           key_of('b') +
           "\n[[voter]]\nname = \"alpha\"\nid = 1\nworkers = \"tcp://10.0.0.1:7103\"\npublic_key = " + key_of('a') +
           "\n" + std::string{more};
}

}  // namespace bellwether::node::mesh_file
