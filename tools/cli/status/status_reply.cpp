#include "tools/cli/status/status_reply.hpp"

#include <set>
#include <utility>

#include "protocol/status/codec.hpp"

namespace bellwether::cli {

Json StatusReply::json() const {
    const Json reply = Json::parse(protocol::to_json(frame).value_or(""), nullptr, /*allow_exceptions=*/false);
    return reply.contains("status") ? reply["status"] : Json::object();
}

std::variant<StatusReply, client::NoReply> read_status(const std::filesystem::path& run_dir,
                                                       std::chrono::milliseconds timeout) {
    auto answer = client::ask(run_dir, {.id = 1, .type = "status", .election = {}, .target = {}, .hold = {}}, timeout);
    if (auto* none = std::get_if<client::NoReply>(&answer)) return std::move(*none);
    auto& frame = std::get<protocol::Frame>(answer);
    if (auto status = protocol::decode_status(frame)) return StatusReply{std::move(*status), std::move(frame)};
    const auto refusal = protocol::decode_reply(frame);
    return client::NoReply{client::NoReply::Why::lost,
                           "the daemon at " + run_dir.string() + " did not answer with a status: " +
                               (refusal ? refusal->text : protocol::to_json(frame).value_or("no msgpack"))};
}

std::variant<Json, client::NoReply> ask_status(const std::filesystem::path& run_dir,
                                               std::chrono::milliseconds timeout) {
    auto answer = read_status(run_dir, timeout);
    if (auto* none = std::get_if<client::NoReply>(&answer)) return std::move(*none);
    return std::get<StatusReply>(answer).json();
}

std::string text_of(const Json& map, std::string_view key) {
    const auto found = map.find(key);
    return found != map.end() && found->is_string() ? found->get<std::string>() : "";
}

std::uint64_t number_of(const Json& map, std::string_view key) {
    const auto found = map.find(key);
    return found != map.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

bool flag_of(const Json& map, std::string_view key) {
    const auto found = map.find(key);
    return found != map.end() && found->is_boolean() && found->get<bool>();
}

const Json& list_of(const Json& map, std::string_view key) {
    static const Json empty = Json::array();
    const auto found = map.find(key);
    return found != map.end() && found->is_array() ? *found : empty;
}

const Json* election_of(const Json& status, const protocol::ElectionName& election) {
    for (const Json& one : list_of(status, "elections")) {
        if (text_of(one, "name") == election.view()) return &one;
    }
    return nullptr;
}

std::string why_unknown(const std::vector<const protocol::Status*>& statuses, const protocol::ElectionName& election) {
    std::set<std::string> known;
    for (const protocol::Status* status : statuses) {
        for (const protocol::ElectionStatus& one : status->elections) known.insert(one.name.str());
    }
    if (statuses.empty() || known.contains(election.str())) return "";
    std::string names;
    for (const std::string& name : known) names += (names.empty() ? "" : ", ") + name;
    return "no election \"" + election.str() + "\" is known; there " + (known.size() == 1 ? "is " : "are ") +
           (names.empty() ? "none" : names);
}

}  // namespace bellwether::cli
