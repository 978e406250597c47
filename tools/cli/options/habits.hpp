// What people type because other programs, above all etcdctl, have taught them to.
#pragma once

#include <string>
#include <vector>

namespace bellwether::cli {

// Turns `help WORDS` into `WORDS --help`, and `version` into `--version`. The name of the program is not among the
// words.
[[nodiscard]] std::vector<std::string> with_usual_flags(std::vector<std::string> words);

// For a call that was refused: a sentence that names our command for the same task; "" if there is none.
[[nodiscard]] std::string pointer_for_habit(const std::vector<std::string>& words);

}  // namespace bellwether::cli
