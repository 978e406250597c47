// What the local interfaces tell the loop.
#pragma once

#include <optional>
#include <variant>

#include "node/reload/reload.hpp"
#include "node/sessions/caller.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::node {

// Clients wait for the status. An interface does not ask again before the loop has answered it.
struct StatusAsked {
    Interface via{};
    bool is_for_probes{};  // They need only a part of it.
};

// A client waits for the brief status of one election.
struct ElectionAsked {
    Asking asking{};
    protocol::ElectionName election{};
};

// A client waits for the history.
struct HistoryAsked {
    Asking asking{};
    protocol::ElectionName election{};
    std::optional<protocol::Term> term{};  // As in ControlRequest.
    bool wants_timeline{};  // Of that election or set, as the web page draws it.
};

// A client waits for the list of workers.
struct WorkersAsked {
    Asking asking{};
};

// A client waits for the runs of a scheduled job.
struct RunsAsked {
    Asking asking{};
    protocol::ElectionName job{};
};

using LocalNews =
    std::variant<protocol::Event, StatusAsked, ElectionAsked, HistoryAsked, WorkersAsked, RunsAsked, Asking>;

}  // namespace bellwether::node
