// Ties the proof to the code: each step of the real core must be one that the models of tests/virtual/proof/ allow.
//
// The checker of tests/virtual/checker/ sees a lost rule only if it does harm, which may need several rare faults at
// once. A guard sees it as soon as a node takes the step. Decisions tell which step that is, and the guard judges it by
// the events before. docs/internals/verification.md#the-guards lists the guards.
#pragma once

#include <string_view>

#include "protocol/core/core.hpp"
#include "tests/virtual/guards/leases.hpp"
#include "tests/virtual/guards/life.hpp"
#include "tests/virtual/guards/lists.hpp"
#include "tests/virtual/guards/votes.hpp"

namespace bellwether::guards {

// For one life of a daemon. A copy goes on by itself, like a copy of the core.
class Guards {
public:
    Guards(const protocol::Setup& setup, const protocol::Durable& stored, Time start)
        : life_{setup, stored, start}, votes_{stored} {}

    // The name of the first guard that this step breaks; "" if it breaks none.
    [[nodiscard]] std::string_view check(Time now, const protocol::Event& event,
                                         const protocol::Core::Effects& effects);

private:
    Life life_;
    VoteGuards votes_;
    LeaseGuards leases_;
    ListGuards lists_;
};

}  // namespace bellwether::guards
