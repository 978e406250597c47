// Explains why a thread did not run for a while, as far as the kernel tells.
#pragma once

#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"
#include "protocol/history/change.hpp"

namespace bellwether::node {

class PauseWitness {
public:
    // Watches the thread that calls this.
    PauseWitness();

    // Call this often: what the thread waited for since the last call may explain the next pause.
    void look() { last_ = read(); }

    // The thread did not run for this long, until now.
    [[nodiscard]] protocol::Cause explain(protocol::Duration pause);

private:
    struct Reading {
        protocol::Duration waited{};  // For a processor.
        protocol::Duration slept{};   // With the whole host.
        long faults{};                // How often it waited for a page from the disk.
    };
    [[nodiscard]] Reading read() const;

    Descriptor schedule_;
    Reading last_;
};

}  // namespace bellwether::node
