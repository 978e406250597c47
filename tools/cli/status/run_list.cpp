#include "tools/cli/status/run_list.hpp"

#include <string>
#include <utility>

#include "client/control.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/status/outcome.hpp"
#include "tools/cli/exit_status.hpp"

namespace bellwether::cli {

Json ask_runs(const Source& source, const protocol::ElectionName& job, std::chrono::milliseconds timeout) {
    const auto answer = source.ask({.id = 1, .type = "runs", .election = job}, timeout);
    if (!answer) throw Failure{exit_no_daemon, answer.error().text};
    const auto text = protocol::to_json(*answer);
    Json reply = Json::parse(text.value_or(""), nullptr, /*allow_exceptions=*/false);
    if (!reply.contains("runs")) throw Failure{exit_no, "the daemon at " + source.place() + " lists no runs"};
    for (const char* key : {"v", "type", "id"}) reply.erase(key);
    return reply;
}

Cell outcome_of_run(const Json& run) {
    return protocol::outcome_of(text_of(run, "result"), number_of(run, "exit_status"), text_of(run, "cause"),
                                number_of(run, "slots"));
}

}  // namespace bellwether::cli
