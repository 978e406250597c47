#include "tools/cli/orders/order.hpp"

#include <algorithm>
#include <ranges>
#include <utility>
#include <vector>

#include <poll.h>

#include "client/clock.hpp"
#include "client/control.hpp"
#include "node/config/config_error.hpp"
#include "protocol/findings/findings.hpp"
#include "protocol/findings/phrases.hpp"
#include "protocol/local/local_codec.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/orders/handover_wait.hpp"
#include "tools/cli/status/shard_table.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/status/worker_list.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

void add_order_options(CLI::App& app, OrderOptions& options) {
    add_daemon_options(app, options.daemon);
    add_duration(app, "--timeout", options.timeout, "Wait up to this long for the answer")
        ->each([&options](const std::string& /*text*/) { options.has_timeout = true; });
    app.add_flag("--json", options.json, "Print the reply as one JSON object");
}

void add_handover_options(CLI::App& app, OrderOptions& options) {
    add_order_options(app, options);
    CLI::Option* timeout = app.get_option("--timeout");
    timeout->description(
        "Wait no longer than this, and exit with 1 (default: as long as the work may take to stop, "
        "and a lease, and " +
        timeout->get_default_str() + "; no limit while a scheduled job runs or a command holds a lock)");
    timeout->default_str("");
}

namespace {

std::filesystem::path daemon_for(const OrderOptions& options) {
    return options.any_node ? locate_any_daemon(options.daemon) : locate_daemon(options.daemon);
}

protocol::Frame reply_to(const std::string& type, const OrderOptions& options) {
    const protocol::ControlRequest request{.id = 1,
                                           .type = type,
                                           .election = options.election,
                                           .target = options.target,
                                           .hold = options.hold,
                                           .keep = options.keep,
                                           .is_endless = !options.has_timeout};
    const auto run_dir = daemon_for(options);
    const bool moves_work = type.starts_with("drain") || type == "transfer" || type == "stepdown";
    auto answer = moves_work ? ask_for_handover(run_dir, request, options.timeout, !options.has_timeout)
                             : Source{run_dir}.ask(request, options.timeout);
    if (!answer) {
        throw Failure{answer.error().was_asked() ? exit_no : exit_no_daemon, answer.error().text};
    }
    return *std::move(answer);
}

bool was_undrained(const OrderOptions& options) {
    if (!options.target.empty()) {
        const Json workers = workers_if_any(locate_any_daemon(options.daemon));
        return std::ranges::any_of(workers, [&](const Json& worker) {
            return text_of(worker, "name") == options.target && !flag_of(worker, "draining");
        });
    }
    const auto reply = read_status(locate_daemon(options.daemon), answer_timeout);
    return reply && !reply->status.draining;
}

// Whether a transfer was refused only because it came between two holders of a lock. A host cannot always tell a lock
// from other work then, so this covers all work that is not known to need a leader.
bool may_be_between_holders(const protocol::ControlReply& refusal, const OrderOptions& options) {
    const bool has_no_leader = refusal.reason == "unknown_leader" || refusal.reason == "not_leader";
    if (!has_no_leader && refusal.reason != "busy") return false;
    const auto reply = read_status(daemon_for(options), answer_timeout, options.election);
    const protocol::ElectionStatus* election = reply ? reply->status.find(options.election) : nullptr;
    return election != nullptr && election->candidate == protocol::Candidacy::session && !election->required &&
           election->service == protocol::Service::no && election->shards == 0 && !election->is_paused;
}

// The first answer to an order. A transfer is repeated until it meets a holder.
protocol::Frame first_reply_to(const std::string& type, const OrderOptions& options) {
    constexpr int ask_again_ms = 20;
    constexpr std::chrono::milliseconds longest_gap{2000};
    const protocol::Time give_up_at = client::now() + std::min(longest_gap, options.timeout);
    for (;;) {
        protocol::Frame frame = reply_to(type, options);
        const auto reply = protocol::decode_reply(frame);
        if (type != "transfer" || !reply || client::now() >= give_up_at || !may_be_between_holders(*reply, options))
            return frame;
        (void)::poll(nullptr, 0, ask_again_ms);
    }
}

// No mark says whether the holder needs such a lock, so this is no finding. Returns whether there is one.
bool name_withheld_locks(const protocol::Status& status) {
    std::vector<protocol::ElectionName> names;
    for (const protocol::ElectionStatus& election : status.elections) {
        if (election.lock_awaits_undrain) names.push_back(election.name);
    }
    if (names.empty()) return false;
    run::say("note: the drain withholds " + protocol::quoted_work(status, names) +
             " from a call on this host; if the holder waits for that call, `bellwether undrain` lets it end");
    return true;
}

// A scheduled job or a lock may last for hours, so the daemon answers at once, and is asked again until its end.
protocol::Frame reply_after_job(const std::string& type, const OrderOptions& options) {
    constexpr int ask_again_ms = 200;
    const protocol::Time give_up_at = options.has_timeout ? client::now() + options.timeout : protocol::never;
    bool was_not_eligible = false;
    bool has_named_withheld = false;  // Only once, because a server may go on asking for further locks.
    protocol::Time look_at = protocol::long_ago;
    for (bool has_waited = false;; has_waited = true) {
        protocol::Frame frame = has_waited ? reply_to(type, options) : first_reply_to(type, options);
        const auto reply = protocol::decode_reply(frame);
        if (reply && has_waited && (reply->reason == "not_leader" || reply->reason == "unknown_leader")) {
            return protocol::encode_reply(
                {.id = reply->id, .done = true, .text = "the command has ended, and with it the leadership"});
        }
        // The target may just have had its turn with the lock, and is then not eligible for a moment.
        const bool is_passing = reply && (reply->reason == "busy" ||
                                          (reply->reason == "not_eligible" && !std::exchange(was_not_eligible, true)));
        const bool must_wait = reply && (reply->reason == "job_runs" || (has_waited && is_passing));
        if (!must_wait || client::now() >= give_up_at) return frame;
        if (reply->reason == "job_runs") {
            run::say_once(reply->text + "; waiting for its end");
            // The answer of a worker passes a voter, which does not learn what kind of work runs there.
            if (reply->is_lock || (type.starts_with("drain") && !options.target.empty()))
                run::say_once("note: a lock inside a service ends with that service, which this drain stops");
            run::say_once(do_not_wait_for_yourself);
            if (client::now() >= look_at) {
                look_at = client::now() + std::chrono::seconds{1};
                if (const auto known = read_status(daemon_for(options), answer_timeout)) {
                    tell_of_inner_waits(known->status);
                    if (type == "drain") has_named_withheld = has_named_withheld || name_withheld_locks(known->status);
                }
            }
        }
        (void)::poll(nullptr, 0, ask_again_ms);
        if (type.starts_with("drain") && was_undrained(options)) {
            return protocol::encode_reply(
                {.id = reply->id, .reason = "undrained", .text = "the drain was ended before it was done"});
        }
    }
}

// To the daemon, the name of a set of shards is an election that it does not know, or that has no leader.
protocol::Frame with_word_on_set(protocol::Frame frame, const OrderOptions& options) {
    auto refusal = protocol::decode_reply(frame);
    const bool may_be_set = refusal && (refusal->reason == "unknown_election" || refusal->reason == "unknown_leader" ||
                                        refusal->reason == "not_leader");
    if (!may_be_set || options.election == protocol::ElectionName{}) return frame;
    const auto reply = read_status(locate_any_daemon(options.daemon), answer_timeout);
    const protocol::ShardSet* set = reply ? reply->status.set_named(options.election) : nullptr;
    if (set == nullptr) return frame;
    refusal->text = ask_for_one_shard(set->name.str(), set->shards) + ", and `bellwether drain` moves all of a host";
    return protocol::encode_reply(*refusal);
}

// The daemon does not list its workers in a refusal, because they may be thousands.
protocol::Frame with_nearest_worker(protocol::Frame frame, const OrderOptions& options) {
    auto refusal = protocol::decode_reply(frame);
    if (!refusal || refusal->reason != "unknown_node") return frame;
    std::vector<std::string> names;
    for (const Json& worker : workers_if_any(locate_any_daemon(options.daemon))) {
        const std::string name = text_of(worker, "name");
        names.push_back(name.substr(0, name.find('~')));
    }
    const std::string word = options.target.substr(0, options.target.find('~'));
    const auto meant = node::nearest(word, std::vector<std::string_view>{std::from_range, names});
    if (!meant) return frame;
    refusal->text += "; did you mean " + node::quote(*meant) + "?";
    return protocol::encode_reply(*refusal);
}

// The host from which a bare transfer takes the lead. If the target has it already, the person means other work.
protocol::NodeId source_of_transfer(const protocol::Status& status, const std::string& target) {
    const auto is_led_elsewhere = [&](const protocol::ElectionStatus& election) {
        return election.leader != protocol::nobody && status.name_of(election.leader) != target;
    };
    const protocol::ElectionStatus* usual = status.find(protocol::ElectionName{});
    if (usual != nullptr && is_led_elsewhere(*usual)) return usual->leader;
    const auto other = std::ranges::find_if(status.elections, is_led_elsewhere);
    return other == status.elections.end() ? protocol::nobody : other->leader;
}

void name_work_that_stays(const protocol::Status& status, const std::string& type, const std::string& target) {
    const protocol::NodeId host = type == "transfer" ? source_of_transfer(status, target) : status.self;
    std::vector<protocol::ElectionName> names;
    std::string example;  // A scheduled job or a lock ends where it runs, so it is none.
    for (const protocol::ElectionStatus& election : status.elections) {
        if (host == protocol::nobody || election.leader != host || election.name == protocol::ElectionName{}) continue;
        names.push_back(election.name);
        if (example.empty() && !election.is_lock && !status.is_scheduled(election)) example = election.name.str();
    }
    if (names.empty()) return;
    const std::string command =
        "bellwether " + type + (target.empty() ? "" : " --to " + target) + " --election " + example;
    run::say(
        "note: this order concerns only the election \"default\", and " + status.name_of(host) + " still leads " +
        protocol::quoted_work(status, names) +
        (example.empty() ? "" : "; name other work, as in `" + command + "`, or drain that host to move all of it"));
}

}  // namespace

void tell_of_inner_waits(const protocol::Status& status) {
    for (const protocol::Finding& finding : protocol::findings(status)) {
        if (finding.code == "inner_lock_waits" || finding.code == "possible_deadlock")
            run::say_once("warning: " + finding.sentence + "; " + finding.remedy);
    }
}

int give_order(const std::string& type, const OrderOptions& options) {
    const protocol::Frame frame =
        with_nearest_worker(with_word_on_set(reply_after_job(type, options), options), options);
    const auto reply = protocol::decode_reply(frame);
    if (!reply)
        throw Failure{
            exit_no,
            "cannot read the daemon's reply; if the daemon is a newer version, use the bellwether of that version"};
    if (options.json) {
        (void)print_value(protocol::to_json(frame).value_or("{}"));
    } else if (reply->done) {
        (void)print_line(reply->text.empty() ? "done" : reply->text);
    } else if (type.starts_with("drain") && reply->reason == "job_runs") {
        run::say(reply->text + "; the node is drained, but its work has not stopped yet");
    } else if (type == "reload") {  // A line for each mistake.
        complain("bellwether: refused, " + reply->reason + ": " + reply->text);
    } else {
        run::say("refused, " + reply->reason + ": " + reply->text);
    }
    return reply->done ? exit_done : exit_no;
}

int give_bare_order(const std::string& type, const OrderOptions& options) {
    // After a transfer, the status no longer tells which host has led.
    const auto before =
        read_status(daemon_for(options), std::min<std::chrono::milliseconds>(answer_timeout, options.timeout));
    const int outcome = give_order(type, options);
    if (before) name_work_that_stays(before->status, type, options.target);
    return outcome;
}

}  // namespace bellwether::cli
