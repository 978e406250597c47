#include "node/health/check_script.hpp"

#include <filesystem>
#include <sstream>

namespace bellwether::node {

namespace {

std::string shell_word(const std::string& text) {
    std::string word = "'";
    for (const char c : text) c == '\'' ? word += "'\\''" : word += c;
    return word + "'";
}

std::string look_for_file(const HealthCheck& check) {
    const bool is_at_home = check.file == "~" || check.file.starts_with("~/");
    const std::string meant = is_at_home ? "\"$HOME\"" + shell_word(check.file.substr(1))
                                         : shell_word(std::filesystem::path{check.directory} / check.file);
    return "[ -e " + shell_word(check.file) + " ] || [ -e " + meant + " ] || { printf 'there is no %s' " + meant +
           "; exit 1; }; ";
}

// For a command such as ./check.sh.
std::string go_to_program(const HealthCheck& check) {
    std::string program;
    std::istringstream{check.command} >> program;
    if (check.directory.empty() || !program.contains('/')) return "";
    return "[ -e " + shell_word(program) + " ] || [ ! -e " +
           shell_word(std::filesystem::path{check.directory} / program) + " ] || cd -- " + shell_word(check.directory) +
           "; ";
}

}  // namespace

// All before the command is on its first line, so the shell reports errors with their own line numbers.
std::string script_of(const HealthCheck& check) {
    // The check is as likely as any other process to be killed when memory is short, however the daemon is protected.
    const std::string unprotect = "{ echo 0 >/proc/self/oom_score_adj; } 2>/dev/null; ";
    return unprotect + (check.file.empty() ? "" : look_for_file(check)) + go_to_program(check) + check.command;
}

}  // namespace bellwether::node
