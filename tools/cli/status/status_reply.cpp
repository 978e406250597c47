#include "tools/cli/status/status_reply.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/local/status_codec.hpp"
#include "tools/cli/status/shard_table.hpp"

namespace bellwether::cli {

Json StatusReply::json() const {
    const Json reply = Json::parse(protocol::to_json(frame).value_or(""), nullptr, /*allow_exceptions=*/false);
    return reply.contains("status") ? reply["status"] : Json::object();
}

std::expected<StatusReply, client::NoReply> read_status(const Source& source, std::chrono::milliseconds timeout,
                                                        const std::optional<protocol::ElectionName>& only) {
    const protocol::ControlRequest request{
        .id = 1, .type = "status", .election = only.value_or(protocol::ElectionName{}), .is_brief = only.has_value()};
    auto answer = source.ask(request, timeout);
    if (!answer) return std::unexpected{std::move(answer).error()};
    auto& frame = *answer;
    if (auto status = protocol::decode_status(frame)) return StatusReply{std::move(*status), std::move(frame)};
    const auto refusal = protocol::decode_reply(frame);
    return std::unexpected{client::NoReply{
        client::NoReply::Why::lost, "the daemon at " + source.place() + " did not answer with a status: " +
                                        (refusal ? refusal->text : protocol::to_json(frame).value_or("no msgpack"))}};
}

std::expected<StatusReply, client::NoReply> read_status(const std::filesystem::path& run_dir,
                                                        std::chrono::milliseconds timeout,
                                                        const std::optional<protocol::ElectionName>& only) {
    return read_status(Source{run_dir}, timeout, only);
}

std::string why_unknown(const std::vector<const protocol::Status*>& statuses, const protocol::ElectionName& election) {
    std::set<std::string> known;
    for (const protocol::Status* status : statuses) {
        if (const protocol::ShardSet* set = status->set_named(election))
            return ask_for_one_shard(election.str(), set->shards);
        if (status->find(election) != nullptr) return "";
        for (const protocol::ElectionStatus& one : status->elections) {
            const protocol::ShardSet* set = status->set_of(one.name);
            if (set != nullptr && set->shards > 1) {
                known.insert(shard_name(set->name, 0).str() + " to " +
                             shard_name(set->name, static_cast<std::uint16_t>(set->shards - 1)).str());
            } else if (status->set_named(one.name) == nullptr) {
                known.insert(one.name.str());
            }
        }
    }
    if (statuses.empty()) return "";
    const protocol::Status& first = *statuses.front();
    const std::string word = election.str();
    if (std::ranges::contains(first.jobs, election, &protocol::JobStatus::election))
        return "the scheduled job \"" + word + "\" has no leader between its runs";
    const bool is_node = first.name == word || std::ranges::contains(first.peers, word, &protocol::PeerStatus::name);
    const std::string hint = is_node ? "; to ask the node " + word + ", write --node " + word + " on its host" : "";
    std::string names;
    for (const std::string& name : known) names += (names.empty() ? "" : ", ") + name;
    return "no election \"" + election.str() + "\" is known; there " +
           (known.size() == 1 && !names.contains(' ') ? "is " : "are ") + (names.empty() ? "none" : names) + hint;
}

}  // namespace bellwether::cli
