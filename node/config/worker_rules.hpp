// What a mesh needs to serve workers: keys, a third port on each voter, and an id and a file name that no node has.
#pragma once

#include "node/config/config.hpp"
#include "node/config/config_error.hpp"
#include "node/config/draft.hpp"

namespace bellwether::node {

// For the file of a mesh, and for that of its workers. A mesh without [workers] breaks none of these rules.
void check_worker_rules(const Draft& draft, Keys keys, ConfigErrors& errors);

}  // namespace bellwether::node
