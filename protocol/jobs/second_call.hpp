// A call that finds its slot used exits with 0, which its caller takes for a success. This says when the earlier calls
// of the same host show that to be wrong. docs/internals/rules.md 19.10, 19.22 and 19.23.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "protocol/jobs/outline.hpp"
#include "protocol/jobs/poll.hpp"

namespace bellwether::protocol::jobs {

struct SecondCall {
    Records records;  // Of its job.
    Slot slot;
    TimeOfDay now;
    Instance host;
    std::string_view worker;  // The name of its host, if that is a worker.
    std::uint32_t command;  // A digest. Only `run` names its command; a package has 0.

    // `under_way` is the run that still leads, or null.
    [[nodiscard]] std::optional<Hindrance> objection(const Record* under_way) const;
    // Its host has called the job earlier in this slot of whole days, and not just now. All workers count as one host.
    [[nodiscard]] bool comes_again() const;
    // Workers may share a name, so only its life tells one from the others.
    [[nodiscard]] bool is_of_its_host(const Record& record) const {
        return worker.empty() ? record.claim.host.node == host.node : record.claim.host == host;
    }
};

}  // namespace bellwether::protocol::jobs
