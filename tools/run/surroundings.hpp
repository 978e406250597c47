// What all runners of a process have in common. The supervisor owns it.
#pragma once

#include <optional>

#include <zmq.hpp>

#include "client/clock.hpp"
#include "client/session_bundle.hpp"
#include "client/wait_cause.hpp"
#include "protocol/workers/failure_series.hpp"
#include "tools/run/back_off.hpp"
#include "tools/run/check_process.hpp"
#include "tools/run/memory_kills.hpp"
#include "tools/run/reaper.hpp"
#include "tools/run/signals.hpp"
#include "tools/run/terminal.hpp"
#include "tools/run/voice.hpp"

namespace bellwether::run {

struct Surroundings {
    explicit Surroundings(const Signals& of_run) : signals{of_run} {}

    const Signals& signals;
    Reaper reaper;
    std::optional<CheckProcess> check;
    Voice voice;
    client::WaitCause wait_cause{client::now()};
    Terminal terminal;
    MemoryKills memory_kills;
    // All shards share it, because a host on trial gets another shard each time.
    protocol::FailureSeries early_ends{BackOff::steady};
    zmq::context_t context;
    client::SessionBundle bundle;  // Of the seats of shards.
};

}  // namespace bellwether::run
