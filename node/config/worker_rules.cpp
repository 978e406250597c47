#include "node/config/worker_rules.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>

namespace bellwether::node {

namespace {

// In every other mode a worker needs no key to take part as a voter.
void check_mode(const Draft& draft, ConfigErrors& errors) {
    const SecurityMode mode = draft.config.security.mode;
    if (mode == SecurityMode::enforce) return;
    report(errors, draft.places.workers.value_or(Place{}),
           "workers: needs security.mode = \"enforce\", not " + quote(to_string(mode)) +
               ", or a worker could pose as a voter: docs/security.md says how a mesh gets there");
}

void check_key(const Places& places, ConfigErrors& errors) {
    if (places.has_workers_key) return;
    report(errors, places.workers.value_or(Place{}),
           "workers.public_key: missing: `bellwether keygen --mesh FILE --workers` makes a key; to serve no workers, "
           "remove the table [workers]");
}

void check_port(const NodeConfig& node, const NodePlaces& places, Keys keys, ConfigErrors& errors) {
    if (!places.has_workers && keys == Keys::needed) {
        report(errors, places.table,
               "node.workers: missing: with [workers] each voter needs \"tcp://HOST:PORT\", where workers connect: "
               "`bellwether keygen --mesh FILE --workers` chooses the ports that are missing");
    }
    if (node.bind && node.bind->port > std::numeric_limits<std::uint16_t>::max() - 2) {
        report(errors, places.bind.value_or(places.table),
               "node.bind: workers are served two ports above this one: choose a port up to 65533");
    }
}

}  // namespace

void check_worker_rules(const Draft& draft, Keys keys, ConfigErrors& errors) {
    const Config& config = draft.config;
    if (!config.workers && !config.is_for_workers) return;
    if (config.workers && keys == Keys::needed) {
        check_mode(draft, errors);
        check_key(draft.places, errors);
    }
    for (std::size_t i = 0; i < config.nodes.size(); ++i) {
        const NodeConfig& node = config.nodes[i];
        const NodePlaces& places = draft.places.nodes[i];
        if (node.id == protocol::worker_id) {
            report(errors, places.id.value_or(places.table),
                   config.is_for_workers ? "voter.id: 65535 is the id of all workers: write the id that this voter has "
                                           "in the file of the mesh"
                                         : "node.id: 65535 is the id of all workers: replace this node by one with a "
                                           "lower id before you add [workers]");
        }
        if (config.is_for_workers) continue;
        if (node.name == workers_key_name) {
            report(errors, places.name.value_or(places.table),
                   "node.name: workers.secret is the key of the workers, so no node can be called \"workers\": rename "
                   "it");
        }
        if (node.is_voter()) check_port(node, places, keys, errors);
    }
}

}  // namespace bellwether::node
