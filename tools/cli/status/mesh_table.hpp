// The nodes of a mesh side by side, each by its own word or, if it was not asked, by that of another one.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "protocol/base/types.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

struct Account {
    std::string node;
    std::expected<StatusReply, client::NoReply> answer;

    [[nodiscard]] const protocol::Status* status() const { return answer ? &answer->status : nullptr; }
    [[nodiscard]] bool lacks_answer(client::NoReply::Why why) const { return !answer && answer.error().why == why; }
};

// Of the nodes that answered.
[[nodiscard]] std::vector<const protocol::Status*> statuses_of(const std::vector<Account>& accounts);

// The status that says most about the mesh: of a node that is linked to a majority, if there is one. Null if no node
// answered.
[[nodiscard]] const protocol::Status* best_status(const std::vector<Account>& accounts);

// A large mesh is shortened to the nodes that are not as usual, unless `all`.
[[nodiscard]] std::string mesh_table(const std::vector<Account>& accounts, const Screen& screen, bool all);

// Returns 0 if all nodes that answered and know a leader name the same one, 3 if no node knows a leader or they name
// different ones, and 4 if no node answered. For a set, that must hold for each shard.
[[nodiscard]] int mesh_status(const std::vector<Account>& accounts, const protocol::ElectionName& election);

}  // namespace bellwether::cli
