#include "tools/cli/options/habits.hpp"

#include <algorithm>
#include <map>

namespace bellwether::cli {

std::vector<std::string> with_usual_flags(std::vector<std::string> words) {
    while (!words.empty() && words.front() == "help") {
        words.erase(words.begin());
        words.emplace_back("--help");
    }
    if (!words.empty() && words.front() == "version") words.front() = "--version";
    return words;
}

std::string pointer_for_habit(const std::vector<std::string>& words) {
    const auto is_endpoints = [](const std::string& word) { return word.substr(0, word.find('=')) == "--endpoints"; };
    if (std::ranges::any_of(words, is_endpoints)) {
        return "there is no option --endpoints; `bellwether status --url http://HOST:PORT` asks a voter on another "
               "host";
    }
    static const std::map<std::string, std::string> ours{
        {"member list", "`bellwether status` lists the nodes"},
        {"endpoint", "`bellwether status` shows all nodes, and what is wrong with them"},
        {"move-leader", "`bellwether transfer NODE` moves the lead"},
        {"unpause", "`bellwether resume NAME` ends a pause"},
        {"elect", "`bellwether run --election NAME -- COMMAND` runs a command on the host that is elected"},
        {"lock", "`bellwether run --election NAME --lock -- COMMAND` runs a command on one host at a time"}};
    std::string typed;
    for (const std::string& word : words) {
        typed += (typed.empty() ? "" : " ") + word;
        if (const auto found = ours.find(typed); found != ours.end())
            return "there is no subcommand " + typed + "; " + found->second;
    }
    return "";
}

}  // namespace bellwether::cli
