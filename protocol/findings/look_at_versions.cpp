// Daemons that are too old to be heard (15.3).
#include <algorithm>
#include <string>
#include <vector>

#include "protocol/base/oldest_peer.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/looks.hpp"

namespace bellwether::protocol {

namespace {

// Such a voter does not count for a majority, and keeps empty disks from founding a mesh (14.6).
bool follows_from_old_voters(const Finding& finding, const Status& status, std::size_t old_voters) {
    if (finding.code == "no_majority") return status.voters == 0 || status.voters_up() + old_voters >= status.quorum;
    return finding.code == "first_boot_waits" || finding.code == "new_disk";
}

}  // namespace

void look_at_versions(Findings& found, const Status& status) {
    std::vector<std::string> old;
    for (const PeerStatus& peer : status.peers) {
        if (peer.is_too_old()) old.push_back(with_version(peer.name, peer.version));
    }
    if (old.empty()) return;
    Finding cause{"version_too_old",
                  joined_in_full(old) + (old.size() == 1 ? " is" : " are") + " too old: " + why_it_is_too_old(),
                  remedy_for_old_voters()};
    for (Finding& effect : found) {
        if (!follows_from_old_voters(effect, status, old.size())) continue;
        effect.remedy = cause.remedy;
        effect.gist = effect.sentence.substr(0, effect.sentence.find(':'));
        if (effect.severity > cause.severity) {
            cause.severity = effect.severity;
            cause.alert = effect.alert;
        }
        cause.stops = all_elections(status);
    }
    found.insert(found.begin(), std::move(cause));
}

}  // namespace bellwether::protocol
