#include "tools/cli/status/shard_table.hpp"

#include "protocol/base/wording.hpp"
#include "protocol/findings/work_state.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

std::string shard_table(const protocol::Status& status, const Screen& screen) {
    std::vector<Row> rows{heading({"SET", "SIZE", "OWNERS"})};
    rows.front()[1].is_whole = true;
    for (const protocol::ShardSet& set : status.shard_sets) {
        if (status.set_named(set.name) == nullptr) continue;
        rows.push_back({set.name.str(), protocol::amount(set.shards, "shard"), owners_of(status, set)});
    }
    return rows.size() > 1 ? table(rows, screen) : "";
}

std::string ask_for_one_shard(const std::string& set, std::size_t shards) {
    return set + " is a set of " + protocol::amount(shards, "shard") + ": name one, as in --election " + set +
           "-0; `bellwether status --election " + set + "` lists them";
}

}  // namespace bellwether::cli
