// Heartbeats show a link for a whole lease after it has broken. So before a step of the voters, its maker notes what
// each voter has sent so far, and trusts only the acks of later heartbeats (14.13).
#pragma once

#include <map>

#include "protocol/host/host.hpp"

namespace bellwether::protocol {

class LinkCheck {
public:
    // The step is possible. The check begins, and begins anew after each lease.
    void begin_if_due(const Host& host);
    // The step is not possible. Busy locks cause that for moments, so the check ends only after a few heartbeats.
    void note_wait(const Host& host);

    // Whether each of the two has heard the other since the check began. Either may be this node, and one a worker.
    [[nodiscard]] bool has_passed(const Host& host, Instance one, Instance other) const;

private:
    [[nodiscard]] bool has_heard(const Host& host, Instance hearer, Instance speaker) const;

    Time began_ = long_ago;
    std::map<NodeId, Sent> sent_before_;
};

}  // namespace bellwether::protocol
