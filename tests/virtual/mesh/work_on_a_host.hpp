// A fixture for rules that hold alike for the work of a voter and for that of a worker. A test runs once with each.
#pragma once

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "tests/virtual/mesh/calling_workers.hpp"

namespace bellwether::tests {

enum class Hosts : std::uint8_t { voters, workers };

class WorkOnAHost : public testing::TestWithParam<Hosts> {
protected:
    explicit WorkOnAHost(ClusterOptions options = {}) : mesh{std::move(options)} {}

    // The session acts when this returns.
    protocol::SessionId begin(const ProcessOptions& options) {
        const protocol::SessionId session = mesh.campaign(host, options);
        mesh.elapse_until(acts(session));
        mesh.elapse(100ms);
        return session;
    }
    // A session on the other host, which waits.
    protocol::SessionId rival(const ProcessOptions& options) {
        const protocol::SessionId session = mesh.campaign(other, options);
        mesh.elapse(500ms);
        return session;
    }
    [[nodiscard]] bool was_revoked(protocol::SessionId id) const {
        return !mesh.process(id).heard<protocol::session::Revoke>().empty();
    }
    // The sentence of this finding on a voter that runs no work; "" if it has no such finding.
    [[nodiscard]] std::string finding(const std::string& code) const {
        for (const protocol::Finding& each : findings(mesh.status(1))) {
            if (each.code == code) return each.sentence;
        }
        return "";
    }

    CallingWorkers mesh;
    Id host = GetParam() == Hosts::voters ? Id{3} : mesh.worker("w1");
    Id other = GetParam() == Hosts::voters ? Id{2} : mesh.worker("w2");
};

inline const auto on_voters_and_workers = testing::Values(Hosts::voters, Hosts::workers);
inline std::string name_of_hosts(const testing::TestParamInfo<Hosts>& info) {
    return info.param == Hosts::voters ? "Voters" : "Workers";
}

}  // namespace bellwether::tests
