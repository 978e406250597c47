// What the checker of an explored mesh remembers, written down like the state of a node.
#include <algorithm>

#include "tests/virtual/explore/inspector.hpp"

namespace bellwether::protocol {

using explore::Canon;

// All that later steps are compared with. The probes are left out, as each answer shows
// whether it is for a probe.
std::uint64_t Inspector::fingerprint(const Invariants& invariants, const explore::Setting& setting, std::uint32_t at) {
    Canon out{setting, at, {}};
    const auto& [clocks_are_in_bounds, restarts_hear_no_past, lists_of, voters, report, leaderships, present, elections,
                 voted, on_disk, disks, probes, least_ceilings] = invariants;
    for (const auto& [name, watched] : elections) {
        describe(out, watched, leaderships, at);
    }
    for (const Invariants::Present& one : present) {
        out.add(one.leader);
        out.add(leaderships[one.index].term);
    }
    for (const auto& [voter, votes] : voted) {
        out.add(voter);
        for (const auto& [term, vote] : votes) {
            out.add(term.second);
            out.add(vote.to);
            out.add(vote.disk);
        }
    }
    for (const auto& [node, record] : on_disk) {
        out.add(node);
        out.add(record);
    }
    for (const auto& [node, replaced] : disks) {
        out.add(node);
        out.add(replaced);
    }
    return out.value();
}

// Numbers of announcements rise with the machine that makes them, which remembers its last word as well; and nobody
// writes to a resource here.
void Inspector::describe(Canon& out, const Invariants::Watched& watched, const std::vector<Leadership>& leaderships,
                         std::uint32_t at) {
    const auto& [beliefs, by_token, granted, last_seq, last_said, last_word, highest_written, highest_writer] = watched;
    for (const Invariants::Belief& belief : beliefs) {
        const Time now = out.setting().local(belief.node.node, at);
        if (Invariants::latest(belief) <= now) continue;
        out.add(belief.node);
        out.add(std::max<Duration>(belief.lease - now, {}));
        out.add(std::max<Duration>(belief.announced - now, {}));
        for (const auto& [session, until] : belief.sessions) {
            out.add(session);
            out.add(std::max<Duration>(until - now, {}));
        }
    }
    out.add(granted.size());
    for (const auto& [token, index] : by_token) {
        out.add(token);
        out.add(leaderships[index].leader);
    }
    for (const auto& [speaker, said] : last_said) {
        out.add(speaker);
        out.add(said.token);
    }
}

}  // namespace bellwether::protocol
