// The part of SessionRegistry that serves bundles: protocol/local/bundle.hpp.
#include <algorithm>
#include <utility>

#include "node/sessions/session_registry.hpp"

namespace bellwether::node {

protocol::session::Bundled SessionRegistry::bundle(Caller caller, const PeerProcess& process,
                                                   const std::vector<std::uint64_t>& sessions) {
    for (auto& [id, each] : sessions_) {
        if (each.bundle == caller) each.bundle.reset();
    }
    protocol::session::Bundled bundled;
    for (const std::uint64_t number : sessions) {
        const auto found = sessions_.find(protocol::SessionId{number});
        if (found == sessions_.end()) continue;
        auto& [id, named] = *found;
        const bool is_its_own = named.caller && named.caller->via == caller.via && named.who.pid == process.pid &&
                                named.who.uid == process.uid;
        if (!is_its_own || named.bundle == caller) continue;
        named.bundle = caller;
        bundled.sessions.push_back(number);
        report_({id, protocol::SessionAlive{}});
    }
    return bundled;
}

// The way back to the connections of the sessions also finds those that are closed, as it does without a bundle.
void SessionRegistry::flush(const TellBundle& tell_bundle) {
    for (const auto& [connection, all] : std::exchange(gathered_, {})) {
        protocol::session::Extensions message;
        for (const auto& [id, extended] : all) {
            message.leases.push_back({id.value, extended.token, extended.valid_until});
            message.clock = std::max(message.clock, extended.clock);
        }
        if (tell_bundle(connection, message)) continue;
        for (const auto& [id, extended] : all) {
            const auto found = sessions_.find(id);
            if (found != sessions_.end() && found->second.caller) tell_(*found->second.caller, extended);
        }
    }
}

}  // namespace bellwether::node
