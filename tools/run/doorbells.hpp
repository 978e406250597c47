// Tells which runners have something to read, at a cost that does not grow with the number of those that rest.
//
// A descriptor rings once, and must then be armed again. So one that a runner has given up needs no removal.
#pragma once

#include <set>

#include "node/os/descriptor.hpp"
#include "tools/run/runner.hpp"

namespace bellwether::run {

class Doorbells {
public:
    Doorbells();  // Throws std::system_error, as does arm().

    void arm(Runner& runner) const;  // With its present descriptors. Call this after each go_on().

    // Readable when take() has something to return.
    [[nodiscard]] int fd() const { return epoll_.get(); }
    [[nodiscard]] std::set<Runner*> take() const;

private:
    node::Descriptor epoll_;
};

}  // namespace bellwether::run
