#include "tools/cli/status/run_list.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "client/control.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/local/local_codec.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/status/job_table.hpp"

namespace bellwether::cli {

Json ask_runs(const Source& source, const protocol::ElectionName& job, std::chrono::milliseconds timeout) {
    const auto answer = source.ask({.id = 1, .type = "runs", .election = job}, timeout);
    if (const auto* none = std::get_if<client::NoReply>(&answer)) throw Failure{exit_no_daemon, none->text};
    const auto text = protocol::to_json(std::get<protocol::Frame>(answer));
    Json reply = Json::parse(text.value_or(""), nullptr, /*allow_exceptions=*/false);
    if (!reply.contains("runs")) throw Failure{exit_no, "the daemon at " + source.place() + " lists no runs"};
    for (const char* key : {"v", "type", "id"}) reply.erase(key);
    return reply;
}

Cell outcome_of_run(const Json& run) {
    const std::string result = text_of(run, "result");
    const std::uint64_t slots = number_of(run, "slots");
    const std::string next = " in the next " + protocol::amount(slots - 1, "slot");
    if (result == "not_called") return slots == 1 ? "not called" : "not called, nor" + next;
    if (result == "paused") return slots == 1 ? "paused" : "paused, also" + next;
    std::string cause = text_of(run, "cause");
    if (result == "missed") return {"missed: " + cause, Colour::bad};
    Cell cell = result_cell(result, number_of(run, "exit_status"));
    std::ranges::replace(cause, '_', ' ');
    if (!cause.empty()) cell.text += ": " + cause;
    return cell;
}

}  // namespace bellwether::cli
