#include "tools/cli/options/url_option.hpp"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <string_view>

#include "tools/cli/exit_status.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

constexpr const char* url_variable = "BELLWETHER_URL";

std::string value_of_url_variable() {
    const char* value = std::getenv(url_variable);
    return value == nullptr ? "" : value;
}

node::Endpoint parse_url(const std::string& origin, const std::string& url) {
    constexpr std::string_view http = "http://";
    const auto wrong = [&](const char* why) { return Failure{exit_bad_call, origin + ": " + node::quote(url) + why}; };
    if (url.starts_with("https://")) {
        throw wrong(
            " needs TLS, which bellwether does not speak: use http:// with the port of a voter's [http] listen, if "
            "need be through a tunnel such as ssh -L");
    }
    std::string place = url.starts_with(http) ? url.substr(http.size()) : "";
    if (place.ends_with('/')) place.pop_back();
    const bool has_port = place.contains(':') && !place.ends_with(']');
    if (const auto endpoint = node::parse_endpoint("tcp://" + place + (has_port ? "" : ":80"))) return *endpoint;
    throw wrong(" is no URL of a voter: write http://HOST:PORT without a path, as in http://a:7180,http://b:7180");
}

std::vector<node::Endpoint> parse_urls(const std::string& origin, const std::string& list) {
    if (list.contains('@')) {  // It is not quoted, because a pipeline would log the password.
        throw Failure{exit_bad_call, origin + ": the port takes no user or password: write http://HOST:PORT"};
    }
    std::vector<node::Endpoint> urls;
    for (const std::string& url : CLI::detail::split(list, ',')) {
        urls.push_back(parse_url(origin, CLI::detail::trim_copy(url)));
    }
    return urls;
}

// Unlike count(), the order of parsing leaves out a --run-dir that comes from BELLWETHER_RUN_DIR.
bool line_names_local_daemon(const CLI::App& app) {
    return std::ranges::any_of(app.parse_order(), [](const CLI::Option* option) {
        return option->check_lname("run-dir") || option->check_lname("config") || option->check_lname("node");
    });
}

}  // namespace

void add_url_option(CLI::App& app) {
    app.add_option("--url")
        ->description(
            "Ask a voter at its [http] listen, as in http://a:7180; separate several with commas. Without "
            "--run-dir, --config and --node, the default is BELLWETHER_URL")
        ->type_name("URL")
        ->group(app.get_option("--run-dir")->get_group());
}

std::vector<node::Endpoint> urls_of(const CLI::App& app) {
    const bool is_local = line_names_local_daemon(app);
    if (app.count("--url") == 0) {
        const std::string list = value_of_url_variable();
        if (is_local || list.empty()) return {};
        return parse_urls(url_variable, list);
    }
    if (is_local) throw Failure{exit_bad_call, "--url chooses the daemon: leave out --run-dir, --config and --node"};
    return parse_urls("--url", app.get_option("--url")->as<std::string>());
}

void say_if_url_is_ignored(const CLI::App& app) {
    if (value_of_url_variable().empty() || app.get_option_no_throw("--url") != nullptr) return;
    run::say(app.get_name() + " needs a daemon on this host, and ignores " + url_variable);
}

int with_source(const CLI::App& app, const DaemonOptions& local, std::chrono::milliseconds timeout,
                const std::function<int(const Source&)>& command) {
    const std::vector<node::Endpoint> urls = urls_of(app);
    if (urls.empty()) return command(Source{locate_any_daemon(local)});
    const RemoteVoter voter = choose_voter(urls, timeout);
    try {
        const int exit_status = command(Source{voter});
        run::say(voter.introduction);
        return exit_status;
    } catch (const Failure& failure) {
        if (failure.status == exit_no_daemon) throw;  // There was no answer, and the failure has the URL.
        run::say(failure.what());
        throw Failure{failure.status, voter.introduction};
    }
}

}  // namespace bellwether::cli
