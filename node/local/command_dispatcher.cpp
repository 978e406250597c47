#include "node/local/command_dispatcher.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "protocol/base/advice.hpp"
#include "protocol/base/params.hpp"

namespace bellwether::node {

using protocol::Command;
using protocol::CommandKind;
using protocol::ControlReply;
using protocol::ControlRequest;
using protocol::Duration;

namespace {

constexpr std::size_t max_waiting = 1024;

std::optional<CommandKind> kind_of(std::string_view type) {
    if (type == "stepdown") return CommandKind::stepdown;
    if (type == "transfer") return CommandKind::transfer;
    if (type == "drain" || type == "drain_worker") return CommandKind::drain;
    if (type == "undrain" || type == "undrain_worker") return CommandKind::undrain;
    if (type == "pause") return CommandKind::pause;
    if (type == "await_stop") return CommandKind::await_stop;
    if (type == "resume") return CommandKind::resume;
    if (type == "forget") return CommandKind::forget;
    return std::nullopt;
}

bool is_for_worker(const ControlRequest& request) { return request.type.ends_with("_worker"); }

// A pause lasts until the operator ends it, and so does a drain, up to the maximum. The other commands expire sooner.
Duration default_hold_of(CommandKind kind) {
    if (kind == CommandKind::pause) return {};
    return kind == CommandKind::drain ? protocol::max_hold : protocol::default_hold;
}

ControlReply refuse(const ControlRequest& request, std::string reason, std::string text) {
    return {.id = request.id, .done = false, .reason = std::move(reason), .text = std::move(text)};
}

// The reply to an order that would wait for the end of its own caller.
std::optional<ControlReply> reply_to_own_work(const ControlRequest& request,
                                              const std::vector<protocol::ElectionName>& work_above) {
    if (request.type == "drain" && !work_above.empty()) {
        return refuse(
            request, "own_work",
            fmt::format(
                "nothing was done, because this drain would wait for the end of \"{}\", under which it "
                "runs itself. To patch hosts in turn, take no lock. On one host at a time, run `bellwether drain`, "
                "patch it, run `bellwether undrain`, and go on when `bellwether status --ready` succeeds there: see {}",
                work_above.back().str(), protocol::manual::maintenance));
    }
    if (!std::ranges::contains(work_above, request.election)) return std::nullopt;
    const std::string name = request.election.str();
    if (request.type == "await_stop") {
        return ControlReply{.id = request.id,
                            .done = true,
                            .reason = "own_work",
                            .text = name + " stops when the command that has given this order ends"};
    }
    if (request.type != "transfer" && request.type != "stepdown") return std::nullopt;
    return refuse(request, "own_work",
                  fmt::format("nothing was done, because this {} would wait for the end of \"{}\", under which it runs "
                              "itself. That work ends with its command, and needs no order",
                              request.type, name));
}

}  // namespace

CommandDispatcher::Outcome CommandDispatcher::accept(std::uint64_t caller, const ControlRequest& request,
                                                     const std::vector<protocol::ElectionName>& work_above) {
    if (auto refusal = error_in(request)) return *std::move(refusal);
    const bool stays_here = request.type == "transfer" && request.target == self_;
    if (auto reply = reply_to_own_work(request, work_above); reply && !stays_here) return *std::move(reply);
    if (waiting_.size() >= max_waiting) {
        return refuse(request, "limit", fmt::format("{} requests are waiting for an answer already", max_waiting));
    }
    waiting_[++last_id_] = {caller, request.id};
    const auto target =
        std::ranges::find_if(members_, [&](const protocol::Member& member) { return member.name == request.target; });
    return Command{.id = last_id_,
                   .kind = *kind_of(request.type),
                   .election = request.election,
                   .target = target == members_.end() ? protocol::nobody : target->id,
                   .hold = request.hold.value_or(default_hold_of(*kind_of(request.type))),
                   .keep = request.keep,
                   .worker = target == members_.end() || is_for_worker(request) ? request.target : "",
                   .user = request.user,
                   .text = request.reason,
                   .is_set = request.is_set,
                   .is_shard = request.is_shard,
                   .waited = request.waited};
}

std::optional<CommandDispatcher::Delivery> CommandDispatcher::answer(const protocol::Answer& answer) {
    const auto place = waiting_.find(answer.id);
    if (place == waiting_.end()) return std::nullopt;
    const Waiting waiting = place->second;
    waiting_.erase(place);
    return Delivery{waiting.caller,
                    {.id = waiting.request,
                     .done = answer.done,
                     .reason = answer.reason,
                     .text = answer.text,
                     .is_lock = answer.is_lock}};
}

std::string CommandDispatcher::names_of_nodes() const {
    std::string names;
    for (const protocol::Member& member : members_) {
        names += (names.empty() ? "" : ", ") + member.name;
    }
    return names;
}

std::optional<ControlReply> CommandDispatcher::error_in(const ControlRequest& request) const {
    const auto kind = kind_of(request.type);
    if (!kind) {
        return refuse(request, "unknown_type",
                      fmt::format("\"{}\" is not a request; there are status, history, stepdown, transfer, drain, "
                                  "undrain, reload, workers, drain_worker, undrain_worker, runs, pause, await_stop, "
                                  "resume, forget, and of "
                                  "sessions campaign, answer, alive, holds, revoked, resign",
                                  request.type));
    }
    if (request.target.empty() && kind == CommandKind::transfer) {
        return refuse(request, "no_target", "transfer needs a target, one of " + names_of_nodes());
    }
    const bool is_named =
        std::ranges::any_of(members_, [&](const protocol::Member& member) { return member.name == request.target; });
    if (request.target.empty() && is_for_worker(request)) {
        return refuse(request, "no_target", request.type + " needs a target, the name of a worker");
    }
    // Only the core knows the workers.
    const bool may_name_worker =
        is_for_worker(request) || kind == CommandKind::transfer || kind == CommandKind::stepdown;
    if (!request.target.empty() && !is_named && !may_name_worker) {
        return refuse(request, "unknown_node",
                      fmt::format("there is no node \"{}\"; there are {}", request.target, names_of_nodes()));
    }
    const auto [longest, as_text] = kind == CommandKind::pause        ? std::pair{protocol::max_pause, "365d"}
                                    : kind == CommandKind::await_stop ? std::pair{protocol::default_hold, "60s"}
                                                                      : std::pair{protocol::max_hold, "24h"};
    if (request.hold && (*request.hold <= Duration::zero() || *request.hold > longest)) {
        return refuse(request, "bad_duration", std::string{"the time must be more than 0 and at most "} + as_text);
    }
    if (request.keep && (kind != CommandKind::drain || request.hold)) {
        return refuse(request, "bad_request", "keep is for a drain without for_ms");
    }
    return std::nullopt;
}

}  // namespace bellwether::node
