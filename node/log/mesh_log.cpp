#include "node/log/mesh_log.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "protocol/base/wording.hpp"
#include "protocol/findings/findings.hpp"
#include "protocol/findings/two_meshes.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::PeerStatus;

namespace {

// Each start and each election has shorter waits, which are no news.
constexpr protocol::Duration worth_a_line_after = 500ms;
// A wait is logged again whenever it has lasted twice as long, within these bounds.
constexpr protocol::Duration least_between_reminders = 1min;
constexpr protocol::Duration most_between_reminders = 1h;

bool has_connection(const protocol::Status& status, const PeerStatus& peer) {
    if (!peer.heard_ago || peer.is_silent || peer.is_stopping() || peer.other_mesh) return false;
    // A node follows a leader as soon as it hears that one, which is a moment before their link is up.
    if (*peer.heard_ago < 2 * status.heartbeat) return true;
    return status.voter || status.is_worker ? peer.link_up : status.hears(peer);  // No node hears an observer.
}

std::vector<std::string> other_voters_that(const protocol::Status& status, const auto& is_meant) {
    std::vector<std::string> names;
    for (const PeerStatus& peer : status.peers) {
        if (peer.voter && is_meant(peer)) names.push_back(peer.name);
    }
    return names;
}

std::vector<std::string> unconnected_voters(const protocol::Status& status) {
    return other_voters_that(status, [&](const PeerStatus& peer) { return !has_connection(status, peer); });
}

bool reaches_majority(const protocol::Status& status) {
    return status.voters > 0 && status.voters >= status.quorum + unconnected_voters(status).size();
}

// The words after "waiting". They have no time in them, so they stay the same for as long as the wait does.
std::string what_is_awaited(const protocol::Status& status) {
    if (!status.stands_aside_for.empty()) return "";  // That has its own line.
    if (status.voters == 0) return "for the first answer of a voter";
    if (!status.first_boot_waits_for.empty()) {
        return "for " + protocol::joined(status.names_of(status.first_boot_waits_for)) +
               ", with no time limit: the first election of this mesh needs all voters";
    }
    const std::string missing = protocol::joined(unconnected_voters(status));
    if (!reaches_majority(status)) {
        const std::string remedy = protocol::remedy_for_stuck_change(status);
        return fmt::format("for a majority ({} of {}), with no time limit: {} has no connection to {}{}", status.quorum,
                           protocol::amount(status.voters, "voter"), status.name, missing,
                           remedy.empty() ? "" : "; " + remedy);
    }
    if (status.quarantine_left > protocol::Duration{}) return "";  // That has its own line.
    const auto deaf = other_voters_that(
        status, [&](const PeerStatus& peer) { return !peer.link_up && has_connection(status, peer); });
    if (status.voter && !status.quorum_linked && !deaf.empty()) {
        return "for " + protocol::joined(deaf) + " to hear " + status.name + ": so far, heartbeats pass only one way";
    }
    const auto starting = other_voters_that(
        status, [&](const PeerStatus& peer) { return peer.quarantine && has_connection(status, peer); });
    if (!starting.empty() && status.voters_up() < status.quorum) {
        return "for " + protocol::joined(starting) +
               " to begin voting: after a start, a voter waits for old leases to end";
    }
    if (status.voter && status.new_state) {
        return "for " + (missing.empty() ? "voters that have their state" : missing) + ": " + status.name +
               " has no stored state, and must learn the last token before it votes; `bellwether status` says more";
    }
    if (!status.change.empty()) return "for a new list of voters. The change " + status.change;
    const protocol::ElectionStatus* usual = status.find({});
    const bool may_none_lead =
        status.voter && usual != nullptr && status.lacks_leader(*usual) && usual->candidates.empty();
    return may_none_lead ? "for a host that may lead: `bellwether status` says why none may" : "";
}

// With a long lease, nothing else happens for a long time after the death of a leader.
void log_lost_peer(const protocol::Status& status, const PeerStatus& peer) {
    spdlog::warn("{} has lost the connection to {}", status.name, peer.name);
    const protocol::ElectionStatus* usual = status.find({});
    if (usual == nullptr || usual->bound_to != peer.id || usual->bound_left < status.heartbeat) return;
    spdlog::info("waiting {} for the lease of {} to end: if {} is only cut off, it leads until then",
                 protocol::text(usual->bound_left), peer.name, peer.name);
}

}  // namespace

void MeshLog::see(const protocol::Status& status) {
    if (status.is_told_to_stop()) return;  // Its peers stop answering it, and that is no fault.
    for (const PeerStatus& peer : status.peers) see_peer(status, peer);
    std::erase_if(peers_,
                  [&](const auto& each) { return !std::ranges::contains(status.peers, each.first, &PeerStatus::id); });
    if (!status.is_worker) see_troubles(status);
    see_own_vote(status);
    see_other_mesh(status);
    see_wait(status);
}

void MeshLog::see_peer(const protocol::Status& status, const PeerStatus& peer) {
    Peer& known = peers_.try_emplace(peer.id, Peer{.since = status.now}).first->second;
    if (has_connection(status, peer)) {
        const bool is_same_daemon = known.incarnation == peer.incarnation;
        if (known.is_connected && is_same_daemon) return;
        const char* again = is_same_daemon ? " again" : ", whose daemon has restarted";
        spdlog::info("{} is connected to {}{}", status.name, peer.name,
                     known.incarnation == protocol::Incarnation{} ? "" : again);
        known = {.since = status.now, .incarnation = peer.incarnation, .is_connected = true};
    } else if (known.is_connected) {
        peer.is_stopping() ? spdlog::info("{} was told to stop, and is shutting down", peer.name)
                           : log_lost_peer(status, peer);
        known = {.since = status.now, .incarnation = known.incarnation, .is_explained = peer.is_stopping()};
    } else if (!known.is_explained && status.now >= known.since + worth_a_line_after) {
        // A connection logs a failed handshake itself, and the dialer of a worker logs all that fails.
        if (status.is_worker || !peer.is_unreachable) return;
        spdlog::info("{} keeps trying to connect to {}: {}", status.name, peer.name, peer.hindrance);
        known.is_explained = true;
    }
}

// The text of a trouble may change with each measurement, so only its code tells whether it is new.
void MeshLog::see_troubles(const protocol::Status& status) {
    const auto known = std::exchange(troubles_, {});
    for (const PeerStatus& peer : status.peers) {
        for (const protocol::Trouble& trouble : peer.report.troubles) {
            if (!troubles_.emplace(peer.id, trouble.code).second || known.contains({peer.id, trouble.code})) continue;
            const protocol::Finding finding = protocol::finding_of(peer.name, trouble);
            if (finding.severity != protocol::Severity::info) spdlog::warn("{}", finding.sentence);
        }
    }
}

void MeshLog::see_own_vote(const protocol::Status& status) {
    const bool is_in_quarantine = status.voter && status.quarantine_left > protocol::Duration{};
    if (!std::exchange(is_in_quarantine_, is_in_quarantine) && is_in_quarantine) {
        using Tenths = std::chrono::duration<std::int64_t, std::deci>;
        spdlog::info(
            "waiting at least {} before {} votes, so that any lease from before this start has ended{}",
            protocol::text(std::chrono::ceil<Tenths>(status.quarantine_left)), status.name,
            status.new_state
                ? ". With no stored state, that takes four times the lease, and it must also hear enough voters"
                : "");
    }
    const bool votes = status.voter && status.votes;
    if (!std::exchange(votes_, votes) && votes) spdlog::info("{} votes from now on", status.name);
}

void MeshLog::see_wait(const protocol::Status& status) {
    const bool has_majority = reaches_majority(status);
    has_had_majority_ = has_had_majority_ || has_majority;
    if (!wait_.is_due(status.now, what_is_awaited(status))) return;
    spdlog::log(has_had_majority_ && !has_majority ? spdlog::level::warn : spdlog::level::info, "{}waiting {}",
                wait_.lines > 1 ? "after " + protocol::text(status.now - wait_.since) + ", still " : "",
                wait_.sentence);
}

void MeshLog::see_other_mesh(const protocol::Status& status) {
    const auto found = protocol::finding_of_two_meshes(status);
    if (two_meshes_.is_due(status.now, found ? found->sentence : "") && found) {
        spdlog::error("{}. To get one mesh, {}", found->sentence, found->remedy);
    }
}

bool MeshLog::Lasting::is_due(protocol::Time now, std::string present) {
    if (present != sentence)
        *this = {.sentence = std::move(present), .since = now, .next_line = now + worth_a_line_after};
    if (sentence.empty() || now < next_line) return false;
    next_line = now + std::clamp(now - since, least_between_reminders, most_between_reminders);
    ++lines;
    return true;
}

}  // namespace bellwether::node
