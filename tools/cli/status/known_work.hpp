// Whether a name is that of any work. A node drops the election of an idle name long before people are done with it.
#pragma once

#include <string_view>
#include <vector>

#include "protocol/status/status.hpp"
#include "tools/cli/source/source.hpp"

namespace bellwether::cli {

// Each election, set and job that this status or its findings can name, some of them twice. They point into `status`.
[[nodiscard]] std::vector<std::string_view> names_of_work(const protocol::Status& status);

// Asks for the history only if the status lacks the name. A daemon that tells no history knows no name by it.
[[nodiscard]] bool is_known_work(const Source& source, const protocol::Status& status,
                                 const protocol::ElectionName& name);

}  // namespace bellwether::cli
