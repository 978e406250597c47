// The exit status of bellwetherd, and the exception for wrong calls.
#pragma once

#include <stdexcept>

namespace bellwether::node {

enum class ExitStatus : int {
    clean = 0,
    failure = 1,  // Something on the host failed: a port, a disk, a lock. Every std::runtime_error leads to this.
    wrong_call = 2,  // The call or the configuration is wrong, so the node did not start.
};

// An error of the operator, described in one sentence.
class WrongCall : public std::runtime_error {
    using std::runtime_error::runtime_error;
};

}  // namespace bellwether::node
