// What one runner is to do, and how that ends. work.hpp makes the plans for a service, a scheduled job and shards.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "protocol/base/time.hpp"
#include "protocol/messages/session_messages.hpp"
#include "protocol/step/ending.hpp"

namespace bellwether::run {

struct Plan {
    // When the runner starts its command again.
    enum class Again : std::uint8_t { never, after_lost_leadership, always };

    std::filesystem::path run_dir;
    protocol::ElectionName name;  // Of the election that it leads.
    protocol::session::Campaign campaign{};
    Again again{};
    bool may_stand_back{};  // If the command keeps failing, other hosts go first.
    // `run` has no other command. So this one may have the terminal, it is forked before its turn, and messages need
    // not name it.
    bool is_alone = true;
    bool is_quiet{};  // Only failures are printed.
    protocol::Time lead_before{protocol::never};  // If this host does not lead by then, give up.
    protocol::Time yields_from{protocol::never};  // From then on, give up if another process was seen to lead.
    // The command is killed so much earlier, because many others of this process may have to be killed with it.
    protocol::Duration time_for_the_others{};
    // For a lock: asks the daemon why the call waits. The call says that at this time, or else when it gives up.
    std::function<std::string()> why_waiting{};
    protocol::Time explains_wait_at{protocol::never};

    // A scheduled job and the command of a lock do, unlike a service.
    [[nodiscard]] bool ends_by_itself() const { return campaign.once || campaign.is_lock; }

    // Completes a message about this runner.
    [[nodiscard]] std::string about(const std::string& text) const {
        return is_alone ? text : name.str() + ": " + text;
    }
};

struct Outcome {
    enum class Kind : std::uint8_t {
        ended,  // The command has ended by itself or by a signal that was forwarded to it, or it was stuck.
        lost,  // Leadership was lost or revoked.
        not_led,  // This host did not lead in time.
        told_off,  // A signal came before the command was started.
        refused,  // The daemon refused the session; `text` says why.
        no_room,  // The daemon cannot take all shards of the set.
        broken,  // The guardian process has ended or is late.
        failed,  // `run` or its guardian process lacks something, such as a process or a descriptor.
        unstarted,  // The process for the command was killed while it waited. Only another attempt can lead.
        skipped,  // The command of this slot was started by another call.
        checked,  // The wait for the first pass of the check is over. Only another attempt can lead.
    };
    Kind kind{};
    int wait_status{};  // For `ended` the wait status of the command, for `told_off` the signal.
    bool was_told_to_end{};  // A signal that was forwarded, or typed, has ended the command.
    // The signal was typed on the terminal while the command had it, so only the command received it.
    bool was_typed{};
    protocol::Duration ran{};  // How long the command ran.
    protocol::Ending ending = protocol::Ending::interrupted;  // The verdict on a command that has `ended`.
    std::string text{};
};

}  // namespace bellwether::run
