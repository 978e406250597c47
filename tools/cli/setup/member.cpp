// bellwether member: adds hosts to the file of a mesh or removes them, and says how to bring that into effect.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "node/config/next_voters.hpp"
#include "node/config/secret.hpp"
#include "protocol/base/advice.hpp"
#include "protocol/base/operand.hpp"
#include "protocol/base/wording.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/setup/member_edit.hpp"
#include "tools/cli/setup/workers_file.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

struct MemberOptions {
    std::vector<std::string> names;
    std::string mesh = "mesh.toml";
    std::optional<std::uint16_t> priority;
    bool observer = false;
    bool lost = false;
    bool json = false;
};

using NextSteps = std::vector<std::string>;

// Beside a second mesh, `established` would let a side lead again that stands aside.
constexpr const char* if_established = "if this mesh has run before, and `bellwether status` reports no second one, ";

// What a mesh that runs with the old file would refuse the new one for.
std::vector<std::string> dangers_of_edit(const MemberEdit& edit) {
    node::PresentMesh present{.nodes = edit.before().nodes, .voters = {}};
    for (const node::NodeConfig* voter : edit.before().voters()) present.voters.push_back(voter->id);
    return node::dangers_of(edit.after(), present);
}

std::string step_to_reload(const node::Config& config) {
    return "copy " + config.file.string() + " to every host, and run `bellwether reload` wherever a daemon runs";
}

std::string step_to_start(const MemberEdit& edit, const std::string& name) {
    const node::Config& config = edit.after();
    if (edit.before().find(name) != nullptr) return protocol::drain_and_restart(name);
    const std::string key = config.security.mode == node::SecurityMode::off
                                ? ""
                                : "copy " + node::secret_file(config, *config.find(name)).string() +
                                      " to the host of " + name +
                                      " only, with mode 0600 and owned by the user of the daemon; ";
    return key + "start " + name + " with an empty state directory, as with `bellwetherd " + config.file.string() +
           " --node " + name + "`";
}

NextSteps steps_after_adding(const MemberEdit& edit, const std::vector<std::string>& names) {
    const node::Config& config = edit.after();
    NextSteps steps;
    for (const std::string& danger : dangers_of_edit(edit)) steps.push_back(if_established + danger);
    if (config.security.mode == node::SecurityMode::off && !config.security.allow_plaintext &&
        !node::is_loopback(config.voters().front()->vote.host)) {
        steps.push_back("make the keys with `bellwether keygen --mesh " + config.file.string() + "`");
    }
    steps.push_back(step_to_reload(config));
    for (const std::string& name : names) steps.push_back(step_to_start(edit, name));
    if (config.workers) steps.push_back(step_to_update_workers(config));
    steps.push_back("run `bellwether status --wait 2m` on " + protocol::joined_in_full(names) +
                    ", and stop no other host until that has succeeded");
    return steps;
}

std::string step_to_retire(const MemberEdit& edit, const std::string& name) {
    const node::Config& config = edit.after();
    if (config.find(name) != nullptr) {
        return "when `bellwether status` shows that " + name +
               " votes no more, stop its daemon, and run `bellwether member remove " +
               protocol::operand(name, "--mesh " + config.file.string()) + "` again";
    }
    const node::NodeConfig& gone = *edit.before().find(name);
    const std::string drain =
        gone.is_voter() ? "if " + name + " still runs, drain it, because a stop interrupts a running job; " : "";
    return drain + "make sure that the daemon of " + name + " never starts again, and delete its state directory" +
           (gone.public_keys.empty() ? "" : " and " + node::secret_file(config, gone).string());
}

// The oldest voter goes. Those that stay may all be new, and `first_boot` waits for no observer.
bool loses_oldest_voter(const MemberEdit& edit) {
    const auto first_id = [](const node::Config& config) {
        return std::ranges::min(config.voters(), {}, &node::NodeConfig::id)->id;
    };
    return first_id(edit.after()) != first_id(edit.before());
}

std::string warning_of_lost_majority() {
    return std::string{
               "the voters that are left are no majority. If the others are only down or cut off, restore the old file "
               "and bring them back, or two hosts may lead. The next steps lose what only they knew, so a job may run "
               "again and a pause may end: first read "} +
           protocol::manual::lost_majority;
}

NextSteps steps_after_removing(const MemberEdit& edit, const std::vector<std::string>& names, bool are_lost) {
    NextSteps steps;
    for (const std::string& name : names) steps.push_back(step_to_retire(edit, name));
    const bool keeps_majority = dangers_of_edit(edit).empty();
    if (keeps_majority) {
        steps.insert(steps.begin(), step_to_reload(edit.after()));
    } else {
        steps.push_back("copy " + edit.after().file.string() +
                        " to the hosts that are left, stop all their daemons, and start them once with --adopt-voters "
                        "and --tokens-above the highest token that any resource has seen");
    }
    if (!edit.after().established && loses_oldest_voter(edit)) {
        steps.insert(
            steps.begin(),
            std::string{if_established} +
                "write established = true at the top of the file, so that new hosts cannot start a second mesh");
    }
    if (!keeps_majority) steps.insert(steps.begin(), warning_of_lost_majority());
    if (edit.after().workers) steps.push_back(step_to_update_workers(edit.after()));
    if (are_lost && keeps_majority)
        steps.emplace_back(R"(to replace a lost voter, go on with "One host is lost for good" in docs/recovery.md)");
    return steps;
}

std::string what_became_of(const MemberEdit& edit, const std::string& name) {
    const node::NodeConfig* now = edit.after().find(name);
    if (now == nullptr) return "removed from the file";
    if (edit.before().find(name) != nullptr) {
        return now->is_voter() ? "is a voter now" : "is an observer now, the first of two steps";
    }
    return "added as " + std::string{to_string(now->role)} + " with id " + std::to_string(now->id.value) +
           " and priority " + std::to_string(now->priority.value) + ", at " + now->heartbeat.str() +
           " and the next port" + (now->workers.port == 0 ? "" : ", and for workers at " + now->workers.str());
}

void print_member_report(const MemberEdit& edit, const std::vector<std::string>& names, const NextSteps& steps,
                         bool json) {
    const node::Config& config = edit.after();
    for (const node::ConfigErrors* list : {&config.collisions, &config.warnings, &config.advice}) {
        for (const node::ConfigError& each : *list) run::say("warning: " + node::to_line(config.file, each));
    }
    auto nodes = nlohmann::ordered_json::array();
    std::string text;
    for (const std::string& name : names) {
        const node::NodeConfig* now = config.find(name);
        nodes.push_back({{"name", name},
                         {"id", (now == nullptr ? edit.before().find(name) : now)->id.value},
                         {"role", now == nullptr ? "removed" : to_string(now->role)}});
        text += name + ": " + what_became_of(edit, name) + '\n';
    }
    text += "next:";
    for (std::size_t i = 0; i < steps.size(); ++i)
        text += "\n  " + std::to_string(i + 1) + ". " + node::printable(steps[i]);
    try {
        const nlohmann::ordered_json object{{"config", config.file.string()}, {"nodes", nodes}, {"next", steps}};
        (void)(json ? print_value(json_line(object)) : print_line(text));
    } catch (const Failure& failure) {
        run::say(std::string{failure.what()} + "; the file itself was changed");
    }
}

int add_members(const MemberOptions& options) {
    MemberEdit edit{options.mesh};
    std::vector<std::string> names;
    for (const std::string& host : options.names) {
        if (host.ends_with(".toml")) throw Failure{exit_bad_call, "name the file as in --mesh " + host};
        names.push_back(edit.add(host, options.observer ? node::Role::observer : node::Role::voter, options.priority));
    }
    edit.write();
    print_member_report(edit, names, steps_after_adding(edit, names), options.json);
    return exit_done;
}

int remove_members(const MemberOptions& options) {
    MemberEdit edit{options.mesh};
    for (const std::string& name : options.names) edit.remove(name, options.lost);
    edit.write();
    print_member_report(edit, options.names, steps_after_removing(edit, options.names, options.lost), options.json);
    return exit_done;
}

void add_member_options(CLI::App& command, MemberOptions& options, const char* about_names) {
    command.add_option("NAME", options.names, about_names)->required()->delimiter(',');
    command.add_option("--mesh,--config", options.mesh, "Configuration file to edit")
        ->type_name("CONFIG")
        ->capture_default_str();
    command.add_flag("--json", options.json, "Print one JSON object instead of text");
}

}  // namespace

void add_member(CLI::App& app, int& exit_status) {
    const auto options = std::make_shared<MemberOptions>();
    CLI::App* member = app.add_subcommand("member", "Add hosts to the configuration of a mesh, or remove them");
    member->require_subcommand(1);
    member->footer(
        "Edits the file, keeps its comments, and prints the next steps (as JSON with --json). No daemon is "
        "contacted.\n"
        "Exit status: 0 done, 1 refused and nothing was changed, 2 wrong arguments or an error in the "
        "configuration.\n"
        "\n"
        "Examples:\n"
        "  bellwether member add db4 db5 --mesh mesh.toml\n"
        "  bellwether member add witness=10.0.0.9 --priority 0\n"
        "  bellwether member remove app1");

    CLI::App* add =
        member->add_subcommand("add", "Add nodes, each with a new id, and with a key if the mesh uses keys");
    add_member_options(*add, *options,
                       "Each HOST, HOST:PORT or NAME=HOST; or an observer of the file, to make it a voter");
    add->add_option("--priority", options->priority, "0 never leads; default: below the other nodes")
        ->check(CLI::Range(0, int{protocol::max_priority}));
    add->add_flag("--observer", options->observer, "The nodes follow the leader, but do not vote");
    add->callback([options, &exit_status] { exit_status = add_members(*options); });

    CLI::App* remove = member->add_subcommand("remove", "Make voters observers; take observers out of the file");
    add_member_options(*remove, *options, "Nodes of the file");
    remove->add_flag("--lost", options->lost, "The hosts will never run again: take them out of the file at once");
    remove->callback([options, &exit_status] { exit_status = remove_members(*options); });
}

}  // namespace bellwether::cli
