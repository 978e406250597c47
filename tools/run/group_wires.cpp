#include "tools/run/group_wires.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string>
#include <utility>

#include "client/clock.hpp"
#include "tools/run/process_groups.hpp"

namespace bellwether::run {

using node::Descriptor;
using protocol::Time;

GroupWires::GroupWires(pid_t first, int commands, Time now)
    : first_{first}, commands_{commands}, began_{now}, next_search_{now + pause_between_searches({}, 1, commands)} {}

bool GroupWires::search(const Tripwire& tripwire, Time until) {
    auto found = find_process_groups(until);
    const Time now = client::now();
    next_search_ = now + pause_between_searches(now - began_, found ? found->threads : 0, commands_);
    if (!found) return false;
    has_met_hidden_process_ |= found->has_hidden_process;
    free_those_of_ended_groups();
    found->ids.erase(first_);
    for (const Wire& wire : wires_) found->ids.erase(wire.group);
    return found->ids.empty() || (lay_pipe(tripwire) && wire_up(found->ids, until));
}

// A wire is tied to a group and not to its number, so it never kills a later group with the same number. That one needs
// a wire of its own; since Linux 5.12, F_GETOWN tells the two apart.
void GroupWires::free_those_of_ended_groups() {
    for (Wire& wire : wires_) {
        if (wire.group == 0 || (has_members(wire.group) && ::fcntl(wire.ends[0].get(), F_GETOWN) != 0)) continue;
        for (const Descriptor& end : wire.ends) disarm(end);
        wire.group = 0;
    }
}

// This process may have waited for long since the search, so that a number now names a group of strangers. So a wire is
// armed only if a search after its aiming finds the group again.
bool GroupWires::wire_up(const std::set<pid_t>& groups, Time until) {
    std::set<pid_t> aimed;
    bool all_work = true;
    for (const pid_t group : groups) {
        Wire* wire = free_wire();
        if (wire == nullptr) break;
        wire->group = group;
        for (const Descriptor& end : wire->ends) all_work &= aim(end, group);
        aimed.insert(group);
    }
    if (aimed.empty()) return false;
    const std::set<pid_t> confirmed = find_process_groups(until).value_or(ProcessGroups{}).ids;
    for (Wire& wire : wires_) {
        if (!aimed.contains(wire.group)) continue;
        if (confirmed.contains(wire.group)) {
            for (const Descriptor& end : wire.ends) all_work &= arm(end);
        } else {
            wire.group = 0;
        }
    }
    return all_work && aimed.size() == groups.size();
}

bool GroupWires::lay_pipe(const Tripwire& tripwire) {
    if (pipe_) return true;
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return false;
    Descriptor reading{ends[0]};
    const Descriptor writing{ends[1]};
    (void)::fcntl(writing.get(), F_SETPIPE_SZ, 1);  // It stays empty, and all pipes of a user share one budget.
    if (!tripwire.close_with_it(writing)) return false;
    pipe_ = std::move(reading);
    return true;
}

GroupWires::Wire* GroupWires::free_wire() {
    if (const auto free = std::ranges::find(wires_, 0, &Wire::group); free != wires_.end()) return &*free;
    if (wires_.size() == most_group_wires) return nullptr;
    std::array<int, 2> pair{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair.data()) != 0) return nullptr;
    Wire wire{.ends = {Descriptor{}, Descriptor{pair[0]}, Descriptor{pair[1]}}};
    const std::string path = "/proc/self/fd/" + std::to_string(pipe_.get());
    wire.ends[0] = Descriptor{::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
    return wire.ends[0] ? &wires_.emplace_back(std::move(wire)) : nullptr;
}

}  // namespace bellwether::run
